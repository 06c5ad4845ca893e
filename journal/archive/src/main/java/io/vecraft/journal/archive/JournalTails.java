package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.clock.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest records of each partition, which the journal of a restored cluster begins with. The
 * storage nodes read the earlier ones from the archive.
 *
 * <p>Invariants: a tail begins where an object ends, and has at least one record. SYSTEM and AUDIT
 * stay whole.
 *
 * @param firstOffsets of the partitions that are not copied whole
 * @param retriesFrom requests before this timestamp are not deduplicated, although they are within
 *     the window; 0 if the tails hold the whole window
 */
public record JournalTails(Map<Integer, Long> firstOffsets, long retriesFrom) {
  public static final JournalTails WHOLE = new JournalTails(Map.of(), 0);

  /** Tails beyond the deduplication window spare storage nodes the archive for recent records. */
  private static final long USUAL_BYTES = 256L << 20;

  /** The frame of a record in a segment, and its entry among the requests. */
  private static final int FRAME_BYTES = 64;

  /** The records of an object, if they compress well and end with the largest append. */
  private static final long OBJECT_BYTES_MAX = 96L << 20;

  public JournalTails {
    firstOffsets = Map.copyOf(firstOffsets);
  }

  /** What an object adds to the one before it. */
  private record Piece(int partition, ArchivedPartition records, LogName object, long first) {
    long bytes() {
      long last = Math.min(object.last(), records.lastOffset());
      return records.readOnce(object).records().stream()
          .filter(record -> record.getOffset() >= first && record.getOffset() <= last)
          .mapToLong(record -> record.getSerializedSize() + FRAME_BYTES)
          .sum();
    }

    boolean isLast() {
      return object.last() >= records.lastOffset();
    }
  }

  /** Whether all records take no more than so many bytes in a journal. It may read that many. */
  public static boolean fitWhole(ArchivedJournal journal, long limit) {
    List<Piece> pieces = pieces(journal);
    long bytes = 0;
    for (int i = 0; bytes <= limit; i++) {
      if (bytes + (pieces.size() - i) * OBJECT_BYTES_MAX <= limit) {
        return true;
      }
      bytes += pieces.get(i).bytes();
    }
    return false;
  }

  /**
   * Chooses the tails, and reads their objects for that.
   *
   * @param window of the deduplication
   * @param limit bytes that the journal can take. The tails get half of them at most
   */
  public static JournalTails of(ArchivedJournal journal, Duration window, long limit) {
    long rememberedFrom =
        Stamp.of(Math.max(0, Stamp.millis(journal.end()) - window.toMillis()), 0, 0);
    List<Piece> pieces =
        pieces(journal).stream()
            .filter(piece -> ErasurePass.hasWrites(piece.partition))
            .sorted(
                Comparator.comparing(Piece::isLast)
                    .thenComparingLong(piece -> piece.object.lastStamp())
                    .reversed())
            .toList();
    long bytes = 0;
    for (int i = 0; i < pieces.size(); i++) {
      Piece piece = pieces.get(i);
      boolean isRemembered = piece.object.lastStamp() >= rememberedFrom;
      bytes += piece.bytes();
      if (!piece.isLast()
          && bytes > (isRemembered ? limit / 2 : Math.min(limit / 2, USUAL_BYTES))) {
        var firstOffsets = new TreeMap<Integer, Long>();
        for (Piece left : pieces.subList(i, pieces.size())) {
          firstOffsets.merge(left.partition, left.object.last() + 1, Math::max);
        }
        return new JournalTails(firstOffsets, isRemembered ? piece.object.lastStamp() + 1 : 0);
      }
    }
    return WHOLE;
  }

  private static List<Piece> pieces(ArchivedJournal journal) {
    var pieces = new ArrayList<Piece>();
    journal
        .partitions()
        .forEach((partition, records) -> {
          long first = records.firstOffset();
          for (LogName object : records.coverage().objects()) {
            if (first <= records.lastOffset()) {
              pieces.add(new Piece(partition, records, object, first));
            }
            first = object.last() + 1;
          }
        });
    return pieces;
  }
}
