package io.vecraft.bench.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Arrays in the files of NumPy, to hand the same data to Python and to Java. */
public final class NpyFile {
  private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y', 1, 0};
  private static final int START_BYTES = MAGIC.length + Short.BYTES;
  private static final int ALIGNMENT = 64;
  private static final Pattern FLOAT_ROWS =
      Pattern.compile("'<f4', 'fortran_order': False, 'shape': \\((\\d+), (\\d+)\\)");
  private static final Pattern DOUBLES = Pattern.compile("'<f8', .*'shape': \\((\\d+),\\)");

  private NpyFile() {}

  /** Writes rows of float32, each of which is made when it is its turn. */
  public static void write(Path file, int count, int columns, IntFunction<float[]> rows)
      throws IOException {
    try (OutputStream out = create(file, "<f4", "(%d, %d)".formatted(count, columns))) {
      ByteBuffer row = littleEndian(new byte[columns * Float.BYTES]);
      for (int i = 0; i < count; i++) {
        row.asFloatBuffer().put(rows.apply(i));
        out.write(row.array());
      }
    }
  }

  public static void write(Path file, float[][] rows) throws IOException {
    write(file, rows.length, rows[0].length, i -> rows[i]);
  }

  static void write(Path file, double[] numbers) throws IOException {
    try (OutputStream out = create(file, "<f8", "(%d,)".formatted(numbers.length))) {
      ByteBuffer all = littleEndian(new byte[numbers.length * Double.BYTES]);
      all.asDoubleBuffer().put(numbers);
      out.write(all.array());
    }
  }

  static float[][] read(Path file) throws IOException {
    try (var in = new BufferedInputStream(Files.newInputStream(file))) {
      Matcher shape = shape(file, in, FLOAT_ROWS);
      var rows = new float[Integer.parseInt(shape.group(1))][Integer.parseInt(shape.group(2))];
      for (float[] row : rows) {
        next(file, in, row.length * Float.BYTES).asFloatBuffer().get(row);
      }
      return rows;
    }
  }

  static double[] readNumbers(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      var numbers = new double[Integer.parseInt(shape(file, in, DOUBLES).group(1))];
      next(file, in, numbers.length * Double.BYTES).asDoubleBuffer().get(numbers);
      return numbers;
    }
  }

  private static OutputStream create(Path file, String type, String shape) throws IOException {
    String text = "{'descr': '%s', 'fortran_order': False, 'shape': %s, }".formatted(type, shape);
    text += " ".repeat(Math.floorMod(-(START_BYTES + text.length() + 1), ALIGNMENT)) + "\n";
    var out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20);
    ByteBuffer start = littleEndian(new byte[START_BYTES]);
    out.write(start.put(MAGIC).putShort((short) text.length()).array());
    out.write(text.getBytes(US_ASCII));
    return out;
  }

  /** Reads the header, which the numbers follow. */
  private static Matcher shape(Path file, InputStream in, Pattern expected) throws IOException {
    int length = Short.toUnsignedInt(next(file, in, START_BYTES).getShort(MAGIC.length));
    String text = new String(next(file, in, length).array(), US_ASCII);
    Matcher shape = expected.matcher(text);
    if (!shape.find()) {
      throw new IOException(file + " has an unexpected type or shape: " + text.strip());
    }
    return shape;
  }

  private static ByteBuffer next(Path file, InputStream in, int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException(file + " ends too early");
    }
    return littleEndian(bytes);
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
