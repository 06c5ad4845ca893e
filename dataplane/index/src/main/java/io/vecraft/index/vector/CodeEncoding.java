package io.vecraft.index.vector;

import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Codes of what is left of each vector when the mean of the data is subtracted.
 *
 * <p>The mean is that of the first vectors and stays; until there are enough of them, scores are
 * exact. A mean that fits later vectors badly enlarges their errors, nothing else.
 */
abstract sealed class CodeEncoding implements VectorEncoding permits Lvq8Encoding, Rq4Encoding {

  /** Vectors that the mean is taken of. */
  static final int TRAINING = 1024;

  /** A vector so many times larger than the median is left out of the mean. */
  private static final double OUTLIER = 256;

  final VectorIndexConfig config;
  final FloatEncoding exact;
  final RowStore codes;
  private volatile Optional<float[]> mean;

  CodeEncoding(
      VectorIndexConfig config, FloatEncoding exact, RowStore codes, Optional<float[]> mean) {
    this.config = config;
    this.exact = exact;
    this.codes = codes;
    this.mean = mean;
    codes.releaseWhenStored(false);
  }

  /** No codes yet, of the quantization of a shape. */
  static CodeEncoding create(VectorIndexConfig config, FloatEncoding exact) {
    return of(config, exact, RowStore.create(formatOf(config)), Optional.empty());
  }

  static CodeEncoding open(
      VectorIndexConfig config,
      FloatEncoding exact,
      IndexFiles files,
      int count,
      Optional<float[]> mean)
      throws IOException {
    return of(config, exact, files.open(formatOf(config), mean.isPresent() ? count : 0), mean);
  }

  private static CodeEncoding of(
      VectorIndexConfig config, FloatEncoding exact, RowStore codes, Optional<float[]> mean) {
    return config.quantization() == Quantization.RQ4
        ? new Rq4Encoding(config, exact, codes, mean)
        : new Lvq8Encoding(config, exact, codes, mean);
  }

  private static RowFormat formatOf(VectorIndexConfig config) {
    return config.quantization() == Quantization.RQ4
        ? Rq4Encoding.format(config)
        : Lvq8Encoding.format(config);
  }

  /** Bytes for each vector. */
  static int bytes(VectorIndexConfig config) {
    return switch (config.quantization()) {
      case NONE -> 0;
      case LVQ8 -> Lvq8Encoding.rowBytes(config);
      case RQ4 -> Rq4Encoding.rowBytes(config);
    };
  }

  /** Writes the row of the next ordinal. */
  abstract void encode(int ordinal, float[] vector, float[] subtracted);

  /** The mean once it is fixed. */
  Optional<float[]> mean() {
    return mean;
  }

  @Override
  public void add(int ordinal, float[] vector) {
    if (mean.isPresent()) {
      encode(ordinal, vector, mean.get());
    } else if (ordinal + 1 >= TRAINING) {
      train(ordinal + 1);
    }
  }

  private void train(int count) {
    float[] vector = new float[config.dimension()];
    double[] sum = new double[config.dimension()];
    double[] sizes = new double[count];
    for (int ordinal = 0; ordinal < count; ordinal++) {
      exact.read(ordinal, vector);
      sizes[ordinal] = size(vector);
    }
    Arrays.sort(sizes);
    double sizeMax = OUTLIER * sizes[count / 2];
    int used = 0;
    for (int ordinal = 0; ordinal < count; ordinal++) {
      exact.read(ordinal, vector);
      if (size(vector) > sizeMax) {
        // It would move the mean so far that the codes of all others are alike.
        continue;
      }
      used++;
      double factor = factor(vector);
      for (int i = 0; i < sum.length; i++) {
        sum[i] += vector[i] * factor;
      }
    }
    float[] fixed = new float[config.dimension()];
    for (int i = 0; i < fixed.length; i++) {
      fixed[i] = (float) (sum[i] / used);
    }
    for (int ordinal = 0; ordinal < count; ordinal++) {
      exact.read(ordinal, vector);
      encode(ordinal, vector, fixed);
    }
    mean = Optional.of(fixed);
  }

  /** The largest magnitude in a vector as the metric compares it. */
  private double size(float[] vector) {
    double largest = 0;
    for (float number : vector) {
      largest = Math.max(largest, Math.abs(number));
    }
    return largest * factor(vector);
  }

  /** What makes of a vector the one that the metric compares. */
  float factor(float[] vector) {
    return config.metric() == Metric.COSINE ? FloatEncoding.inverseLength(vector) : 1f;
  }

  @Override
  public boolean approximate() {
    return true;
  }

  @Override
  public List<StoredFile> checkpoint(Path directory, long generation, int count)
      throws IOException {
    return codes.write(directory, generation, count, ChunkEditor.NONE);
  }

  @Override
  public void verifyAll() {
    codes.verifyAll();
  }

  @Override
  public long offHeapBytes() {
    return codes.offHeapBytes();
  }

  @Override
  public void close() {
    codes.close();
  }
}
