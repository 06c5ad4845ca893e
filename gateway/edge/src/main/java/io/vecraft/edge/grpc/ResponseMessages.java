package io.vecraft.edge.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.edge.body.DefinitionField;
import io.vecraft.edge.json.Structs;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.response.ResponseTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fills gRPC messages from the tables of responses. Each field of a message takes the row of its
 * name; a time may add {@code _ms} to the name, and a JSON object {@code _json}. Stateless.
 */
final class ResponseMessages {
  private static final String JSON_SUFFIX = "_json";
  private static final String TIME_SUFFIX = "_ms";

  /** Whether metadata goes into {@code metadata_json} instead of {@code metadata}. */
  private final boolean metadataAsJson;

  private ResponseMessages(boolean metadataAsJson) {
    this.metadataAsJson = metadataAsJson;
  }

  /**
   * Sets all fields of a message; returns it.
   *
   * @throws IllegalStateException when the table has no row for one of them
   */
  static <T, B extends Message.Builder> B fill(B message, ResponseTable<T> table, T source) {
    return fill(message, table, source, /* metadataAsJson= */ false);
  }

  static <T, B extends Message.Builder> B fill(
      B message, ResponseTable<T> table, T source, boolean metadataAsJson) {
    new ResponseMessages(metadataAsJson).setAll(message, table.plain(source));
    return message;
  }

  private Message.Builder setAll(Message.Builder message, Map<?, ?> values) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      switch (valueOf(field, values)) {
        case Optional<?> _ -> {}
        case byte[] _ when field.getName().endsWith(JSON_SUFFIX) != metadataAsJson -> {}
        case List<?> items ->
            items.forEach(item -> message.addRepeatedField(field, typed(item, message, field)));
        case Map<?, ?> entries when field.isMapField() ->
            entries.forEach((key, value) -> {
              Message.Builder entry = message.newBuilderForField(field);
              message.addRepeatedField(
                  field, setAll(entry, Map.of("key", key, "value", value)).build());
            });
        case Object value -> message.setField(field, typed(value, message, field));
      }
    }
    return message;
  }

  private static Object valueOf(FieldDescriptor field, Map<?, ?> values) {
    String name = field.getName();
    if (!values.containsKey(name) && (name.endsWith(JSON_SUFFIX) || name.endsWith(TIME_SUFFIX))) {
      name = name.substring(0, name.lastIndexOf('_'));
    }
    Object value = values.get(name);
    // Some messages have the fields of their receipt themselves.
    if (value == null && values.get("receipt") instanceof Map<?, ?> receipt) {
      value = receipt.get(name);
    }
    if (value == null) {
      throw new IllegalStateException("the response table has no row for " + field.getFullName());
    }
    return value;
  }

  private Object typed(Object value, Message.Builder message, FieldDescriptor field) {
    boolean struct = field.getJavaType() == JavaType.MESSAGE;
    return switch (value) {
      case Map<?, ?> object -> setAll(message.newBuilderForField(field), object).build();
      case byte[] json -> struct ? Structs.struct(json) : Convert.json(json).toStringUtf8();
      case String json when struct -> Structs.struct(json.getBytes(UTF_8));
      case ReadResponses.Shown(var record, var include) ->
          Convert.stored(record, include, metadataAsJson);
      case ItemResult result -> Convert.result(result);
      case ConsistencyInfo info -> Convert.consistency(info);
      default -> DefinitionField.typed(value, field);
    };
  }
}
