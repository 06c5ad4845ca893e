package io.vecraft.edge.body;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.api.TextList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a gRPC message by a {@link Table}: each row takes the message's field of the same name,
 * with the check and the setter that a JSON body gets. A time may add {@code _ms} to the name, and
 * a list may stand in a message of its own. Safe for concurrent use.
 */
public final class MessageFields<P> {
  private final Table<P> table;
  private final Set<String> byHand;
  private final List<Row<P>> rows = new ArrayList<>();

  /**
   * A row of the table and its field.
   *
   * @param parents the fields that lead to the message that has it
   */
  private record Row<P>(
      List<FieldDescriptor> parents, FieldDescriptor field, String path, Field.Value<P, ?> value) {}

  /**
   * Pairs the rows with the fields. Those of a nested table are looked for in the message itself if
   * it has no field for the table.
   *
   * @param byHand names of the rows that the caller converts
   * @throws IllegalArgumentException when another row has no field of its name and type
   */
  public MessageFields(Table<P> table, Descriptor message, String... byHand) {
    this(table, message, Set.of(byHand), "");
  }

  private MessageFields(Table<P> table, Descriptor message, Set<String> byHand, String path) {
    this.table = table;
    this.byHand = byHand;
    pair(table, message, List.of(), path);
  }

  /**
   * Reads a message that has a field for each row; returns {@code params}.
   *
   * @param path of the message in its request; empty for the request
   */
  static <P> P read(Table<P> table, Message message, Checks checks, String path, P params) {
    return new MessageFields<>(table, message.getDescriptorForType(), Set.of(), path)
        .read(message, checks, params);
  }

  /** Reads the messages of a repeated field, each into new parameters. */
  static <P> List<P> readAll(
      Table<P> table, List<?> messages, Checks checks, String path, Supplier<P> params) {
    var all = new ArrayList<P>();
    for (Object message : messages) {
      all.add(read(table, (Message) message, checks, path + "[" + all.size() + "]", params.get()));
    }
    return all;
  }

  private void pair(Table<P> of, Descriptor message, List<FieldDescriptor> parents, String under) {
    for (Field<P> row : of.fields()) {
      if (byHand.contains(row.name()) || row.binding() instanceof Field.Fixed) {
        continue;
      }
      FieldDescriptor time = message.findFieldByName(row.name() + "_ms");
      FieldDescriptor field = time == null ? message.findFieldByName(row.name()) : time;
      String path = Checks.under(under, time == null ? row.name() : time.getName());
      if (row.binding() instanceof Field.Nested<P> nested) {
        if (field == null) {
          pair(nested.table(), message, parents, under);
        } else {
          var deeper = new ArrayList<>(parents);
          deeper.add(field);
          pair(nested.table(), field.getMessageType(), deeper, path);
        }
      } else if (field != null
          && row.binding() instanceof Field.Value<P, ?> value
          && fits(field, value.type())) {
        rows.add(new Row<>(parents, field, path, value));
      } else {
        throw new IllegalArgumentException(
            "%s needs a field %s of the type that it has in the table %s"
                .formatted(message.getFullName(), row.name(), of.name()));
      }
    }
  }

  private static boolean fits(FieldDescriptor field, Type<?> type) {
    if (type.plain().isEmpty()) {
      return false;
    }
    Class<?> kind = type.plain().get().kind();
    if (field.isRepeated()) {
      return kind.equals(field.isMapField() ? Map.class : List.class);
    }
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        ? kind.equals(isList(field.getMessageType()) ? List.class : Message.class)
        : kind.isInstance(field.getDefaultValue());
  }

  /** Such a message distinguishes an empty list from none. */
  private static boolean isList(Descriptor message) {
    return message.equals(TextList.getDescriptor());
  }

  /**
   * Sets the defaults and then what the message has; returns {@code params}. A field that is not
   * {@code optional} is absent when it is 0 or empty. Fields that are converted by hand follow.
   */
  public P read(Message request, Checks checks, P params) {
    table.setDefaults(params);
    for (Row<P> row : rows) {
      Message message = request;
      for (FieldDescriptor parent : row.parents()) {
        message = (Message) message.getField(parent);
      }
      valueOf(message, row.field())
          .ifPresent(value -> row.value().set(value, checks, row.path(), params));
    }
    return params;
  }

  private static Optional<Object> valueOf(Message message, FieldDescriptor field) {
    if (field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : !message.hasField(field)) {
      return Optional.empty();
    }
    Object value = field.isMapField() ? entries(message, field) : message.getField(field);
    return Optional.of(value instanceof TextList list ? list.getValuesList() : value);
  }

  private static Map<Object, Object> entries(Message message, FieldDescriptor field) {
    var entries = new LinkedHashMap<Object, Object>();
    for (Object element : (List<?>) message.getField(field)) {
      var entry = (MapEntry<?, ?>) element;
      entries.put(entry.getKey(), entry.getValue());
    }
    return entries;
  }
}
