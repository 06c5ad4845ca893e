package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import io.vecraft.index.filter.Filter.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.roaringbitmap.RoaringBitmap;

/**
 * The keys of one declared field in their order, for facets and sorting. It covers the segments of
 * a {@link MetadataIndex}; the tail and the values that have no exact key are left to the caller.
 * Immutable.
 */
public final class FieldColumn {
  /** Walking so many entries takes about as long as reading the metadata of one row. */
  private static final int ENTRIES_PER_READ = 128;

  /** Takes the rows of one value. */
  public interface Visitor {
    /** The first {@code count} of the rows have the value; the array is used again. */
    void value(Value value, int[] rows, int count);
  }

  private final List<MetadataSegment> segments;
  private final FieldPath field;
  private final FieldType type;

  FieldColumn(List<MetadataSegment> segments, FieldPath field, FieldType type) {
    this.segments = segments;
    this.field = field;
    this.type = type;
  }

  /**
   * Reports each distinct value of the rows, segment by segment. The values of one row come in the
   * given direction.
   *
   * @return the rows that it has left out: their values have to be read from the metadata
   */
  public RoaringBitmap visit(RoaringBitmap rows, boolean descending, Visitor visitor) {
    RoaringBitmap unread = rows.clone();
    int[] found = new int[(int) Math.min(Bits.BLOCK_ROWS, rows.getLongCardinality())];
    for (MetadataSegment segment : segments) {
      Optional<MetadataSegment.Keys> walked = worthWalking(segment, rows);
      if (walked.isEmpty()) {
        continue;
      }
      MetadataSegment.Keys keys = walked.get();
      int base = segment.block() << 16;
      long[] wanted = Bits.of(rows, segment.firstRow(), segment.lastRow());
      unread.remove(segment.firstRow(), segment.lastRow() + 1L);
      Bits.forEach(Bits.take(wanted, keys.irregular()), row -> unread.add(base | row));
      Bits.forEach(Bits.take(wanted, keys.inexact()), row -> unread.add(base | row));
      for (int i = 0; i < keys.count(); i++) {
        int key = descending ? keys.count() - 1 - i : i;
        int count = 0;
        for (int entry = keys.start(key), end = keys.start(key + 1); entry < end; entry++) {
          int row = keys.row(entry);
          if (Bits.get(wanted, row)) {
            found[count++] = base | row;
          }
        }
        if (count > 0) {
          visitor.value(keys.value(key), found, count);
        }
      }
    }
    return unread;
  }

  /**
   * Accepted rows among which are the first {@code limit} by the field, with all that tie with
   * them. Keys that are not exact still keep the order, so they serve here.
   *
   * @param possible has every row that is accepted
   */
  public RoaringBitmap leading(
      RoaringBitmap possible, IntPredicate accepts, boolean descending, int limit) {
    RoaringBitmap leading = new RoaringBitmap();
    RoaringBitmap unranked = possible.clone();
    RoaringBitmap withoutValue = new RoaringBitmap();
    long ranked = 0;
    for (MetadataSegment segment : segments) {
      Optional<MetadataSegment.Keys> walked = worthWalking(segment, possible);
      if (walked.isEmpty()) {
        continue;
      }
      MetadataSegment.Keys keys = walked.get();
      int base = segment.block() << 16;
      long[] unseen = Bits.of(possible, segment.firstRow(), segment.lastRow());
      unranked.remove(segment.firstRow(), segment.lastRow() + 1L);
      Bits.forEach(Bits.take(unseen, keys.irregular()), row -> unranked.add(base | row));
      int found = 0;
      for (int i = 0; i < keys.count() && found < limit; i++) {
        int key = descending ? keys.count() - 1 - i : i;
        for (int entry = keys.start(key), end = keys.start(key + 1); entry < end; entry++) {
          int row = keys.row(entry);
          if (Bits.get(unseen, row)) {
            Bits.clear(unseen, row);
            if (accepts.test(base | row)) {
              leading.add(base | row);
              found++;
            }
          }
        }
      }
      ranked += found;
      if (ranked < limit) {
        Bits.forEach(unseen, row -> withoutValue.add(base | row));
      }
    }
    if (ranked < limit) {
      unranked.or(withoutValue);
    }
    unranked.forEach((int row) -> {
      if (accepts.test(row)) {
        leading.add(row);
      }
    });
    return leading;
  }

  private Optional<MetadataSegment.Keys> worthWalking(MetadataSegment segment, RoaringBitmap rows) {
    long wanted = rows.rangeCardinality(segment.firstRow(), segment.lastRow() + 1L);
    return wanted == 0
        ? Optional.empty()
        : segment.keys(field, type).filter(keys -> wanted * ENTRIES_PER_READ >= keys.entries());
  }
}
