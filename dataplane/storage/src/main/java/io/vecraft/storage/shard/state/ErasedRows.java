package io.vecraft.storage.shard.state;

import io.vecraft.common.Deadline;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.PendingErasure;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the versions of a shard that erasures cover, and has the {@link VersionTable} hide them.
 * Nothing is stored: a state that was opened, compacted or rebuilt learns of them from the catalog
 * before its first read. Safe for concurrent use.
 */
public final class ErasedRows {

  private static final long INDEX_MILLIS = 3_600_000;

  private final ShardState state;
  private final VersionTable rows;

  /** By the id of a pending erasure. Guarded by this. */
  private final Map<String, Found> found = new HashMap<>();

  /** All rows of the erasures that began up to this timestamp are hidden. */
  private volatile long followed;

  /** The covered rows among those below {@code end}. */
  private record Found(RoaringBitmap rows, int end) {}

  ErasedRows(ShardState state, VersionTable rows) {
    this.state = state;
    this.rows = rows;
  }

  /**
   * Hides what the pending erasures of a catalog cover.
   *
   * @param frontier up to which the state had applied everything before this call
   */
  public void follow(Catalog catalog, long frontier) {
    if (catalog.cluster().getErasureStamp() > followed) {
      hide(catalog, frontier);
    }
  }

  private synchronized void hide(Catalog catalog, long frontier) {
    var hidden = new RoaringBitmap();
    var pending = new HashSet<String>();
    boolean complete = true;
    for (PendingErasure erasure :
        catalog.erasures().ofCollection(state.id().collectionId()).all()) {
      Erase erase = erasure.getErase();
      pending.add(erase.getId());
      if (erasure.getStamp() > followed) {
        Found covered = find(erase);
        found.put(erase.getId(), covered);
        hidden.or(covered.rows());
        complete &= frontier >= erase.getUpTo();
      }
    }
    found.keySet().retainAll(pending);
    rows.hide(hidden);
    if (complete) {
      followed = Math.max(followed, catalog.cluster().getErasureStamp());
    }
  }

  /** The versions that an erasure covers, which may be a finished one. Not to be changed. */
  public synchronized RoaringBitmap of(Erase erase) {
    return find(erase).rows();
  }

  private Found find(Erase erase) {
    // The rows of a record that is being applied are not all in the table of ids yet.
    int end = rows.firstAbove(Math.min(erase.getUpTo(), state.appliedStamp()));
    Found known = found.get(erase.getId());
    if (known != null && known.end() == end) {
      return known;
    }
    var covered = new RoaringBitmap();
    candidates(erase, end).filter(row -> row < end && rows.isVersion(row)).forEach(covered::add);
    return new Found(covered, end);
  }

  private IntStream candidates(Erase erase, int end) {
    return switch (erase.getScope()) {
      case ERASE_RECORDS ->
          erase.getIdsList().stream()
              .mapToInt(id -> state.ids().find(id.getBytes(StandardCharsets.UTF_8)))
              .flatMap(newest -> IntStream.iterate(newest, row -> row >= 0, rows::previous));
      case ERASE_TENANT -> {
        byte[] prefix = TenantIndex.prefix(erase.getTenant());
        int last = state.tenants().lastRow(prefix, end, Deadline.afterMillis(INDEX_MILLIS));
        yield state.tenants().versions(erase.getTenant(), last).stream();
      }
      case ERASE_COLLECTION, UNRECOGNIZED -> IntStream.range(0, end);
    };
  }
}
