package io.vecraft.qdrant;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.qdrant.client.grpc.JsonWithInt.ListValue;
import io.qdrant.client.grpc.JsonWithInt.NullValue;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.json.JsonValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Payloads, between Qdrant's messages and the JSON of metadata. */
public final class Payloads {
  /** For stored metadata, whose limits were checked when it was written. */
  static final JsonFactory JSON =
      JsonFactory.builder()
          .configure(JsonFactory.Feature.INTERN_FIELD_NAMES, false)
          .configure(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW, false)
          .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** A field that {@code Value} does not have: the digits of an integer that it cannot hold. */
  private static final int DIGITS = 10_000;

  private static final Pattern INTEGER = Pattern.compile("-?[1-9][0-9]*");
  private static final Value NULL = Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build();

  private Payloads() {}

  /** A value that is stored with all its digits, although it is beyond 64 bits. */
  public static Value largeInteger(BigInteger number) {
    var digits =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFromUtf8(number.toString()));
    return Value.newBuilder()
        .setDoubleValue(number.doubleValue())
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(DIGITS, digits.build()).build())
        .build();
  }

  /** The payload as a JSON object. */
  static byte[] json(Map<String, Value> payload, Checks checks, String field) {
    var out = new JsonOut();
    write(payload, out, field);
    return checks.metadata(out.bytes(), field);
  }

  private static void write(Map<String, Value> members, JsonOut out, String field) {
    out.object();
    members.forEach((name, value) -> write(value, out.name(name), field));
    out.endObject();
  }

  private static void write(Value value, JsonOut out, String field) {
    switch (value.getKindCase()) {
      case STRING_VALUE -> out.text(value.getStringValue());
      case INTEGER_VALUE -> out.number(value.getIntegerValue());
      case DOUBLE_VALUE -> writeDouble(value, out, field);
      case BOOL_VALUE -> out.bool(value.getBoolValue());
      case STRUCT_VALUE -> write(value.getStructValue().getFieldsMap(), out, field);
      case LIST_VALUE -> {
        out.array();
        value.getListValue().getValuesList().forEach(element -> write(element, out, field));
        out.endArray();
      }
      case NULL_VALUE, KIND_NOT_SET -> out.nothing();
    }
  }

  private static void writeDouble(Value value, JsonOut out, String field) {
    List<ByteString> digits = value.getUnknownFields().getField(DIGITS).getLengthDelimitedList();
    if (!digits.isEmpty() && INTEGER.matcher(digits.getFirst().toStringUtf8()).matches()) {
      out.raw(digits.getFirst().toByteArray());
    } else if (Double.isFinite(value.getDoubleValue())) {
      out.number(value.getDoubleValue());
    } else {
      throw Checks.invalid(value.getDoubleValue() + " is not a number of JSON", field);
    }
  }

  /** Hands over the members of stored metadata. An integer beyond 64 bits becomes a double. */
  public static void read(byte[] json, BiConsumer<String, Value> member) {
    CurrentRequest.reserveForAnswer(JsonValues.bytesAsMessages(json));
    try (JsonParser in = JSON.createParser(json)) {
      if (in.nextToken() != null) {
        readMembers(in, member);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void readMembers(JsonParser in, BiConsumer<String, Value> member)
      throws IOException {
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      member.accept(name, value(in, in.nextToken()));
    }
  }

  private static Value value(JsonParser in, JsonToken token) throws IOException {
    Value.Builder value = Value.newBuilder();
    switch (token) {
      case VALUE_STRING -> value.setStringValue(in.getText());
      case VALUE_NUMBER_INT -> {
        if (in.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
          value.setDoubleValue(in.getDoubleValue());
        } else {
          value.setIntegerValue(in.getLongValue());
        }
      }
      case VALUE_NUMBER_FLOAT -> value.setDoubleValue(in.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> value.setBoolValue(token == JsonToken.VALUE_TRUE);
      case START_OBJECT -> {
        Struct.Builder members = Struct.newBuilder();
        readMembers(in, members::putFields);
        value.setStructValue(members);
      }
      case START_ARRAY -> {
        ListValue.Builder list = ListValue.newBuilder();
        for (JsonToken next = in.nextToken(); next != JsonToken.END_ARRAY; next = in.nextToken()) {
          list.addValues(value(in, next));
        }
        value.setListValue(list);
      }
      default -> {
        return NULL;
      }
    }
    return value.build();
  }
}
