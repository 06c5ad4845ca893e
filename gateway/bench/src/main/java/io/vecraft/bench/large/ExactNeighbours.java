package io.vecraft.bench.large;

import io.vecraft.bench.data.DataSet;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** The true neighbours of some queries among unit vectors that pass by once. Thread-safe. */
final class ExactNeighbours {
  /** The records among which neighbours are sought, by their labels. */
  enum Among {
    ALL(_ -> true, ""),
    HUNDREDTH(label -> label == 7, "label = 7"),
    TENTH_DELETED(label -> label >= 10, "");

    /** Matches the records that {@link #TENTH_DELETED} lacks. */
    static final String TENTH = "label < 10";

    private final IntPredicate labels;
    private final String filter;

    Among(IntPredicate labels, String filter) {
      this.labels = labels;
      this.filter = filter;
    }

    /** The filter of a search, which is empty if the search needs none. */
    String filter() {
      return filter;
    }

    boolean has(int label) {
      return labels.test(label);
    }
  }

  /** The best rows so far, the worst first. */
  private static final class Best {
    final float[] scores = new float[DataSet.K];
    final int[] rows = new int[DataSet.K];
    volatile float worst = Float.NEGATIVE_INFINITY;

    Best() {
      Arrays.fill(scores, worst);
      Arrays.fill(rows, -1);
    }

    synchronized void offer(int row, float score) {
      if (score <= scores[0]) {
        return;
      }
      int at = 0;
      for (; at + 1 < scores.length && scores[at + 1] < score; at++) {
        scores[at] = scores[at + 1];
        rows[at] = rows[at + 1];
      }
      scores[at] = score;
      rows[at] = row;
      worst = scores[0];
    }

    synchronized List<Integer> rows() {
      return IntStream.of(rows).boxed().toList().reversed();
    }
  }

  private static final int COLUMNS_AT_ONCE = 4;

  private final float[][] queries;
  private final int columnCount;
  private final Map<Among, List<Best>> best = new EnumMap<>(Among.class);

  ExactNeighbours(float[][] queries) {
    this.columnCount = Math.ceilDiv(queries[0].length, COLUMNS_AT_ONCE) * COLUMNS_AT_ONCE;
    this.queries = new float[queries.length][];
    Arrays.setAll(this.queries, q -> Arrays.copyOf(queries[q], columnCount));
    for (Among among : Among.values()) {
      best.put(among, IntStream.range(0, queries.length).mapToObj(_ -> new Best()).toList());
    }
  }

  /** Compares the vectors, which have the rows from {@code first} on, with all queries. */
  void add(int first, float[][] vectors, int[] labels) {
    float[][] columns = new float[columnCount][vectors.length];
    for (int i = 0; i < vectors.length; i++) {
      for (int d = 0; d < vectors[i].length; d++) {
        columns[d][i] = vectors[i][d];
      }
    }
    var members = new EnumMap<Among, int[]>(Among.class);
    for (Among among : Among.values()) {
      members.put(
          among, IntStream.range(0, labels.length).filter(i -> among.has(labels[i])).toArray());
    }
    float[] scores = new float[vectors.length];
    for (int q = 0; q < queries.length; q++) {
      Arrays.fill(scores, 0);
      for (int d = 0; d < columnCount; d += COLUMNS_AT_ONCE) {
        addProducts(queries[q], columns, d, scores);
      }
      for (Map.Entry<Among, int[]> entry : members.entrySet()) {
        offer(best(entry.getKey(), q), first, entry.getValue(), scores);
      }
    }
  }

  /** The loop runs along the vectors, because the compiler turns only that form into SIMD. */
  private static void addProducts(float[] query, float[][] columns, int d, float[] scores) {
    float[] c0 = columns[d];
    float[] c1 = columns[d + 1];
    float[] c2 = columns[d + 2];
    float[] c3 = columns[d + 3];
    float q0 = query[d];
    float q1 = query[d + 1];
    float q2 = query[d + 2];
    float q3 = query[d + 3];
    for (int i = 0; i < scores.length; i++) {
      scores[i] += q0 * c0[i] + q1 * c1[i] + q2 * c2[i] + q3 * c3[i];
    }
  }

  private static void offer(Best best, int first, int[] members, float[] scores) {
    float worst = best.worst;
    for (int i : members) {
      if (scores[i] > worst) {
        best.offer(first + i, scores[i]);
      }
    }
  }

  private Best best(Among among, int query) {
    return Objects.requireNonNull(best.get(among)).get(query);
  }

  /** The rows of a query's neighbours, the nearest first. */
  List<Integer> of(Among among, int query) {
    return best(among, query).rows();
  }
}
