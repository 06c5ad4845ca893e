package io.vecraft.storage.shard;

import io.vecraft.common.Deadline;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.RoaringBitmapWriter;

/** The rows of one tenant up to a timestamp. For one thread. */
final class TenantRows {
  private final ShardState state;
  private final String name;
  private final byte[] prefix;
  private final long asOf;
  private final int last;
  private @Nullable RoaringBitmap versions;
  private @Nullable RoaringBitmap visible;

  TenantRows(ShardState state, String name, long asOf, Deadline deadline) {
    this.state = state;
    this.name = name;
    this.prefix = TenantIndex.prefix(name);
    this.asOf = asOf;
    this.last = state.tenants().lastRow(prefix, state.rows().firstAbove(asOf), deadline);
  }

  String name() {
    return name;
  }

  /** What its stored ids begin with; it sorts before all of them. Not to be changed. */
  byte[] prefix() {
    return prefix;
  }

  boolean owns(byte[] storedId) {
    return storedId.length >= prefix.length
        && Arrays.equals(storedId, 0, prefix.length, prefix, 0, prefix.length);
  }

  int records() {
    return state.tenants().records(last);
  }

  /** The versions that have begun, also those that have ended. Not to be changed. */
  RoaringBitmap versions() {
    if (versions == null) {
      versions = state.tenants().versions(name, last);
    }
    return versions;
  }

  /** The versions that a read sees. Not to be changed. */
  RoaringBitmap visible() {
    if (visible == null) {
      visible = versions().getCardinality() == records() ? versions() : withoutEnded();
    }
    return visible;
  }

  private RoaringBitmap withoutEnded() {
    RoaringBitmapWriter<RoaringBitmap> current = RoaringBitmapWriter.writer().get();
    versions()
        .forEach((int row) -> {
          if (state.rows().end(row) > asOf) {
            current.add(row);
          }
        });
    return current.get();
  }
}
