package io.vecraft.qdrant.rest;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.vecraft.edge.json.JsonIn;
import java.util.HashSet;

/** Reads the value of a field as its descriptor defines it. */
final class FieldValues {
  private FieldValues() {}

  static void read(Body in, Message.Builder builder, FieldDescriptor field) {
    if (field.isMapField()) {
      map(in, builder, field);
    } else if (!field.isRepeated()) {
      builder.setField(field, value(in, builder, field));
    } else if (in.json().isObject() && field.getName().equals("prefetch")) {
      builder.addRepeatedField(field, value(in, builder, field));
    } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      in.items(() -> value(in, builder, field)).forEach(v -> builder.addRepeatedField(field, v));
    } else {
      in.each(() -> builder.addRepeatedField(field, value(in, builder, field)));
    }
  }

  private static void map(Body in, Message.Builder builder, FieldDescriptor field) {
    FieldDescriptor value = field.getMessageType().findFieldByName("value");
    if (value.getMessageType().equals(Value.getDescriptor())) {
      ValueForms.payload(in).forEach((key, read) -> put(builder, field, key, read));
    } else {
      restOfMap(in, builder, field, in.firstKey());
    }
  }

  /**
   * Reads a map of messages that the caller has entered.
   *
   * @param any whether it has a first key
   */
  static void restOfMap(Body in, Message.Builder builder, FieldDescriptor field, boolean any) {
    Message.Builder entry = builder.newBuilderForField(field);
    FieldDescriptor value = field.getMessageType().findFieldByName("value");
    var keys = new HashSet<String>();
    for (boolean more = any; more; more = in.nextKey()) {
      String key = in.name();
      if (!keys.add(key)) {
        throw in.invalid("duplicate name");
      }
      put(builder, field, key, value(in, entry, value));
    }
  }

  private static void put(
      Message.Builder builder, FieldDescriptor field, String key, Object value) {
    Message.Builder entry = builder.newBuilderForField(field);
    entry.setField(field.getMessageType().findFieldByName("key"), key);
    entry.setField(field.getMessageType().findFieldByName("value"), value);
    builder.addRepeatedField(field, entry.build());
  }

  private static Object value(Body in, Message.Builder parent, FieldDescriptor field) {
    JsonIn json = in.json();
    return switch (field.getType()) {
      case BOOL -> json.bool();
      case STRING -> json.text();
      case FLOAT -> json.number();
      case DOUBLE -> json.anyNumber().doubleValue();
      case UINT32 -> (int) json.integer(0, Body.UINT32_MAX);
      case UINT64 -> in.unsigned();
      case INT64 -> json.integer(Long.MIN_VALUE, Long.MAX_VALUE);
      case ENUM -> choice(in, field.getEnumType());
      case MESSAGE -> in.message(parent.newBuilderForField(field).getDefaultInstanceForType());
      default -> throw new IllegalStateException("no reader for " + field.getFullName());
    };
  }

  static EnumValueDescriptor choice(Body in, EnumDescriptor type) {
    String name = in.json().text();
    return JsonNames.choice(type, name)
        .orElseThrow(() -> in.invalid(JsonNames.noChoice(type, name)));
  }
}
