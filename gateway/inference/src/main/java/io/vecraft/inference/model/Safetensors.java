package io.vecraft.inference.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The weights in a file of the format safetensors: the length of a header, that header in JSON, and
 * the numbers. Only what is read takes memory. Safe for many threads.
 */
final class Safetensors implements AutoCloseable {
  static final String FILE = "model.safetensors";

  private static final int HEADER_BYTES_MAX = 16 << 20;

  private final Path path;

  /** An interrupt would close a channel for all threads. Guarded by itself. */
  private final RandomAccessFile file;

  private final Map<String, Tensor> tensors = new HashMap<>();

  /** A matrix; a vector is one row. */
  record Tensor(String type, int rows, int columns, long start) {}

  Safetensors(Path path) {
    this.path = path;
    try {
      file = new RandomAccessFile(path.toFile(), "r");
    } catch (IOException e) {
      throw unreadable(e);
    }
    try {
      readHeader();
    } catch (IOException e) {
      close();
      throw unreadable(e);
    }
  }

  private void readHeader() throws IOException {
    long length = Long.reverseBytes(file.readLong());
    if (length < 0 || length > HEADER_BYTES_MAX) {
      throw new IOException(
          "it has no header; a clone without Git LFS has only a pointer to the file");
    }
    byte[] header = new byte[(int) length];
    file.readFully(header);
    for (Map.Entry<String, JsonNode> entry : Repository.JSON.readTree(header).properties()) {
      JsonNode shape = entry.getValue().path("shape");
      JsonNode offsets = entry.getValue().path("data_offsets");
      if (Long.BYTES + length + offsets.path(1).asLong() > file.length()) {
        throw new IOException("it ends before " + entry.getKey());
      }
      // Checkpoints with a head, and those that come from TensorFlow, have other names.
      String name =
          entry
              .getKey()
              .replaceFirst("^(bert|roberta|mpnet)[.]", "")
              .replace(".gamma", ".weight")
              .replace(".beta", ".bias");
      tensors.put(
          name,
          new Tensor(
              entry.getValue().path("dtype").asText(),
              shape.size() > 1 ? shape.path(0).asInt() : 1,
              shape.path(shape.size() - 1).asInt(),
              Long.BYTES + length + offsets.path(0).asLong()));
    }
  }

  Tensor tensor(String name) {
    Tensor tensor = tensors.get(name);
    if (tensor == null || !tensor.type.matches("F32|F16|BF16")) {
      throw new ModelException("%s has no %s of the type F32, F16 or BF16".formatted(path, name));
    }
    return tensor;
  }

  /** Some rows of a tensor, one after the other. */
  float[] read(Tensor tensor, int first, int rows) {
    if (first < 0 || first + rows > tensor.rows) {
      throw new ModelException(path + " does not fit its tokenizer and its configuration");
    }
    int size = tensor.type.equals("F32") ? Float.BYTES : Short.BYTES;
    float[] values = new float[rows * tensor.columns];
    ByteBuffer bytes = ByteBuffer.allocate(values.length * size).order(ByteOrder.LITTLE_ENDIAN);
    synchronized (file) {
      try {
        file.seek(tensor.start + (long) first * tensor.columns * size);
        file.readFully(bytes.array());
      } catch (IOException e) {
        throw unreadable(e);
      }
    }
    if (size == Float.BYTES) {
      bytes.asFloatBuffer().get(values);
      return values;
    }
    boolean isHalf = tensor.type.equals("F16");
    for (int i = 0; i < values.length; i++) {
      values[i] =
          isHalf
              ? Float.float16ToFloat(bytes.getShort())
              : Float.intBitsToFloat(bytes.getShort() << Short.SIZE);
    }
    return values;
  }

  private ModelException unreadable(IOException cause) {
    return new ModelException("%s cannot be read as safetensors: %s".formatted(path, cause));
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
