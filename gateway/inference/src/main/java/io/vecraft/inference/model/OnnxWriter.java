package io.vecraft.inference.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;

/**
 * Writes an ONNX file part by part. Protobuf merges repeated occurrences of the graph, so no more
 * than one tensor is in memory. The numbers are those of onnx.proto. For one thread.
 */
final class OnnxWriter {
  static final int FLOAT = 1;
  static final int INT8 = 3;
  static final int INT64 = 7;

  /** Begins the name of an operator that only ONNX Runtime has. */
  static final String RUNTIME = "com.microsoft:";

  private final OutputStream out;
  private int names;

  OnnxWriter(OutputStream out) throws IOException {
    this.out = out;
    message(1, 9, 8, message(2, 17), 8, message(1, "com.microsoft", 2, 1)).writeTo(out);
    addToGraph(2, "bert");
  }

  /** A size below zero is open. */
  void input(String name, int... shape) throws IOException {
    addToGraph(11, described(name, shape));
  }

  void output(String name, String value, int... shape) throws IOException {
    addToGraph(1, message(1, value, 2, name, 4, "Identity"));
    addToGraph(12, described(name, shape));
  }

  private static ByteString described(String name, int[] shape) throws IOException {
    ByteString sizes = ByteString.EMPTY;
    for (int size : shape) {
      sizes = sizes.concat(message(1, size < 0 ? message(2, "tokens") : message(1, size)));
    }
    return message(1, name, 2, message(1, message(1, FLOAT, 2, sizes)));
  }

  String constant(float[] values, int... shape) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(values);
    return constant(FLOAT, bytes.array(), shape);
  }

  /** Returns its name. */
  String constant(int type, byte[] values, int... shape) throws IOException {
    String name = "c" + names++;
    ByteString tensor = message(2, type, 8, name, 9, UnsafeByteOperations.unsafeWrap(values));
    for (int size : shape) {
      tensor = tensor.concat(message(1, size));
    }
    addToGraph(5, tensor);
    return name;
  }

  String node(String operator, String... inputs) throws IOException {
    return node(operator, Map.of(), inputs);
  }

  /**
   * Returns the name of its result. An attribute is a float, an integer, or a list of one integer.
   */
  String node(String operator, Map<String, ?> attributes, String... inputs) throws IOException {
    String name = "n" + names++;
    int colon = operator.indexOf(':');
    ByteString node =
        message(
            2,
            name,
            4,
            operator.substring(colon + 1),
            7,
            operator.substring(0, Math.max(0, colon)));
    for (String input : inputs) {
      node = node.concat(message(1, input));
    }
    for (Map.Entry<String, ?> attribute : attributes.entrySet()) {
      ByteString value =
          switch (attribute.getValue()) {
            case Float number -> message(20, 1, 2, number);
            case List<?> one -> message(20, 7, 8, one.getFirst());
            case Object whole -> message(20, 2, 3, whole);
          };
      node = node.concat(message(5, message(1, attribute.getKey()).concat(value)));
    }
    addToGraph(1, node);
    return name;
  }

  private void addToGraph(int field, Object value) throws IOException {
    message(7, message(field, value)).writeTo(out);
  }

  /**
   * @param fields the number of each, then its value
   */
  private static ByteString message(Object... fields) throws IOException {
    ByteString all = ByteString.EMPTY;
    for (int i = 0; i < fields.length; i += 2) {
      int number = (int) fields[i];
      byte[] head = new byte[16];
      CodedOutputStream coded = CodedOutputStream.newInstance(head);
      ByteString body = ByteString.EMPTY;
      switch (fields[i + 1]) {
        case Integer whole -> coded.writeInt64(number, whole);
        case Float real -> coded.writeFloat(number, real);
        case Object other -> {
          body = other instanceof String text ? ByteString.copyFromUtf8(text) : (ByteString) other;
          coded.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
          coded.writeUInt32NoTag(body.size());
        }
      }
      all = all.concat(ByteString.copyFrom(head, 0, coded.getTotalBytesWritten())).concat(body);
    }
    return all;
  }
}
