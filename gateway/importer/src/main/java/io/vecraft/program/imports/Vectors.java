package io.vecraft.program.imports;

import java.util.Set;

/** What all readers ask of vectors. */
final class Vectors {
  /** Most dimensions that a file may claim; far above what a server takes. */
  static final int DIMENSION_MAX = 1 << 20;

  private static final Set<String> BRACKETS = Set.of("[]", "()", "{}");
  private static final byte[] NO_METADATA = {'{', '}'};

  private Vectors() {}

  static byte[] noMetadata() {
    return NO_METADATA.clone();
  }

  /** Refuses a vector with a number that is not finite; {@code where} names its line or row. */
  static float[] checked(float[] vector, String where) {
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw new ImportException(
            where + ": number " + i + " of the vector is " + vector[i] + ", not finite");
      }
    }
    return vector;
  }

  /**
   * Reads text such as {@code [0.1, 0.2]} or {@code 0.1 0.2}. The numbers are divided by commas, by
   * semicolons or by blanks alone, never by two of them; between semicolons a number may have a
   * decimal comma.
   */
  static float[] parse(String text, String where) {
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
