package io.vecraft.coordinator.expiry;

import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.proto.journal.Expiry;
import java.time.Instant;
import java.util.Optional;

/** The field of a collection whose time says when a record expires. Immutable. */
public final class ExpiryField {
  private final FieldPath path;
  private final long defaultSeconds;

  public ExpiryField(Expiry expiry) {
    this.path = FieldPath.parse(expiry.getField());
    this.defaultSeconds = expiry.getDefaultS();
  }

  /** The present as far as this process knows it without asking the clock group. */
  public static Instant now(ClusterAccess cluster) {
    long millis = Math.max(System.currentTimeMillis(), cluster.clock().estimatedMillis());
    return Instant.ofEpochMilli(millis);
  }

  /** Matches the records that have expired at a moment. */
  Optional<Filter> before(Instant moment) {
    return Optional.of(
        new Filter.Compare(path, Filter.Operator.LT, new Filter.Value.Moment(moment)));
  }

  /** Canonical metadata with the default time, unless it has the field, be it as null. */
  public byte[] filled(byte[] metadata, Instant now) {
    return MetadataJson.withDefault(metadata, path, now.plusSeconds(defaultSeconds).toString());
  }
}
