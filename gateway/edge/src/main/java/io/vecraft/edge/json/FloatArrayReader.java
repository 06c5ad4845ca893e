package io.vecraft.edge.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads a JSON array of ordinary numbers from its bytes, without a token or a text for each.
 *
 * <p>It accepts a subset of JSON, and returns the same bits as {@link Float#parseFloat}. Everything
 * else, including every error, is left to the general parser. For one array and one thread.
 */
final class FloatArrayReader {
  private static final int FIRST_FLOATS = 512;
  private static final VarHandle EIGHT_BYTES =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;

  /** Powers of ten, for up to eight digits. */
  private static final long[] TENS = {
    1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000
  };

  /** By how many digits follow: below this they can be appended without an overflow. */
  private static final long[] ROOM = Arrays.stream(TENS).map(ten -> Long.MAX_VALUE / ten).toArray();

  private static final int EXPONENT_MAX = 64;
  private static final double[] POWERS =
      IntStream.rangeClosed(-EXPONENT_MAX, EXPONENT_MAX)
          .mapToDouble(exponent -> Double.parseDouble("1e" + exponent))
          .toArray();

  /** The bits of a double that a float lacks, and their value halfway between two floats. */
  private static final long DROPPED = (1 << 29) - 1;

  private static final long HALFWAY = 1 << 28;

  /** In the last place of a double: digits, power and product are rounded once each. */
  private static final long ERROR_MAX = 4;

  private final byte[] body;
  private int at;

  /** The digits of the number being read, without its point; negative if they are too many. */
  private long digits;

  /**
   * A reader of an array.
   *
   * @param from position after the opening bracket
   */
  FloatArrayReader(byte[] body, int from) {
    this.body = body;
    this.at = from;
  }

  /** The position of the closing bracket, after {@link #read} has returned numbers. */
  int end() {
    return at;
  }

  /** The numbers, if they are 1 to {@code max} ordinary ones. */
  Optional<float[]> read(int max) {
    float[] values = new float[Math.min(max, FIRST_FLOATS)];
    for (int count = 0; count < max; at++) {
      skipSpace();
      float value = number();
      if (Float.isNaN(value)) {
        break;
      }
      if (count == values.length) {
        values = Arrays.copyOf(values, (int) Math.min(max, 2L * count));
      }
      values[count++] = value;
      skipSpace();
      if (peek() == ']') {
        return Optional.of(count == values.length ? values : Arrays.copyOf(values, count));
      }
      if (peek() != ',') {
        break;
      }
    }
    return Optional.empty();
  }

  private int peek() {
    return at < body.length ? body[at] : 0;
  }

  private void skipSpace() {
    for (int b = peek(); b <= ' ' && (b == ' ' || b == '\n' || b == '\r' || b == '\t'); ) {
      at++;
      b = peek();
    }
  }

  /** The next number, or NaN. */
  private float number() {
    // Without a branch: signs are random.
    int negative = ((peek() & 0xff ^ '-') - 1) >>> 31;
    at += negative;
    digits = 0;
    if (peek() == '0') {
      at++;
    } else if (appendDigits() == 0) {
      return Float.NaN;
    }
    int exponent = 0;
    if (peek() == '.') {
      at++;
      exponent = -appendDigits();
      if (exponent == 0) {
        return Float.NaN;
      }
    } else if (digits == 0 && negative == 1) {
      // As an integer, -0 has no sign.
      return Float.NaN;
    }
    float size = (peek() | ' ') == 'e' ? withExponent(exponent) : rounded(digits, exponent);
    return Float.intBitsToFloat(Float.floatToRawIntBits(size) | negative << 31);
  }

  private float withExponent(int ofPoint) {
    long significand = digits;
    at++;
    int sign = peek() == '-' ? -1 : 1;
    if (peek() == '-' || peek() == '+') {
      at++;
    }
    digits = 0;
    int count = appendDigits();
    return count == 0 || count > 3
        ? Float.NaN
        : rounded(significand, ofPoint + sign * (int) digits);
  }

  /** Appends the digits at the position to {@link #digits}, eight at a time; returns how many. */
  private int appendDigits() {
    int from = at;
    int count;
    do {
      long values = eightBytes() ^ '0' * EACH_BYTE;
      // The sum has the upper bit of each byte above 9; a carry changes only later bytes.
      long others = (values | values + 0x76 * EACH_BYTE) & EACH_BYTE << 7;
      count = Long.numberOfTrailingZeros(others) >>> 3;
      // In two steps, because a shift by 64 bits is none.
      int half = Integer.SIZE - 4 * count;
      long value = valueOf(values << half << half);
      digits = digits >= 0 && digits < ROOM[count] ? digits * TENS[count] + value : -1;
      at += count;
    } while (count == Long.BYTES);
    return at - from;
  }

  private long eightBytes() {
    return at + Long.BYTES <= body.length
        ? (long) EIGHT_BYTES.get(body, at)
        : (long) EIGHT_BYTES.get(Arrays.copyOfRange(body, at, at + Long.BYTES), 0);
  }

  /** Of eight digits, one in each byte, the most significant in the lowest. */
  private static long valueOf(long eight) {
    long twos = (eight * 10 + (eight >>> 8)) & 0x00ff00ff00ff00ffL;
    long fours = (twos * 100 + (twos >>> 16)) & 0x0000ffff0000ffffL;
    return (fours * 10_000 + (fours >>> 32)) & 0xffffffffL;
  }

  /** The nearest float, or NaN where a double is not precise enough to find it. */
  private static float rounded(long significand, int exponent) {
    if (significand < 0 || Math.abs(exponent) > EXPONENT_MAX) {
      return Float.NaN;
    }
    double value = significand * POWERS[exponent + EXPONENT_MAX];
    boolean certain =
        significand == 0
            || (value >= Float.MIN_NORMAL
                && value <= Float.MAX_VALUE
                && Math.abs((Double.doubleToRawLongBits(value) & DROPPED) - HALFWAY) > ERROR_MAX);
    return certain ? (float) value : Float.NaN;
  }
}
