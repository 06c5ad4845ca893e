package io.vecraft.edge.rest;

import com.google.protobuf.Message;
import io.vecraft.edge.body.DefinitionField;
import io.vecraft.edge.body.SearchSettings;
import io.vecraft.edge.body.Table;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.proto.journal.CollectionDefinition;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes the definition of a collection as the fields of the body that creates it. */
final class DefinitionWriter {
  /** The embedding is long, so it comes last. */
  private static final List<DefinitionField> FIELDS =
      DefinitionField.all().stream().sorted(Comparator.comparing(DefinitionField::isJson)).toList();

  private DefinitionWriter() {}

  /** Writes into the object that is open. */
  static void write(JsonOut out, CollectionDefinition definition) {
    String group = "";
    for (DefinitionField field : FIELDS) {
      Optional<Object> value = field.described(definition);
      if (value.isEmpty()) {
        continue;
      }
      enter(out, group, field.group());
      group = field.group();
      switch (field.name()) {
        case "schema" -> texts(out, field, definition.getSchemaMap());
        case "indexes" -> texts(out, field, definition.getIndexesMap());
        case "annotations" -> texts(out, field, definition.getAnnotationsMap());
        case "text_fields" ->
            byName(out, field, SearchSettings.TEXT_FIELD, definition.getTextFieldsMap());
        case "vectors" -> byName(out, field, SearchSettings.VECTOR, definition.getVectorsMap());
        case "ttl" -> settings(out, field.name(), SearchSettings.EXPIRY, definition.getTtl());
        case String name when field.isJson() ->
            out.raw(name, value.get().toString().getBytes(StandardCharsets.UTF_8));
        default -> value(out, field.name(), value.get());
      }
    }
    enter(out, group, "");
    if (Manhattan.isChosen(definition)) {
      out.text(Manhattan.FIELD, Manhattan.NAME);
    }
  }

  private static void texts(JsonOut out, DefinitionField field, Map<String, String> entries) {
    out.object(field.name());
    new TreeMap<>(entries).forEach(out::text);
    out.endObject();
  }

  private static void enter(JsonOut out, String open, String group) {
    if (open.equals(group)) {
      return;
    }
    if (!open.isEmpty()) {
      out.endObject();
    }
    if (!group.isEmpty()) {
      out.object(group);
    }
  }

  private static void byName(
      JsonOut out, DefinitionField field, Table<?> table, Map<String, ? extends Message> entries) {
    out.object(field.name());
    new TreeMap<>(entries).forEach((name, stored) -> settings(out, name, table, stored));
    out.endObject();
  }

  private static void settings(JsonOut out, String name, Table<?> table, Message stored) {
    out.object(name);
    SearchSettings.described(table, stored).forEach((setting, value) -> value(out, setting, value));
    out.endObject();
  }

  private static void value(JsonOut out, String name, Object value) {
    switch (value) {
      case String text -> out.text(name, text);
      case Boolean flag -> out.bool(name, flag);
      case Float number when number == Math.rint(number) -> out.number(name, number.longValue());
      case Float number -> out.number(name, number.floatValue());
      case Number number -> out.number(name, number.longValue());
      default -> throw new IllegalStateException(name + " has no form in JSON");
    }
  }
}
