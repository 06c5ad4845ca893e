package io.vecraft.storage.shard.task;

import com.google.common.primitives.Longs;
import io.vecraft.index.sparse.SparseEntries;
import io.vecraft.index.sparse.SparsePostings;
import io.vecraft.proto.storage.SparseStatistics;
import io.vecraft.storage.shard.read.TenantRows;
import io.vecraft.storage.shard.state.SlotTable;
import io.vecraft.storage.shard.state.SparseValues;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.roaringbitmap.RoaringBitmap;

/**
 * One sparse vector in the records of one tenant. The postings have the rows of all tenants, so a
 * tenant that is a small part of its shard reads its own vectors instead. For one thread.
 */
final class TenantSparse {
  /** A tenant that has at most one row in so many is a small part. */
  private static final int SMALL = 16;

  private static final double[] ONE = {1};

  private final SlotTable slots;
  private final SparseValues values;
  private final RoaringBitmap visible;
  private final int end;
  private final Runnable check;

  TenantSparse(TenantRows tenant, SlotTable slots, SparseValues values, int end, Runnable check) {
    this.slots = slots;
    this.values = values;
    this.visible = tenant.visible();
    this.end = end;
    this.check = check;
  }

  /** As {@link SparsePostings#score}, for the visible rows of the tenant. */
  void score(int[] indices, double[] weights, SparsePostings.Scores into) {
    if (isSmall()) {
      forEachVector((vector, row) -> {
        if (Arrays.stream(vector.indices()).anyMatch(index -> position(indices, index) >= 0)) {
          into.accept(row, vector.dot(indices, weights));
        }
      });
      return;
    }
    values
        .begun()
        .score(
            indices,
            weights,
            end,
            check,
            (row, sum) -> {
              if (visible.contains(row)) {
                into.accept(row, sum);
              }
            });
  }

  SparseStatistics statistics(int[] indices) {
    long[] frequencies = new long[indices.length];
    if (isSmall()) {
      forEachVector((vector, _) ->
          Arrays.stream(vector.indices())
              .map(index -> position(indices, index))
              .filter(at -> at >= 0)
              .forEach(at -> frequencies[at]++));
    } else {
      for (int i = 0; i < indices.length; i++) {
        int at = i;
        score(new int[] {indices[i]}, ONE, (_, _) -> frequencies[at]++);
      }
    }
    return SparseStatistics.newBuilder()
        .setDocuments(visible.stream().filter(row -> slots.slot(row) != SlotTable.NONE).count())
        .addAllDocumentFrequencies(Longs.asList(frequencies))
        .build();
  }

  private boolean isSmall() {
    return visible.getCardinality() <= end / SMALL;
  }

  private void forEachVector(ObjIntConsumer<SparseEntries> visitor) {
    visible.forEach((int row) -> {
      check.run();
      if (slots.slot(row) != SlotTable.NONE) {
        visitor.accept(values.entries(slots.slot(row)), row);
      }
    });
  }

  /** The place of an index among ascending unsigned ones; negative if it is missing. */
  private static int position(int[] indices, int index) {
    int low = 0;
    int high = indices.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Integer.compareUnsigned(indices[middle], index);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }
}
