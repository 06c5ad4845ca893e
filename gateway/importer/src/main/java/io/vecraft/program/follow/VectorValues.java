package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.RestClient;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.stream.IntStream;

/** Vectors on their way from a column to a request. A dense one is a binary node of float32. */
final class VectorValues {
  private VectorValues() {}

  /** The SQL that gives a column's value as bytes. */
  static String selecting(Column column) {
    // PostgreSQL would fail the whole query for one number that no real can hold.
    String array = column.isPgvector() || column.is("_float4") ? "real[]" : "float8[]";
    return column.isSparse()
        ? "convert_to(%s::text, 'UTF8')".formatted(column.quoted())
        : "array_send(%s::%s)".formatted(column.quoted(), array);
  }

  /**
   * Reads those bytes.
   *
   * @throws IllegalArgumentException if they are no vector
   */
  static JsonNode read(Column column, byte[] value) {
    if (column.isSparse()) {
      return sparse(new String(value, UTF_8));
    }
    ByteBuffer array = ByteBuffer.wrap(value);
    if (array.getInt() != 1 || array.getInt() != 0) {
      throw new IllegalArgumentException(
          "the array in " + column.quoted() + " is empty, nested, or has a NULL");
    }
    // The type, the length and the lower bound follow; then each element, after its size.
    ByteBuffer floats =
        ByteBuffer.allocate(Float.BYTES * array.getInt(12)).order(ByteOrder.LITTLE_ENDIAN);
    array.position(20);
    while (array.hasRemaining()) {
      floats.putFloat(array.getInt() == Float.BYTES ? array.getFloat() : (float) array.getDouble());
    }
    return RestClient.JSON.getNodeFactory().binaryNode(floats.array());
  }

  /** Reads <code>{1:0.5,7:2}/10</code>, whose indices count from 1. */
  private static JsonNode sparse(String text) {
    ObjectNode vector = RestClient.object();
    ArrayNode indices = vector.putArray("indices");
    ArrayNode values = vector.putArray("values");
    String[] numbers = text.substring(1, text.indexOf('}')).split("[:,]", -1);
    for (int i = 0; i + 1 < numbers.length; i += 2) {
      indices.add(Integer.parseInt(numbers[i]) - 1);
      values.add(Float.parseFloat(numbers[i + 1]));
    }
    return vector;
  }

  /** Compares a row's vector with that in an answer of Vecraft; either may be missing. */
  static boolean same(JsonNode wanted, JsonNode stored) {
    if (wanted instanceof BinaryNode dense) {
      FloatBuffer floats =
          ByteBuffer.wrap(dense.binaryValue()).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
      return floats.limit() == stored.size()
          && IntStream.range(0, stored.size())
              .allMatch(i -> floats.get(i) == stored.path(i).floatValue());
    }
    return wanted.equals(
        (a, b) -> a.equals(b) || (a.isFloat() && a.floatValue() == b.floatValue()) ? 0 : 1, stored);
  }
}
