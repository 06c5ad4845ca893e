package io.vecraft.edge.rest;

import io.vecraft.edge.body.DefinitionField;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.proto.journal.CollectionDefinition;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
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
      if (field.name().equals("schema")) {
        out.object("schema");
        new TreeMap<>(definition.getSchemaMap()).forEach(out::text);
        out.endObject();
      } else {
        value(out, field, value.get());
      }
    }
    enter(out, group, "");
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

  private static void value(JsonOut out, DefinitionField field, Object value) {
    String name = field.name();
    switch (value) {
      case String json when field.isJson() -> out.raw(name, json.getBytes(StandardCharsets.UTF_8));
      case String text -> out.text(name, text);
      case Boolean flag -> out.bool(name, flag);
      case Float number -> out.number(name, number.floatValue());
      case Number number -> out.number(name, number.longValue());
      default -> throw new IllegalStateException(field.path() + " has no form in JSON");
    }
  }
}
