package io.vecraft.edge.grpc;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Translates a JSON object into the serialised form of its {@code Struct}, because to build and
 * serialise the maps and values of one costs nearly twice as much.
 */
final class StructBytes {
  private static final JsonFactory JSON = new JsonFactory();
  private static final int ENTRY_KEY = 1;
  private static final int ENTRY_VALUE = 2;
  private static final int WIRETYPE_BITS = 3;

  private final JsonParser parser;
  private byte[] bytes;
  private int size;

  private StructBytes(JsonParser parser, int sizeHint) {
    this.parser = parser;
    this.bytes = new byte[sizeHint];
  }

  /** Empty bytes are an empty object. */
  static ByteString of(byte[] json) {
    if (json.length == 0) {
      return ByteString.EMPTY;
    }
    try (JsonParser parser = JSON.createParser(json)) {
      var out = new StructBytes(parser, 2 * json.length);
      parser.nextToken();
      out.fields();
      return UnsafeByteOperations.unsafeWrap(out.bytes, 0, out.size);
    } catch (IOException e) {
      throw new UncheckedIOException("stored metadata is not JSON", e);
    }
  }

  private void fields() throws IOException {
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      int entry = begin(Struct.FIELDS_FIELD_NUMBER);
      text(ENTRY_KEY);
      parser.nextToken();
      value(ENTRY_VALUE);
      end(entry);
    }
  }

  private void value(int field) throws IOException {
    int value = begin(field);
    switch (parser.currentToken()) {
      case START_OBJECT -> {
        int struct = begin(Value.STRUCT_VALUE_FIELD_NUMBER);
        fields();
        end(struct);
      }
      case START_ARRAY -> {
        int list = begin(Value.LIST_VALUE_FIELD_NUMBER);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          value(ListValue.VALUES_FIELD_NUMBER);
        }
        end(list);
      }
      case VALUE_STRING -> text(Value.STRING_VALUE_FIELD_NUMBER);
      case VALUE_TRUE -> small(Value.BOOL_VALUE_FIELD_NUMBER, WIRETYPE_VARINT, 1);
      case VALUE_FALSE -> small(Value.BOOL_VALUE_FIELD_NUMBER, WIRETYPE_VARINT, 0);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getDoubleValue());
      default -> small(Value.NULL_VALUE_FIELD_NUMBER, WIRETYPE_VARINT, 0);
    }
    end(value);
  }

  private void text(int field) throws IOException {
    byte[] text = parser.getText().getBytes(StandardCharsets.UTF_8);
    int from = begin(field);
    room(text.length);
    System.arraycopy(text, 0, bytes, size, text.length);
    size += text.length;
    end(from);
  }

  private void number(double number) {
    room(1 + Long.BYTES);
    bytes[size++] = (byte) (Value.NUMBER_VALUE_FIELD_NUMBER << WIRETYPE_BITS | WIRETYPE_FIXED64);
    long bits = Double.doubleToRawLongBits(number);
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      bytes[size++] = (byte) (bits >>> shift);
    }
  }

  /** A tag and one byte; every tag of a struct fits into one byte too. */
  private void small(int field, int wiretype, int value) {
    room(2);
    bytes[size++] = (byte) (field << WIRETYPE_BITS | wiretype);
    bytes[size++] = (byte) value;
  }

  /** Begins a field with one byte for its length, and returns where its content begins. */
  private int begin(int field) {
    small(field, WIRETYPE_LENGTH_DELIMITED, 0);
    return size;
  }

  /** Writes the length of that content, and moves the content if the length needs more room. */
  private void end(int from) throws IOException {
    int length = size - from;
    if (length <= Byte.MAX_VALUE) {
      bytes[from - 1] = (byte) length;
      return;
    }
    int more = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
    room(more);
    System.arraycopy(bytes, from, bytes, from + more, length);
    size += more;
    CodedOutputStream.newInstance(bytes, from - 1, more + 1).writeUInt32NoTag(length);
  }

  private void room(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more));
    }
  }
}
