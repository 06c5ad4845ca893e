package io.vecraft.program.imports;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Finds the encoding of a text. A byte-order mark decides; without one, what is valid UTF-8 is
 * UTF-8. Other text is Windows-1252 when its letters make words as Western languages have them:
 * what no language writes, such as a capital after a small letter, hints at another code page,
 * which only the user can name.
 */
final class Encodings {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long HIGH_BITS = 0x8080808080808080L;
  static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
  private static final int SAMPLE_BYTES = 4096;

  private Encodings() {}

  /** Opens the same bytes from their start each time. */
  interface Bytes {
    InputStream open() throws IOException;
  }

  /**
   * @param markBytes length of the byte-order mark
   * @param notice what the user may want to know or change
   */
  record Found(Charset charset, int markBytes, Optional<String> notice) {}

  /**
   * @param name of the file, for messages
   * @param wanted by the user
   * @param guesses whether text that is not Unicode may be taken for Windows-1252
   * @throws ImportException when the bytes are no text, or in an encoding that cannot be told
   */
  static Found find(String name, Bytes bytes, Optional<Charset> wanted, boolean guesses)
      throws IOException {
    byte[] start;
    try (InputStream in = bytes.open()) {
      start = in.readNBytes(SAMPLE_BYTES);
    }
    Optional<Found> marked = byMark(start);
    if (wanted.isPresent() && !wanted.get().equals(StandardCharsets.UTF_8)) {
      int mark =
          marked.filter(f -> sameFamily(f.charset(), wanted.get())).map(Found::markBytes).orElse(0);
      return new Found(
          mark > 0 ? marked.orElseThrow().charset() : wanted.get(), mark, Optional.empty());
    }
    if (marked.isPresent() && !marked.get().charset().equals(StandardCharsets.UTF_8)) {
      return marked.get();
    }
    Optional<Found> wide = byZeros(start);
    if (wide.isPresent()) {
      return wide.get();
    }
    int line = 1;
    for (byte b : start) {
      if (b == 0) {
        throw new ImportException(
            "%s: line %d has a zero byte: it is not a text file, or damaged".formatted(name, line));
      }
      line += b == '\n' ? 1 : 0;
    }
    int mark = marked.map(Found::markBytes).orElse(0);
    long bad;
    try (InputStream in = bytes.open()) {
      bad = firstNotUtf8(in);
    }
    if (bad < 0) {
      return new Found(StandardCharsets.UTF_8, mark, Optional.empty());
    }
    Judgement judgement;
    try (InputStream in = bytes.open()) {
      judgement = new Judgement(bad);
      judgement.read(in);
    }
    if (guesses && wanted.isEmpty() && mark == 0 && judgement.isWestern()) {
      return new Found(
          WINDOWS_1252,
          0,
          Optional.of(
              "Line %d is not UTF-8: the file is read as Windows-1252. For another encoding use --encoding NAME."
                  .formatted(judgement.badLine)));
    }
    throw new ImportException(
        name
            + ": line "
            + judgement.badLine
            + (judgement.isMostlyUtf8()
                ? " is not UTF-8, other lines are: correct it, or save the file again as UTF-8"
                : " is not UTF-8: use --encoding NAME, for example windows-1252, windows-1250 or"
                    + " MacRoman, or save the file as UTF-8"));
  }

  private static boolean sameFamily(Charset a, Charset b) {
    return b.name().startsWith(a.name().substring(0, 6));
  }

  private static Optional<Found> byMark(byte[] start) {
    if (starts(start, 0xEF, 0xBB, 0xBF)) {
      return Optional.of(new Found(StandardCharsets.UTF_8, 3, Optional.empty()));
    }
    if (starts(start, 0xFF, 0xFE, 0, 0)) {
      return wide(StandardCharsets.UTF_32LE, 4);
    }
    if (starts(start, 0xFF, 0xFE)) {
      return wide(StandardCharsets.UTF_16LE, 2);
    }
    if (starts(start, 0xFE, 0xFF)) {
      return wide(StandardCharsets.UTF_16BE, 2);
    }
    return Optional.empty();
  }

  private static Optional<Found> wide(Charset charset, int markBytes) {
    return Optional.of(
        new Found(charset, markBytes, Optional.of("Encoding: " + charset.name() + ".")));
  }

  /** UTF-16 without a mark: every second byte of text that is mostly ASCII is zero. */
  private static Optional<Found> byZeros(byte[] start) {
    int[] zeros = new int[2];
    for (int i = 0; i < start.length; i++) {
      if (start[i] == 0) {
        zeros[i & 1]++;
      }
    }
    int pairs = start.length / 2;
    if (zeros[1] > pairs / 2 && zeros[0] == 0) {
      return wide(StandardCharsets.UTF_16LE, 0);
    }
    return zeros[0] > pairs / 2 && zeros[1] == 0
        ? wide(StandardCharsets.UTF_16BE, 0)
        : Optional.empty();
  }

  private static boolean starts(byte[] bytes, int... expected) {
    if (bytes.length < expected.length) {
      return false;
    }
    for (int i = 0; i < expected.length; i++) {
      if ((bytes[i] & 0xFF) != expected[i]) {
        return false;
      }
    }
    return true;
  }

  /** Checks UTF-8 byte by byte: how many continuations follow, and the range of the next one. */
  private static final class Utf8 {
    private int pending;
    private int low = 0x80;
    private int high = 0xBF;

    boolean accepts(int b) {
      if (pending > 0) {
        boolean fits = b >= low && b <= high;
        pending = fits ? pending - 1 : 0;
        low = 0x80;
        high = 0xBF;
        return fits;
      }
      if (b < 0x80) {
        return true;
      }
      if (b < 0xC2 || b > 0xF4) {
        return false;
      }
      pending = b < 0xE0 ? 1 : b < 0xF0 ? 2 : 3;
      low = b == 0xE0 ? 0xA0 : b == 0xF0 ? 0x90 : 0x80;
      high = b == 0xED ? 0x9F : b == 0xF4 ? 0x8F : 0xBF;
      return true;
    }

    boolean isBetweenCharacters() {
      return pending == 0;
    }
  }

  /** Where the first byte is that UTF-8 does not allow; -1 when there is none. */
  private static long firstNotUtf8(InputStream in) throws IOException {
    byte[] buffer = new byte[1 << 16];
    Utf8 utf8 = new Utf8();
    long before = 0;
    int read;
    while ((read = in.readNBytes(buffer, 0, buffer.length)) > 0) {
      int i = 0;
      while (i < read) {
        if (utf8.isBetweenCharacters()) {
          while (i + 8 <= read && ((long) LONGS.get(buffer, i) & HIGH_BITS) == 0) {
            i += 8;
          }
        }
        if (i < read && !utf8.accepts(buffer[i] & 0xFF)) {
          return before + i;
        }
        i++;
      }
      before += read;
    }
    return utf8.isBetweenCharacters() ? -1 : before - 1;
  }

  /** Looks at all bytes above 127 with their neighbours. */
  private static final class Judgement {
    private final long bad;
    private long badLine = 1;
    private long letters;
    private long odd;
    private long utf8Characters;
    private long notUtf8;

    Judgement(long bad) {
      this.bad = bad;
    }

    void read(InputStream in) throws IOException {
      byte[] buffer = new byte[1 << 16];
      Utf8 utf8 = new Utf8();
      long at = 0;
      int before = 0;
      int current = -1;
      int run = 0;
      int read;
      while ((read = in.readNBytes(buffer, 0, buffer.length)) > 0) {
        for (int i = 0; i < read; i++, at++) {
          int next = buffer[i] & 0xFF;
          // A line ends with LF, CR LF or CR; the byte after the end is on the next line.
          if (at <= bad && (current == '\n' || (current == '\r' && next != '\n'))) {
            badLine++;
          }
          boolean between = utf8.isBetweenCharacters();
          if (!utf8.accepts(next)) {
            notUtf8++;
          } else if (!between && utf8.isBetweenCharacters()) {
            utf8Characters++;
          }
          if (current >= 0x80) {
            run = isLetter(current) ? run + 1 : 0;
            letters++;
            odd += isOdd(before, current, next, run) ? 1 : 0;
          } else {
            run = 0;
          }
          before = Math.max(0, current);
          current = next;
        }
      }
      if (current >= 0x80) {
        letters++;
        odd += isOdd(before, current, ' ', run) ? 1 : 0;
      }
    }

    boolean isMostlyUtf8() {
      return utf8Characters > notUtf8;
    }

    boolean isWestern() {
      return !isMostlyUtf8() && odd * 20 <= letters;
    }

    private static boolean isOdd(int before, int b, int next, int run) {
      boolean undefined = b == 0x81 || b == 0x8D || b == 0x8F || b == 0x90 || b == 0x9D;
      if (undefined || run > 3) {
        return true;
      }
      if (isLetter(b)) {
        boolean capital = b <= 0xDE && b != 0x9A && b != 0x9C && b != 0x9E;
        return capital && before >= 'a' && before <= 'z';
      }
      // Apostrophes, dashes, the soft hyphen and the Catalan dot stand inside words.
      boolean joins = (b >= 0x91 && b <= 0x97) || b == 0xAD || b == 0xB4 || b == 0xB7 || b == 0xA0;
      boolean inside = isAsciiLetter(before) || isLetter(before);
      boolean opens = b == 0xA1 || b == 0xBF;
      if (opens && inside) {
        return true;
      }
      return !joins && (inside || b <= 0x8F) && (isAsciiLetter(next) || next >= 0x98);
    }

    private static boolean isLetter(int b) {
      return (b >= 0xC0 && b != 0xD7 && b != 0xF7)
          || b == 0x8A
          || b == 0x8C
          || b == 0x8E
          || b == 0x9A
          || b == 0x9C
          || b == 0x9E
          || b == 0x9F;
    }

    private static boolean isAsciiLetter(int b) {
      int lower = b | 0x20;
      return lower >= 'a' && lower <= 'z';
    }
  }
}
