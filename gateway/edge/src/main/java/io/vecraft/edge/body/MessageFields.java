package io.vecraft.edge.body;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vecraft.edge.call.Checks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads a gRPC message by a {@link Table}: each row takes the message's field of the same name,
 * with the check and the setter that a JSON body gets. Safe for concurrent use.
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
    this.table = table;
    this.byHand = Set.of(byHand);
    pair(table, message, List.of(), "");
  }

  private void pair(Table<P> of, Descriptor message, List<FieldDescriptor> parents, String under) {
    for (Field<P> row : of.fields()) {
      if (byHand.contains(row.name()) || row.binding() instanceof Field.Fixed) {
        continue;
      }
      FieldDescriptor field = message.findFieldByName(row.name());
      String path = Checks.under(under, row.name());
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
    return field.isMapField()
        ? kind.equals(Map.class)
        : field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
            && kind.isInstance(field.getDefaultValue());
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
      if (row.field().isMapField()) {
        Map<Object, Object> entries = entries(message, row.field());
        if (!entries.isEmpty()) {
          row.value().set(entries, checks, row.path(), params);
        }
      } else if (message.hasField(row.field())) {
        row.value().set(message.getField(row.field()), checks, row.path(), params);
      }
    }
    return params;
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
