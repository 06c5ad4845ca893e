package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.LongHeap;

/**
 * Collects the best rows of all segments. Rows that tie at the cut are kept until their ids have
 * been compared, so the result does not depend on the order of the rows. Tests of rows and their
 * ids cost cache misses: only rows that reach the cut are tested, and ids are read last.
 */
final class BestRows {
  /** More ties than this, beyond the limit, are thinned out by id, so that memory is bounded. */
  private static final int TIES_MAX = 8_192;

  private static final Comparator<TextSearch.Hit> BEST_FIRST =
      (a, b) -> {
        int byScore = Float.compare(b.score(), a.score());
        return byScore != 0 ? byScore : Arrays.compareUnsigned(a.id(), b.id());
      };

  private final int limit;
  private final TextSearch.Records records;
  private final Exactness exactness;
  private final Runnable check;

  /** The bits of a score, which is never negative, above those of its row; the worst is on top. */
  private final LongHeap best = new LongHeap(128);

  /** Rows outside the heap whose score is the cut. */
  private int[] ties = new int[0];

  private int tieCount;

  /** Rows below this score cannot enter. */
  private float cut;

  private long visited;
  private int tested;

  BestRows(int limit, TextSearch.Records records, Exactness exactness, Runnable check) {
    this.limit = limit;
    this.records = records;
    this.exactness = exactness;
    this.check = check;
  }

  /** A row that scores less cannot enter any more. */
  float cut() {
    return cut;
  }

  void countVisited(int rows) {
    visited += rows;
  }

  void offer(int row, float score) {
    if (score < cut) {
      return;
    }
    // A test may have to read the record.
    if (++tested % TextView.ROWS_PER_CHECK == 0) {
      check.run();
    }
    if (records.accepts(row)) {
      add(row, exactness.rounded(score));
    }
  }

  private void add(int row, float score) {
    long entry = (long) Float.floatToRawIntBits(score) << Integer.SIZE | row;
    boolean full = best.size() == limit;
    int left = row;
    if (!full) {
      best.push(entry);
    } else if (score > cut) {
      left = (int) best.top();
      best.updateTop(entry);
    }
    if (best.size() == limit && score(best.top()) > cut) {
      cut = score(best.top());
      tieCount = 0;
    } else if (full) {
      addTie(left);
    }
  }

  private static float score(long entry) {
    return Float.intBitsToFloat((int) (entry >>> Integer.SIZE));
  }

  private void addTie(int row) {
    if (tieCount - TIES_MAX == limit) {
      List<TextSearch.Hit> named = named(0);
      tieCount = limit;
      for (int i = 0; i < tieCount; i++) {
        ties[i] = named.get(i).row();
      }
    }
    ties = ArrayUtil.grow(ties, tieCount + 1);
    ties[tieCount++] = row;
  }

  /** The ties and so many rows that are taken from the heap, best first. */
  private List<TextSearch.Hit> named(int fromHeap) {
    int[] rows = new int[fromHeap + tieCount];
    float[] scores = new float[rows.length];
    // They are in order then but for equal scores, which makes sorting cheap.
    for (int i = fromHeap - 1; i >= 0; i--) {
      long entry = best.pop();
      rows[i] = (int) entry;
      scores[i] = score(entry);
    }
    System.arraycopy(ties, 0, rows, fromHeap, tieCount);
    Arrays.fill(scores, fromHeap, rows.length, cut);
    byte[][] ids = records.ids(rows);
    exactness.mark(rows, scores);
    List<TextSearch.Hit> hits = new ArrayList<>(rows.length);
    for (int i = 0; i < rows.length; i++) {
      hits.add(new TextSearch.Hit(rows[i], ids[i], scores[i]));
    }
    hits.sort(BEST_FIRST);
    return hits;
  }

  TextSearch.Hits hits() {
    List<TextSearch.Hit> all = named(best.size());
    return new TextSearch.Hits(all.size() > limit ? all.subList(0, limit) : all, visited);
  }
}
