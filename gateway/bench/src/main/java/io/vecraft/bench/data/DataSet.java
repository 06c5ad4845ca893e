package io.vecraft.bench.data;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.index.vector.IntIterator;
import io.vecraft.index.vector.Metric;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.SearchResult;
import io.vecraft.index.vector.VectorIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Vectors to index, vectors to search for, and the correct answers.
 *
 * <p>Recall is aware of ties: whatever is as near as the tenth nearest counts, because data with
 * duplicates has several correct answers.
 *
 * @param worst distance of the tenth nearest of each query
 */
public record DataSet(
    String name, Metric metric, float[][] base, float[][] queries, double[] worst) {
  public static final int K = 10;

  /** Two distances this near are taken for equal: they differ by rounding. */
  private static final double SLACK = 1e-6;

  /** The generated set of a dimension: cosine for those usual for texts, Euclidean otherwise. */
  public static DataSet generated(BenchPlan plan, int dimension) {
    Metric metric = dimension == 384 || dimension == 1536 ? Metric.COSINE : Metric.L2;
    Mixture mixture =
        Mixture.of(dimension, plan.vectorsOf(dimension), plan.queries(), plan.seed() + dimension);
    return of("mixture" + dimension, metric, mixture.base(), mixture.queries());
  }

  /** Finds the correct answers by comparing with every vector. */
  public static DataSet of(String name, Metric metric, float[][] base, float[][] queries) {
    try (VectorIndex all = IndexVariant.FLOAT32.create(base[0].length, metric, base.length)) {
      for (float[] vector : base) {
        all.append(vector);
      }
      double[] worst = new double[queries.length];
      Arrays.parallelSetAll(
          worst,
          q -> {
            SearchResult found =
                all.scan(queries[q], K, IntIterator.range(0, base.length), OrdinalFilter.ALL);
            return Arrays.stream(found.ordinals(), 0, found.size())
                .mapToDouble(row -> distance(metric, queries[q], base[row]))
                .max()
                .orElseThrow();
          });
      return new DataSet(name, metric, base, queries, worst);
    }
  }

  public int dimension() {
    return base[0].length;
  }

  /** The metric as the API and the names of directories spell it. */
  public String metricName() {
    return metric.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Reads what {@link #save} or a script wrote, and adds the correct answers if they are missing.
   */
  public static DataSet load(Path directory) throws IOException {
    String name = directory.getFileName().toString();
    Metric metric = Metric.valueOf(name.replaceFirst(".*-", "").toUpperCase(Locale.ROOT));
    float[][] base = NpyFile.read(directory.resolve("base.npy"));
    float[][] queries = NpyFile.read(directory.resolve("query.npy"));
    Path worst = directory.resolve("worst.npy");
    if (!Files.exists(worst)) {
      NpyFile.write(worst, of(name, metric, base, queries).worst);
    }
    return new DataSet(name, metric, base, queries, NpyFile.readNumbers(worst));
  }

  /** Writes it for other programs, and returns its directory. */
  public Path save(Harness harness) throws IOException {
    Path directory = Files.createDirectories(harness.scratch(name + "-" + metricName()));
    NpyFile.write(directory.resolve("base.npy"), base);
    NpyFile.write(directory.resolve("query.npy"), queries);
    NpyFile.write(directory.resolve("worst.npy"), worst);
    return directory;
  }

  /** The recall of a search that returns the rows which it finds for the query of a number. */
  public double recall(IntFunction<IntStream> search) {
    long correct = 0;
    for (int q = 0; q < queries.length; q++) {
      float[] query = queries[q];
      double limit = worst[q] + SLACK * Math.max(1, Math.abs(worst[q]));
      IntStream found = search.apply(q).limit(K);
      correct += found.filter(row -> distance(metric, query, base[row]) <= limit).count();
    }
    return (double) correct / (queries.length * K);
  }

  /** Smaller is nearer; in double precision. */
  public static double distance(Metric metric, float[] a, float[] b) {
    double sum = 0;
    if (metric == Metric.L2) {
      for (int i = 0; i < a.length; i++) {
        double d = (double) a[i] - b[i];
        sum += d * d;
      }
      return sum;
    }
    double aa = 0;
    double bb = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (double) a[i] * b[i];
      aa += (double) a[i] * a[i];
      bb += (double) b[i] * b[i];
    }
    return metric == Metric.DOT ? -sum : 1 - sum / Math.sqrt(aa * bb);
  }
}
