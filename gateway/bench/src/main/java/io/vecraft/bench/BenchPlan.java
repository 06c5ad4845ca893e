package io.vecraft.bench;

import io.vecraft.index.vector.Layout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What to measure.
 *
 * @param parts which of the measurements
 * @param dimensions of the generated data sets, 2 to 65,536 each
 * @param vectors of each data set; without it as many as are usual for the dimension
 * @param layout of the indexes that are searched in addition to a default collection; the
 *     comparison has both
 * @param comparison data sets of the comparison with other libraries
 * @param seed of everything that is generated
 * @param size how thorough
 */
public record BenchPlan(
    Set<Part> parts,
    List<Integer> dimensions,
    Optional<Integer> vectors,
    Layout layout,
    Comparison comparison,
    long seed,
    Size size) {

  /** The measurements. */
  public enum Part {
    JOURNAL,
    REPLICATION,
    INGEST,
    SEARCH,
    PROTOCOL,
    FILTERS,
    CONSISTENCY,
    /** The comparison with several libraries, of which hnswlib was the first. */
    HNSWLIB,
    /** The comparison with embedded databases, from Python. */
    NOTEBOOK
  }

  /**
   * Data sets of the comparison with other libraries.
   *
   * @param sentences to embed, queries included; 0 for none
   * @param notebookSentences the same for the comparison with embedded databases
   * @param embeddings a file of NumPy with a row for each vector, instead of the sentences
   * @param generated dimensions of generated sets to compare as well
   */
  public record Comparison(
      int sentences, int notebookSentences, Optional<Path> embeddings, List<Integer> generated) {
    public Comparison {
      generated = List.copyOf(generated);
    }
  }

  /**
   * How thorough a run is.
   *
   * @param quick whether only to see that everything works: the figures are worth nothing
   * @param rounds turns of each engine in the comparison with other libraries
   */
  public record Size(boolean quick, int rounds) {
    /** How long a load is kept up. */
    Duration load() {
      return quick ? Duration.ofMillis(300) : Duration.ofSeconds(4);
    }

    int queries() {
      return quick ? 50 : 1_000;
    }

    int passes() {
      return quick ? 1 : 3;
    }
  }

  /** Dimensions that are measured unless others are asked for. */
  public static final List<Integer> DIMENSIONS = List.of(128, 384, 784, 1536);

  /** Sentences that are embedded unless another number is asked for. */
  public static final int SENTENCES = 10_000;

  /** The same for embedded databases, some of which do not index a small collection. */
  public static final int NOTEBOOK_SENTENCES = 60_000;

  private static final int SENTENCES_MIN = 2_000;

  public BenchPlan {
    parts = Set.copyOf(parts);
    dimensions = List.copyOf(dimensions);
  }

  /** What is wrong with it, if anything is. */
  public Optional<String> problem() {
    if (dimensions.stream().anyMatch(d -> d < 2 || d > 65_536)) {
      return Optional.of("--dimensions must be 2 to 65,536");
    }
    if (vectors.filter(n -> n < 1_000 || n > 50_000_000).isPresent()) {
      return Optional.of("--vectors must be 1,000 to 50,000,000");
    }
    int sentences = comparison.sentences();
    if (sentences != 0 && sentences < SENTENCES_MIN) {
      return Optional.of("--sentences must be 0 or at least %,d".formatted(SENTENCES_MIN));
    }
    if (comparison.embeddings().filter(file -> !Files.isRegularFile(file)).isPresent()) {
      return Optional.of("--embeddings: no file " + comparison.embeddings().get());
    }
    return size.rounds() < 1 ? Optional.of("--rounds must be at least 1") : Optional.empty();
  }

  /** Vectors of the generated data set of a dimension: at most 300 MB of them. */
  int vectorsOf(int dimension) {
    if (vectors.isPresent()) {
      return vectors.get();
    }
    if (size.quick()) {
      return 1_500;
    }
    if (dimension == 384) {
      return 59_000;
    }
    return Math.min(100_000, 46_080_000 / dimension);
  }

  boolean has(Part part) {
    return parts.contains(part);
  }
}
