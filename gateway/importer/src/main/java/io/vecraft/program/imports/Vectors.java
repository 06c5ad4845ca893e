package io.vecraft.program.imports;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** What all readers ask of vectors. */
public final class Vectors {
  /** Most dimensions that a file may claim; far above what a server takes. */
  static final int DIMENSION_MAX = 1 << 20;

  private static final Set<String> BRACKETS = Set.of("[]", "()", "{}");
  private static final byte[] NO_METADATA = {'{', '}'};

  private static final Pattern ARRAY =
      Pattern.compile("\\s*[\\[{(]\\s*[-+.0-9eE]+(\\s*[,;\\s]\\s*[-+.0-9eE]+)+\\s*[\\])}]\\s*");
  private static final Pattern BASE64 =
      Pattern.compile("(?=[0-9eE+]*+[^0-9eE+])[A-Za-z0-9+/]{10,}+={0,2}");

  private static final Pattern ARRAY_START =
      Pattern.compile("(?i)\\s*[\\[{(]\\s*([-+.0-9\\])}]|nan|null|inf)");

  /** With fewer floats, random digits would too often look like 16-bit floats. */
  private static final int HALVES_MIN = 24;

  private Vectors() {}

  /** Whether a text is a vector, or a bad one such as {@code []} or {@code [1, NaN]}. */
  static boolean resemblesOne(String text) {
    return ARRAY_START.matcher(text).lookingAt() || isEncoded(text);
  }

  /** Whether a field whose first value is this text may still be that of the vectors. */
  static boolean mayPrecedeVectors(String field, String text, ImportOptions options) {
    return resemblesOne(text) || FieldNames.usualVector(List.of(field), options).isPresent();
  }

  /** Whether a text is two or more numbers in brackets. Of a long one only the start is checked. */
  static boolean isArrayText(String text) {
    int cut = text.length() > 200 ? text.lastIndexOf(',', 200) : -1;
    cut = cut < 0 && text.length() > 200 ? text.lastIndexOf(' ', 200) : cut;
    return ARRAY
        .matcher(cut > 0 ? text.substring(0, cut) + text.charAt(text.length() - 1) : text)
        .matches();
  }

  /** Whether a text is a vector, as numbers in brackets or as base64. */
  static boolean isEncoded(String text) {
    return isArrayText(text) || decoded(text).isPresent();
  }

  /** Whether a text under a name of vectors is more than the name of a model. */
  static boolean mayBeEncoded(String text) {
    return text.length() > 60
        || isEncoded(text)
        || text.matches("(?s)\\s*[\\[{(]?\\s*-?[0-9.]+[\\s,;].*");
  }

  /**
   * The little-endian 32-bit floats of a text in base64. Empty for other texts, and for bytes that
   * give huge or mostly tiny numbers: those are words, or floats of another width.
   */
  public static Optional<float[]> decoded(String text) {
    if (text.length() % 4 != 0 || !BASE64.matcher(text).matches()) {
      return Optional.empty();
    }
    byte[] bytes = Base64.getDecoder().decode(text);
    float[] vector = new float[bytes.length / Float.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
    int tiny = 0;
    for (float number : vector) {
      if (!(Math.abs(number) < 1e5f)) {
        return Optional.empty();
      }
      tiny += number != 0 && Math.abs(number) < 1e-6f ? 1 : 0;
    }
    return bytes.length % Float.BYTES == 0 && 2 * tiny < vector.length && !arePairsOfHalves(vector)
        ? Optional.of(vector)
        : Optional.empty();
  }

  /**
   * Whether each float is two of 16 bits. Their exponents are then close, whereas the lower half of
   * a 32-bit float is random, or the same in many floats if they are quantized.
   */
  private static boolean arePairsOfHalves(float[] vector) {
    int count = 0;
    int distance = 0;
    for (float number : vector) {
      int bits = Float.floatToRawIntBits(number);
      if (number != 0) {
        count++;
        distance += Math.abs((bits >> 26 & 31) - (bits >> 10 & 31));
      }
    }
    return count >= HALVES_MIN
        && 2 * distance < 5 * count
        && IntStream.range(0, vector.length)
                .map(i -> Float.floatToRawIntBits(vector[i]) & 0xffff)
                .distinct()
                .count()
            > HALVES_MIN / 2;
  }

  static byte[] noMetadata() {
    return NO_METADATA.clone();
  }

  /** Refuses an empty vector and a number that is not finite; {@code where} names the row. */
  static float[] checked(float[] vector, String where) {
    if (vector.length == 0) {
      throw new ImportException(where + ": the vector is empty");
    }
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw new ImportException(
            where + ": number " + i + " of the vector is " + vector[i] + ", not finite");
      }
    }
    return vector;
  }

  /**
   * Reads text such as {@code [0.1, 0.2]} or {@code 0.1 0.2}, or base64. The numbers are divided by
   * commas, by semicolons or by blanks alone, never by two of them; between semicolons a number may
   * have a decimal comma.
   */
  static float[] parse(String text, String where) {
    Optional<float[]> decoded = decoded(text.strip());
    if (decoded.isPresent()) {
      return decoded.get();
    }
    String inner = unwrapped(text);
    if (inner.isEmpty()) {
      throw new ImportException(where + ": the vector is empty");
    }
    boolean semicolons = inner.indexOf(';') >= 0;
    boolean marked = semicolons || inner.indexOf(',') >= 0;
    String[] numbers =
        semicolons ? inner.split(";", -1) : marked ? inner.split(",", -1) : inner.split("\\s+");
    float[] vector = new float[numbers.length];
    for (int i = 0; i < vector.length; i++) {
      String number = numbers[i].strip();
      if (number.isEmpty()) {
        throw new ImportException(where + ": number " + i + " of the vector is missing");
      }
      if (number.chars().anyMatch(Character::isWhitespace)) {
        throw new ImportException(
            "%s: the vector has blanks and %s between its numbers, at '%s': divide them by one, and write decimals with a point"
                .formatted(where, semicolons ? "semicolons" : "commas", shortened(number)));
      }
      try {
        vector[i] = Float.parseFloat(semicolons ? number.replace(',', '.') : number);
      } catch (NumberFormatException e) {
        throw new ImportException(
            where + ": number " + i + " of the vector is not a number: " + shortened(number), e);
      }
    }
    return checked(vector, where);
  }

  /** What is inside the brackets, and inside what Python prints around arrays and numbers. */
  private static String unwrapped(String text) {
    String inner = text.strip();
    if (inner.startsWith("array(") || inner.startsWith("tensor(")) {
      int end = inner.lastIndexOf(']');
      inner = inner.substring(inner.indexOf('(') + 1, end < 0 ? inner.length() : end + 1).strip();
    }
    if (inner.contains("np.float")) {
      inner = inner.replaceAll("np\\.float[0-9]+\\(([^)]*)\\)", "$1");
    }
    if (inner.length() >= 2
        && BRACKETS.contains(inner.charAt(0) + inner.substring(inner.length() - 1))) {
      inner = inner.substring(1, inner.length() - 1).strip();
    }
    return inner;
  }

  static String shortened(String text) {
    return text.length() <= 40 ? text : text.substring(0, 37) + "...";
  }
}
