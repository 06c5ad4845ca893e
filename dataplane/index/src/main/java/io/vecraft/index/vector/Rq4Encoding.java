package io.vecraft.index.vector;

import io.vecraft.index.memory.AllMemory;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Optional;

/**
 * Codes of four bits a dimension, after Gao et al., "Practical and Asymptotically Optimal
 * Quantization of High-Dimensional Vectors in Euclidean Space" (extended RaBitQ, 2024).
 *
 * <p>The residual, which is the vector without the mean, is rotated, so that its numbers are about
 * normally distributed whatever the data. Each is rounded to one of 16 levels. The row's scale
 * makes the error of its codes orthogonal to the residual. So estimates have no bias, and their
 * error shrinks as the query comes near the vector.
 */
final class Rq4Encoding extends CodeEncoding {

  static final String NAME = "rq4-";

  private static final int CODE_MAX = 15;

  /** The distance of levels with the least error for normal numbers, in standard deviations. */
  private static final double STEP = 0.3352;

  // The floats that follow the codes of a row.
  private static final int SCALE = 0;
  private static final int SQUARED_LENGTH = 4;
  private static final int PRODUCT_WITH_MEAN = 8;
  private static final int ERROR_LENGTH = 12;
  private static final int TRAILER_BYTES = 16;

  /** A score is off by more standard deviations for one vector in 500 million. */
  private static final float ERRORS_MAX = 6;

  /** Of vectors with equal codes: squared lengths that differ by a smaller share are rounding. */
  private static final float TOLERANCE = 0x1p-18f;

  /** Bits at the end of a squared length that keys leave out. */
  private static final int LENGTH_BITS_IGNORED = 14;

  private final Rotation rotation;

  /** Numbers of a rotated vector. */
  private final int length;

  /** Where the floats of a row begin. */
  private final int trailer;

  /** The standard deviation of the product of two vectors of length 1 in random directions. */
  private final float spread;

  /** Four times the largest relative error of a sum over all dimensions. */
  private final float rounding;

  Rq4Encoding(
      VectorIndexConfig config, FloatEncoding exact, RowStore codes, Optional<float[]> mean) {
    super(config, exact, codes, mean);
    this.rotation = new Rotation(config.dimension());
    this.length = Rotation.length(config.dimension());
    this.trailer = length / 2;
    this.spread = (float) (1 / Math.sqrt(length - 1));
    this.rounding = (length + 16) * 0x1p-22f;
  }

  /** Its name says which rotation the codes are of. */
  static RowFormat format(VectorIndexConfig config) {
    int fingerprint = new Rotation(config.dimension()).fingerprint();
    return new RowFormat(NAME + Integer.toHexString(fingerprint), rowBytes(config), true);
  }

  static int rowBytes(VectorIndexConfig config) {
    return Rotation.length(config.dimension()) / 2 + TRAILER_BYTES;
  }

  @Override
  void encode(int ordinal, float[] vector, float[] subtracted) {
    float[] rotated = new float[length];
    float factor = factor(vector);
    double withMean = 0;
    for (int i = 0; i < subtracted.length; i++) {
      rotated[i] = vector[i] * factor - subtracted[i];
      withMean += (double) rotated[i] * subtracted[i];
    }
    double size = rotateDirection(rotated);

    short[] words = new short[length / NibbleKernel.PER_WORD];
    float levelsPerUnit = (float) (Math.sqrt(length) / STEP);
    double alongResidual = 0;
    double squaredLevels = 0;
    for (int part = 0, i = 0; part < NibbleKernel.PER_WORD; part++) {
      for (int word = 0; word < words.length; word++, i++) {
        int code =
            Math.clamp((int) (rotated[i] * levelsPerUnit + (CODE_MAX + 1) / 2f), 0, CODE_MAX);
        words[word] = (short) (words[word] | code << NibbleKernel.BITS * part);
        int level = 2 * code - CODE_MAX;
        alongResidual += (double) level * rotated[i];
        squaredLevels += level * level;
      }
    }
    double scale = alongResidual > 0 ? size / alongResidual : 0;
    double error = Math.sqrt(Math.max(0, scale * scale * squaredLevels - size * size));

    codes.ensure(ordinal + 1L);
    MemorySegment.copy(
        words, 0, codes.segment(ordinal), NibbleKernel.WORD, codes.offset(ordinal), words.length);
    codes.setFloat(ordinal, trailer + SCALE, (float) scale);
    codes.setFloat(ordinal, trailer + SQUARED_LENGTH, (float) (size * size));
    codes.setFloat(ordinal, trailer + PRODUCT_WITH_MEAN, (float) withMean);
    codes.setFloat(ordinal, trailer + ERROR_LENGTH, (float) error);
  }

  /** Rotates a vector at the length 1, where no sum overflows; returns the length that it had. */
  private double rotateDirection(float[] vector) {
    double size = Math.sqrt(product(vector, vector));
    double inverse = size > 0 ? 1 / size : 0;
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) (vector[i] * inverse);
    }
    rotation.rotate(vector);
    return size;
  }

  /** Of the numbers that the first has. */
  private static double product(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (double) a[i] * b[i];
    }
    return sum;
  }

  @Override
  public Scorer scorer() {
    return new CodeScorer();
  }

  @Override
  public int key(int ordinal) {
    if (mean().isEmpty()) {
      return exact.key(ordinal);
    }
    int squared = Float.floatToIntBits(codes.getFloat(ordinal, trailer + SQUARED_LENGTH));
    return Keys.key(
        Keys.mix(Keys.ofCodes(codes.address(ordinal), trailer), squared >>> LENGTH_BITS_IGNORED));
  }

  @Override
  public boolean same(int a, int b) {
    if (mean().isPresent()) {
      float ofA = codes.getFloat(a, trailer + SQUARED_LENGTH);
      float ofB = codes.getFloat(b, trailer + SQUARED_LENGTH);
      if (Math.abs(ofA - ofB) <= TOLERANCE * ofA
          && Keys.sameCodes(codes.address(a), codes.address(b), trailer)) {
        return true;
      }
    }
    return exact.same(a, b);
  }

  /**
   * A query is a multiple of the mean and a rest. Each row has its product with the mean, so only
   * the rest meets the error of the codes.
   */
  private final class CodeScorer implements Scorer {

    private final Scorer before = exact.scorer();
    private final NibbleKernel kernel = new NibbleKernel(length);
    private final float[] rest = new float[length];
    private long[] addresses = new long[64];
    private int[] products = new int[64];
    private boolean trained;
    private double squaredMean;

    /** How often the mean is in the query. */
    private float ofMean;

    /** What 1 is of the rest in the kernel's query. */
    private float unit;

    private float restLength;
    private float queryLength;

    /** The part of the score that does not depend on the row. */
    private float constant;

    private boolean isTrained() {
      if (!trained && mean().isPresent()) {
        squaredMean = product(mean().get(), mean().get());
        trained = true;
      }
      return trained;
    }

    @Override
    public void query(float[] vector) {
      if (!isTrained()) {
        before.query(vector);
        return;
      }
      float[] centre = mean().orElseThrow();
      float factor = factor(vector);
      double withMean = product(vector, centre) * factor;
      queryLength = (float) (Math.sqrt(product(vector, vector)) * factor);
      // Only with this metric does the length of a query say nothing about where it lies.
      ofMean =
          config.metric() == Metric.DOT && squaredMean > 0 ? (float) (withMean / squaredMean) : 1;
      for (int i = 0; i < centre.length; i++) {
        rest[i] = vector[i] * factor - ofMean * centre[i];
      }
      Arrays.fill(rest, centre.length, length, 0);
      double size = rotateDirection(rest);
      unit = (float) (size * kernel.query(rest));
      prepare(size * size, withMean);
    }

    @Override
    public void queryStored(int ordinal) {
      if (!isTrained()) {
        before.queryStored(ordinal);
        return;
      }
      long row = codes.address(ordinal);
      double squared = number(row, SQUARED_LENGTH);
      double withMean = number(row, PRODUCT_WITH_MEAN);
      queryLength = (float) Math.sqrt(Math.max(0, squaredMean + 2 * withMean + squared));
      ofMean = 1;
      unit = number(row, SCALE);
      kernel.queryStored(row);
      prepare(squared, squaredMean + withMean);
    }

    private void prepare(double squaredRest, double queryWithMean) {
      restLength = (float) Math.sqrt(squaredRest);
      constant =
          (float)
              switch (config.metric()) {
                case L2 -> squaredRest;
                case L1 -> throw new IllegalStateException("l1 has no codes");
                case DOT -> -queryWithMean;
                case COSINE -> 1 - queryWithMean;
              };
    }

    private float number(long row, int which) {
      return AllMemory.getFloat(row, (long) trailer + which);
    }

    /** For every metric. */
    @Override
    public float queryLength() {
      return trained ? queryLength : before.queryLength();
    }

    @Override
    public void score(int[] ordinals, int from, int to, float[] into) {
      if (!trained) {
        before.score(ordinals, from, to, into);
        return;
      }
      if (addresses.length < to) {
        addresses = new long[2 * to];
        products = new int[2 * to];
      }
      codes.addresses(ordinals, from, to, addresses);
      kernel.products(addresses, from, to, products);
      for (int i = from; i < to; i++) {
        into[i] = decode(addresses[i], products[i]);
      }
    }

    @Override
    public float score(int ordinal) {
      if (!trained) {
        return before.score(ordinal);
      }
      addresses[0] = codes.address(ordinal);
      kernel.products(addresses, 0, 1, products);
      return decode(addresses[0], products[0]);
    }

    private float decode(long row, int product) {
      float withRest = product * unit * number(row, SCALE);
      return Scores.ordered(
          config.metric() == Metric.L2
              ? number(row, SQUARED_LENGTH) + constant - 2 * withRest
              : constant - ofMean * number(row, PRODUCT_WITH_MEAN) - withRest);
    }

    @Override
    public float error(int ordinal, float score) {
      if (!trained) {
        return 0;
      }
      // Only what the rest has beyond the direction of the residual meets the error.
      float apart =
          switch (config.metric()) {
            case L2 -> Math.min(restLength, (float) Math.sqrt(Math.abs(score)));
            case COSINE -> Math.min(restLength, (float) Math.sqrt(2 * Math.abs(score)));
            case DOT, L1 -> restLength;
          };
      return deviation(codes.address(ordinal), apart);
    }

    private float deviation(long row, float apart) {
      float ofProduct = apart * number(row, ERROR_LENGTH) * spread;
      return config.metric() == Metric.L2 ? 2 * ofProduct : ofProduct;
    }

    /** It holds with a high probability only: the strict bound would leave most rows in doubt. */
    @Override
    public float errorMax(int ordinal, float score) {
      if (!trained) {
        return 0;
      }
      long row = codes.address(ordinal);
      float residual = (float) Math.sqrt(number(row, SQUARED_LENGTH));
      // The rest was rounded to whole units.
      float ofQuery = 2 * ERRORS_MAX * unit * residual;
      float terms =
          config.metric() == Metric.L2
              ? (residual + restLength) * (residual + restLength)
              : (queryLength + restLength) * (residual + (float) Math.sqrt(squaredMean));
      return ERRORS_MAX * deviation(row, restLength)
          + ofQuery
          + rounding * (config.metric() == Metric.COSINE ? terms + 1 : terms)
          + Float.MIN_NORMAL * length;
    }

    @Override
    public void prefetch(int ordinal, EdgeKernel edges) {
      if (trained) {
        edges.prefetch(codes.address(ordinal), trailer + TRAILER_BYTES);
      }
    }
  }
}
