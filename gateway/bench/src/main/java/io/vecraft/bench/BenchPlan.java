package io.vecraft.bench;

import io.vecraft.index.vector.Layout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options of {@code vecraft bench} without a subcommand, and what follows from them.
 *
 * @param askedDimensions of the generated data sets; empty for the defaults
 * @param layout of the indexes that are searched in addition to a default collection
 * @param askedSentences to embed, queries included; 0 for none
 * @param embeddings a file of NumPy with a row for each vector, instead of the sentences
 * @param quick whether only to see that everything works: the figures are worth nothing
 * @param onlyDefault whether the comparison of libraries and the server leave out other indexes
 */
public record BenchPlan(
    List<Integer> askedDimensions,
    Optional<Integer> vectors,
    Layout layout,
    Optional<Integer> askedSentences,
    Optional<Path> embeddings,
    long seed,
    boolean quick,
    boolean onlyDefault,
    Lineup lineup) {

  public List<Integer> dimensions() {
    List<Integer> usual = quick ? List.of(32) : List.of(128, 384, 784, 1536);
    return askedDimensions.isEmpty() ? usual : askedDimensions;
  }

  public int sentences(int usual) {
    return askedSentences.orElse(quick ? 0 : usual);
  }

  /** Vectors of the generated data set of a dimension: at most 300 MB of them by default. */
  public int vectorsOf(int dimension) {
    int usual = dimension == 384 ? 59_000 : Math.min(100_000, 46_080_000 / dimension);
    return vectors.orElse(quick ? 1_500 : usual);
  }

  /** How long a load is kept up. */
  public Duration load() {
    return quick ? Duration.ofMillis(300) : Duration.ofSeconds(4);
  }

  public int queries() {
    return quick ? 50 : 1_000;
  }

  public int passes() {
    return quick ? 1 : 3;
  }
}
