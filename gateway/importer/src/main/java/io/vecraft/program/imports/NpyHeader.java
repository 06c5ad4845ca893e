package io.vecraft.program.imports;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What stands before the values of an array that NumPy saved, format versions 1 to 3.
 *
 * @param dataAt where the values begin, in bytes
 * @param kind {@code f}, {@code i}, {@code u}, {@code b} for numbers and booleans, {@code U} and
 *     {@code S} for texts
 * @param bytes of one value
 * @param fortranOrder whether columns, not rows, lie together
 */
record NpyHeader(
    long dataAt, char kind, int bytes, ByteOrder order, boolean fortranOrder, List<Long> shape) {
  private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};
  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final Pattern DESCR = Pattern.compile("['\"]descr['\"]\\s*:\\s*['\"]([^'\"]*)");
  private static final Pattern ORDER =
      Pattern.compile("['\"]fortran_order['\"]\\s*:\\s*(True|False)");
  private static final Pattern SHAPE = Pattern.compile("['\"]shape['\"]\\s*:\\s*\\(([^)]*)\\)");
  private static final Pattern READABLE =
      Pattern.compile("([<>=|])(?:(f)([248])|([iu])([1248])|(b)(1)|([US])([0-9]{1,7}))");

  /**
   * Reads up to the first value.
   *
   * @param name of the array, for messages
   */
  static NpyHeader read(String name, InputStream in) throws IOException {
    ByteBuffer start = bytes(name, in, 10);
    if (!Arrays.equals(MAGIC, Arrays.copyOf(start.array(), MAGIC.length))) {
      throw new ImportException(name + " is not an npy file");
    }
    int version = start.get(6);
    if (version < 1 || version > 3) {
      throw new ImportException(name + ": unknown version " + version + " of the npy format");
    }
    int length = start.getShort(8) & 0xFFFF;
    int at = 10;
    if (version > 1) {
      length |= (bytes(name, in, 2).getShort(0) & 0xFFFF) << 16;
      at = 12;
    }
    if (length < 0 || length > HEADER_BYTES_MAX) {
      throw new ImportException(name + ": the npy header claims " + length + " bytes");
    }
    String text = StandardCharsets.UTF_8.decode(bytes(name, in, length)).toString();
    return parse(name, text, at + (long) length);
  }

  private static NpyHeader parse(String name, String text, long dataAt) {
    String descr = find(name, DESCR, text, "single type of values");
    Matcher type = READABLE.matcher(descr);
    if (!type.matches()) {
      throw new ImportException(
          name
              + ": values of type "
              + Vectors.shortened(descr)
              + (descr.endsWith("O")
                  ? " are Python objects; save them as a.astype(str) or a.astype('float32')"
                  : " cannot be read; numbers and texts can (numpy: a.astype('float32'))"));
    }
    List<Long> shape = new ArrayList<>();
    for (String axis : find(name, SHAPE, text, "shape").strip().split("\\s*,\\s*")) {
      if (!axis.isEmpty()) {
        shape.add(axis(name, axis));
      }
    }
    int group =
        type.group(2) != null ? 2 : type.group(4) != null ? 4 : type.group(6) != null ? 6 : 8;
    char kind = type.group(group).charAt(0);
    int size = Integer.parseInt(type.group(group + 1));
    return new NpyHeader(
        dataAt,
        kind,
        kind == 'U' ? size * 4 : size,
        order(descr.charAt(0)),
        find(name, ORDER, text, "order of values").equals("True"),
        List.copyOf(shape));
  }

  private static ByteOrder order(char mark) {
    return switch (mark) {
      case '>' -> ByteOrder.BIG_ENDIAN;
      case '<' -> ByteOrder.LITTLE_ENDIAN;
      default -> ByteOrder.nativeOrder();
    };
  }

  private static String find(String name, Pattern pattern, String text, String what) {
    Matcher matcher = pattern.matcher(text);
    if (!matcher.find()) {
      throw new ImportException(name + ": the npy header names no " + what);
    }
    return Optional.ofNullable(matcher.group(1)).orElse("");
  }

  private static long axis(String name, String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new ImportException(name + ": its shape has an axis of " + Vectors.shortened(text));
    }
    return Long.parseLong(text);
  }

  private static ByteBuffer bytes(String name, InputStream in, int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new ImportException(name + ": the npy header is cut short");
    }
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  boolean isText() {
    return kind == 'U' || kind == 'S';
  }

  /** Whether it holds vectors: numbers with two axes. */
  boolean isMatrix() {
    return shape.size() == 2 && !isText();
  }

  long rows() {
    return shape.isEmpty() ? 1 : shape.getFirst();
  }

  /** The dimension of the vectors. */
  int columns() {
    return Math.toIntExact(shape.get(1));
  }

  /**
   * This header, when it is one of vectors.
   *
   * @throws ImportException otherwise
   */
  NpyHeader matrix(String name) {
    String axes = "(" + String.join(", ", shape.stream().map(Object::toString).toList()) + ")";
    if (shape.size() != 2) {
      throw new ImportException(
          name + ": its shape is " + axes + ", needed are two axes: vectors and dimensions");
    }
    if (isText()) {
      throw new ImportException(name + " holds texts, not vectors");
    }
    long columns = shape.get(1);
    if (columns < 1 || columns > Vectors.DIMENSION_MAX || rows() > Long.MAX_VALUE / 8 / columns) {
      throw new ImportException(name + ": its shape is " + axes);
    }
    return this;
  }

  /** The number at a byte of a buffer that has the order of the header. */
  double number(ByteBuffer from, int at) {
    return switch (kind) {
      case 'f' ->
          switch (bytes) {
            case 2 -> Float.float16ToFloat(from.getShort(at));
            case 4 -> from.getFloat(at);
            default -> from.getDouble(at);
          };
      case 'u' -> {
        long bits = unsigned(from, at);
        yield (bits >>> 1) * 2.0 + (bits & 1);
      }
      default -> (double) integer(from, at);
    };
  }

  /** The integer at a byte of a buffer; one of 64 bits without a sign is read with one. */
  long integer(ByteBuffer from, int at) {
    return switch (bytes) {
      case 1 -> from.get(at);
      case 2 -> from.getShort(at);
      case 4 -> from.getInt(at);
      default -> from.getLong(at);
    };
  }

  /** The bits of the integer without a sign at a byte of a buffer. */
  long unsigned(ByteBuffer from, int at) {
    return integer(from, at) & (-1L >>> (Long.SIZE - Byte.SIZE * bytes));
  }
}
