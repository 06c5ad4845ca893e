package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.vecraft.index.memory.AllMemory;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * Locally adaptive 8-bit codes: the mean of the data is subtracted, then each vector has its own
 * scale and offset, so that an error is at most a 510th of the vector's own range. A query is
 * scored against the codes as they are: its products with mean and offset are computed once.
 */
final class Lvq8Encoding extends CodeEncoding {
  static final String CODES = "codes";

  private static final int CODE_MIN = -128;
  private static final int CODE_RANGE = 255;
  private static final int TRAILER_BYTES = 16;

  /** The standard deviation of rounding to a whole number. */
  private static final float CODE_ERROR = (float) Math.sqrt(1.0 / 12);

  /** Units by which a rounded number of a query is off: a half, and the error of its factor. */
  private static final float QUERY_ERROR_MAX = 0.51f;

  /** The range of a vector whose scale is too small for a normal float. */
  private static final float UNDERFLOW = 256 * Float.MIN_NORMAL;

  /** Of vectors of length 1: what rounding makes of two that are multiples of each other. */
  private static final float TOLERANCE = 0x1p-20f;

  /** Of a vector's range: offsets and scales that differ by less give tied scores. */
  private static final float TOLERANCE_OF_RANGE = 0x1p-18f;

  /** Offsets and ranges are rounded to multiples of its inverse in keys. */
  private static final float ROUNDING = 1 << 12;

  /** Bits at the end of a scale that keys leave out, where lengths are not 1. */
  private static final int SCALE_BITS_IGNORED = 14;

  private final int paddedDimension;

  /** Where scale, offset and squared length begin in a row, after its codes. */
  private final int trailer;

  private final float rootOfDimension;

  /** Four times the largest relative error of a sum over all dimensions. */
  private final float rounding;

  Lvq8Encoding(
      VectorIndexConfig config, FloatEncoding exact, RowStore codes, Optional<float[]> mean) {
    super(config, exact, codes, mean);
    this.paddedDimension = Kernels.padded(config.dimension());
    this.trailer = paddedDimension;
    this.rootOfDimension = (float) Math.sqrt(config.dimension());
    this.rounding = (paddedDimension + 16) * 0x1p-22f;
  }

  static RowFormat format(VectorIndexConfig config) {
    return new RowFormat(CODES, rowBytes(config), true);
  }

  static int rowBytes(VectorIndexConfig config) {
    return Kernels.padded(config.dimension()) + TRAILER_BYTES;
  }

  @Override
  void encode(int ordinal, float[] vector, float[] subtracted) {
    int dimension = config.dimension();
    float[] centred = new float[dimension];
    float factor = factor(vector);
    float min = Float.POSITIVE_INFINITY;
    float max = Float.NEGATIVE_INFINITY;
    for (int i = 0; i < dimension; i++) {
      float x = vector[i] * factor - subtracted[i];
      centred[i] = x;
      min = Math.min(min, x);
      max = Math.max(max, x);
    }
    float scale = (max - min) / CODE_RANGE;
    float inverse = scale > 0 ? 1 / scale : 0;
    float offset = min - CODE_MIN * scale;
    byte[] row = new byte[paddedDimension];
    double squared = 0;
    for (int i = 0; i < dimension; i++) {
      int code = Math.min(CODE_RANGE, (int) ((centred[i] - min) * inverse + 0.5f)) + CODE_MIN;
      row[i] = (byte) code;
      float decoded = offset + scale * code;
      squared += (double) decoded * decoded;
    }
    codes.ensure(ordinal + 1L);
    MemorySegment.copy(
        row, 0, codes.segment(ordinal), JAVA_BYTE, codes.offset(ordinal), row.length);
    codes.setFloat(ordinal, trailer, scale);
    codes.setFloat(ordinal, trailer + 4, offset);
    codes.setFloat(ordinal, trailer + 8, (float) squared);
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
    float scale = codes.getFloat(ordinal, trailer);
    float offset = codes.getFloat(ordinal, trailer + 4);
    long key = Keys.ofCodes(codes.address(ordinal), paddedDimension);
    // Of multiples, and of one text that was embedded twice, these two differ by rounding.
    if (config.metric() == Metric.COSINE) {
      key = Keys.mix(key, Math.round(scale * CODE_RANGE * ROUNDING));
      return Keys.key(Keys.mix(key, Math.round(offset * ROUNDING)));
    }
    key = Keys.mix(key, Float.floatToIntBits(scale) >>> SCALE_BITS_IGNORED);
    return Keys.key(
        Keys.mix(key, scale > 0 ? Math.round(offset / scale) : Float.floatToIntBits(offset)));
  }

  @Override
  public boolean same(int a, int b) {
    boolean equal = exact.same(a, b);
    if (equal || mean().isEmpty()) {
      return equal;
    }
    float tolerance =
        config.metric() == Metric.COSINE
            ? TOLERANCE
            : TOLERANCE_OF_RANGE * CODE_RANGE * codes.getFloat(a, trailer);
    float scales = codes.getFloat(a, trailer) - codes.getFloat(b, trailer);
    float offsets = codes.getFloat(a, trailer + 4) - codes.getFloat(b, trailer + 4);
    return Math.abs(scales * CODE_MIN) <= tolerance
        && Math.abs(offsets) <= tolerance
        && Keys.sameCodes(codes.address(a), codes.address(b), paddedDimension);
  }

  private final class CodeScorer implements Scorer {
    private final Scorer before = exact.scorer();

    /** The query, centred for L2; zero in the padding. */
    private final float[] query = new float[paddedDimension];

    private final CodeKernel kernel = new CodeKernel(paddedDimension);

    /** Of the kernel's products. */
    private float unit;

    private long[] addresses = new long[64];
    private boolean trained;

    /** The part of the score that does not depend on the row. */
    private float constant;

    private float sum;

    /** Of the query, for DOT. */
    private float length;

    /** Of the query's magnitudes. */
    private float absoluteSum;

    /** The largest magnitude in the mean. */
    private float meanMax;

    /** Whether those two are of the present query; walks do not need them. */
    private boolean bounded;

    @Override
    public void query(float[] vector) {
      Optional<float[]> subtracted = mean();
      trained = subtracted.isPresent();
      if (!trained) {
        before.query(vector);
        return;
      }
      float factor = factor(vector);
      for (int i = 0; i < vector.length; i++) {
        query[i] = vector[i] * factor;
      }
      if (config.metric() == Metric.L2) {
        subtract(subtracted.get());
      }
      prepare(subtracted.get());
    }

    @Override
    public void queryStored(int ordinal) {
      Optional<float[]> subtracted = mean();
      trained = subtracted.isPresent();
      if (!trained) {
        before.queryStored(ordinal);
        return;
      }
      float[] centre = subtracted.get();
      long row = codes.address(ordinal);
      float scale = AllMemory.getFloat(row, trailer);
      float offset = AllMemory.getFloat(row, trailer + 4);
      boolean centred = config.metric() == Metric.L2;
      Kernels.widenRow(row, query);
      for (int i = 0; i < centre.length; i++) {
        float x = offset + scale * query[i];
        query[i] = centred ? x : x + centre[i];
      }
      for (int i = centre.length; i < query.length; i++) {
        query[i] = 0;
      }
      prepare(centre);
    }

    @Override
    public float queryLength() {
      return trained ? length : before.queryLength();
    }

    private void subtract(float[] centre) {
      for (int i = 0; i < centre.length; i++) {
        query[i] -= centre[i];
      }
    }

    private void prepare(float[] centre) {
      bounded = false;
      unit = kernel.query(query);
      sum = Kernels.sum(query);
      length = config.metric() == Metric.DOT ? (float) Math.sqrt(Kernels.dot(query, query)) : 0;
      constant =
          switch (config.metric()) {
            case L2 -> Kernels.dot(query, query);
            case L1 -> throw new IllegalStateException("l1 has no codes");
            case DOT -> -Kernels.dot(query, centre);
            case COSINE -> 1 - Kernels.dot(query, centre);
          };
    }

    @Override
    public void score(int[] ordinals, int from, int to, float[] into) {
      if (!trained) {
        before.score(ordinals, from, to, into);
        return;
      }
      if (addresses.length < to) {
        addresses = new long[2 * to];
      }
      long[] rows = addresses;
      codes.addresses(ordinals, from, to, rows);
      kernel.products(rows, from, to, into);
      for (int i = from; i < to; i++) {
        into[i] = decode(rows[i], into[i]);
      }
    }

    @Override
    public float score(int ordinal) {
      if (!trained) {
        return before.score(ordinal);
      }
      long row = codes.address(ordinal);
      return decode(row, kernel.product(row));
    }

    /** The score of a row, from the product of its codes with the query. */
    private float decode(long row, float product) {
      long at = trailer;
      float scale = AllMemory.getFloat(row, at);
      float offset = AllMemory.getFloat(row, at + 4);
      float dot = scale * (unit * product) + offset * sum;
      return Scores.ordered(
          config.metric() == Metric.L2
              ? AllMemory.getFloat(row, at + 8) + constant - 2 * dot
              : constant - dot);
    }

    @Override
    public float error(int ordinal, float score) {
      if (!trained) {
        return 0;
      }
      float ofNumber = AllMemory.getFloat(codes.address(ordinal), trailer) * CODE_ERROR;
      return ofNumber
          * switch (config.metric()) {
            case COSINE -> 1;
            case DOT -> length;
            case L1 -> throw new IllegalStateException("l1 has no codes");
            case L2 -> 2 * (float) Math.sqrt(Math.abs(score)) + ofNumber * config.dimension();
          };
    }

    /**
     * Each number of a code, and of the rounded query, is off by half a step at most. Rounding adds
     * a share of the largest terms, in this score and in the exact one, and underflow a few of the
     * smallest floats.
     */
    @Override
    public float errorMax(int ordinal, float score) {
      if (!trained) {
        return 0;
      }
      if (!bounded) {
        measureQuery();
      }
      long row = codes.address(ordinal);
      float scale = AllMemory.getFloat(row, trailer);
      float largest = Math.abs(AllMemory.getFloat(row, trailer + 4)) - CODE_MIN * scale;
      float ofNumber = scale / 2 + rounding * largest + UNDERFLOW;
      float ofQuery = scale * (unit * QUERY_ERROR_MAX * -CODE_MIN * config.dimension());
      if (config.metric() != Metric.L2) {
        float ofOne = config.metric() == Metric.COSINE ? rounding : UNDERFLOW * query.length;
        return absoluteSum * (ofNumber + rounding * meanMax) + ofQuery + ofOne;
      }
      float terms = AllMemory.getFloat(row, trailer + 8) + constant + 2 * absoluteSum * largest;
      float ofSums = 2 * (rounding * terms + ofQuery) + UNDERFLOW * query.length;
      float ofVector = rootOfDimension * ofNumber;
      return ofVector * (2 * (float) Math.sqrt(Math.abs(score) + ofSums) + ofVector) + ofSums;
    }

    private void measureQuery() {
      float[] centre = mean().orElseThrow();
      absoluteSum = 0;
      meanMax = 0;
      for (int i = 0; i < centre.length; i++) {
        absoluteSum += Math.abs(query[i]);
        meanMax = Math.max(meanMax, Math.abs(centre[i]));
      }
      bounded = true;
    }

    @Override
    public void prefetch(int ordinal, EdgeKernel kernel) {
      if (trained) {
        kernel.prefetch(codes.address(ordinal), trailer + TRAILER_BYTES);
      }
    }
  }
}
