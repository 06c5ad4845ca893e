package io.vecraft.index.vector;

import io.vecraft.index.memory.RowFormat;

/**
 * The shape of a {@link VectorIndex}.
 *
 * @param dimension numbers of a vector, 1 to 65,536
 * @param metric distance; with {@link Metric#L1} the layout is always compact, without quantization
 * @param m links of a node on the upper levels, twice as many on level 0; 2 to 128
 * @param efConstruction candidates considered for a new node's links, {@code m} to 10,000
 * @param quantization what the graph is searched with
 * @param maxVectors limit of the index, 1 to 2^30
 * @param layout what is kept beside the graph
 */
public record VectorIndexConfig(
    int dimension,
    Metric metric,
    int m,
    int efConstruction,
    Quantization quantization,
    int maxVectors,
    Layout layout) {
  private static final int DIMENSION_MAX = 1 << 16;
  private static final int M_MIN = 2;
  private static final int M_MAX = 128;
  private static final int EF_MAX = 10_000;
  private static final int VECTORS_MAX = 1 << 30;

  /** What a vector takes besides its values, codes and links: its norm, state, key and the like. */
  private static final int NODE_BYTES = 24;

  /** Of exact values that are released, the first chunk and the last stay. */
  private static final long KEPT_EXACT_BYTES = 2L * RowFormat.CHUNK_BYTES;

  /** The shape with the layout that needs least memory. */
  public VectorIndexConfig(
      int dimension,
      Metric metric,
      int m,
      int efConstruction,
      Quantization quantization,
      int maxVectors) {
    this(dimension, metric, m, efConstruction, quantization, maxVectors, Layout.COMPACT);
  }

  /** The same with another layout. */
  public VectorIndexConfig with(Layout other) {
    return new VectorIndexConfig(
        dimension, metric, m, efConstruction, quantization, maxVectors, other);
  }

  /** The same with another quantization. */
  public VectorIndexConfig with(Quantization other) {
    return new VectorIndexConfig(dimension, metric, m, efConstruction, other, maxVectors, layout);
  }

  public VectorIndexConfig {
    check("dimension", dimension, 1, DIMENSION_MAX);
    check("m", m, M_MIN, M_MAX);
    check("efConstruction", efConstruction, m, EF_MAX);
    check("maxVectors", maxVectors, 1, VECTORS_MAX);
    if (metric == Metric.L1) {
      // Both kinds of codes estimate products, from which this distance does not follow.
      quantization = Quantization.NONE;
      layout = Layout.COMPACT;
    }
  }

  /** Bytes that the layout takes for each vector. */
  public long layoutBytes() {
    return layout == Layout.FAST && EdgeCodes.fit(this) ? EdgeCodes.bytes(this) : 0;
  }

  /** Whether exact values are left to files: a search reads only those of its last candidates. */
  boolean releasesExactValues() {
    return quantization != Quantization.NONE && layout == Layout.COMPACT;
  }

  /**
   * The memory that an index of so many vectors needs, by formula. Mapped files count, except those
   * of released exact values: searches would wait for the disk without them.
   */
  public long residentBytes(long vectors) {
    long exact = vectors * Kernels.padded(dimension) * Float.BYTES;
    long links = 2L * m * Integer.BYTES + (long) m * Integer.BYTES / (m - 1);
    long codes = CodeEncoding.bytes(this);
    return vectors * (NODE_BYTES + links + codes + layoutBytes())
        + (releasesExactValues() ? Math.min(exact, KEPT_EXACT_BYTES) : exact);
  }

  private static void check(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s: %d is not in %d..%d".formatted(name, value, min, max));
    }
  }
}
