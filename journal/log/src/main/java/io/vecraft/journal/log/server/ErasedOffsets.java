package io.vecraft.journal.log.server;

import io.vecraft.journal.catalog.Blanks;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Where a partition's segments have erased contents. Each record is read once. Not thread-safe. */
final class ErasedOffsets {

  private static final long READ_BYTES = 4 << 20;

  private final SegmentStore store;
  private final Set<PendingErasure> erasures;
  private final Blanks blanks;
  private final Map<String, Long> last = new HashMap<>();
  private long next;

  ErasedOffsets(SegmentStore store, List<PendingErasure> erasures, Blanks blanks) {
    this.store = store;
    this.erasures = Set.copyOf(erasures);
    this.blanks = blanks;
  }

  /** A replica that has copied the files of a peer has another store. */
  boolean answers(SegmentStore present, List<PendingErasure> asked) {
    return store.equals(present) && erasures.containsAll(asked);
  }

  /** The ids of the erasures of which the store has something, by the last such offset. */
  NavigableMap<Long, List<String>> find(Set<String> asked) {
    long end = store.lastOffset();
    for (next = Math.max(next, store.firstOffset());
        next <= end;
        next = Math.max(next, store.firstOffset())) {
      for (Record record : store.read(next, Integer.MAX_VALUE, READ_BYTES)) {
        blanks.heldBy(record).forEach(id -> last.put(id, record.getOffset()));
        next = record.getOffset() + 1;
      }
    }
    var found = new TreeMap<Long, List<String>>();
    last.forEach((id, offset) -> {
      if (asked.contains(id)) {
        found.computeIfAbsent(offset, _ -> new ArrayList<>()).add(id);
      }
    });
    return found.tailMap(store.firstOffset(), true);
  }
}
