package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A {@link MetadataIndex} at one moment. Immutable.
 *
 * @param tailCount the rows that the tail had then
 */
record IndexView(List<MetadataSegment> segments, Tail tail, int tailCount) {
  /** One more than the last row. */
  int bound() {
    return tail.bound(tailCount);
  }

  /** Answers a query for some rows of a block. Those that were added later may match. */
  Bits evaluate(LeafQuery query, int block, long[] among) {
    long[] certain = new long[Bits.WORDS];
    long[] possible = new long[Bits.WORDS];
    for (int i = firstOf(block); i < segments.size() && segments.get(i).block() == block; i++) {
      segments.get(i).collect(query, certain, possible);
    }
    if (tailCount > 0 && tail.block() == block) {
      tail.collect(query, tailCount, certain, possible);
    }
    Bits.setFrom(possible, Math.clamp((long) bound() - (block << 16), 0, Bits.BLOCK_ROWS));
    for (int i = 0; i < Bits.WORDS; i++) {
      certain[i] &= among[i];
      possible[i] = possible[i] & among[i] | certain[i];
    }
    if (Bits.isEmpty(possible)) {
      return Bits.nothing();
    }
    return Arrays.equals(certain, possible) ? Bits.exactly(possible) : new Bits(certain, possible);
  }

  private int firstOf(int block) {
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (segments.get(middle).block() < block) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  FieldColumn column(FieldPath field, FieldType type) {
    var all = new ArrayList<>(segments);
    if (tailCount > 0) {
      all.add(tail.keys(tailCount, field));
    }
    return new FieldColumn(all, field, type);
  }
}
