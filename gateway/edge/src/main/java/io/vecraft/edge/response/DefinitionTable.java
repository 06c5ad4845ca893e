package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.byName;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.object;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.vecraft.edge.body.DefinitionField;
import io.vecraft.edge.body.Field;
import io.vecraft.edge.body.QuotaSettings;
import io.vecraft.edge.body.RerankFields;
import io.vecraft.edge.body.SearchSettings;
import io.vecraft.edge.body.Table;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Synonyms;
import io.vecraft.proto.journal.TextField;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The definition of a collection in a response: a row for each field of the body that creates it.
 */
final class DefinitionTable {
  static final Format<Number> DIMENSION = COUNT.about("0 if records have no default vector");

  /** A number, a text or a flag. */
  private static final Format<Object> SCALAR = Format.of(Map.of(), DefinitionTable::scalar);

  static final ResponseTable<CollectionDefinition> TABLE = table();

  private DefinitionTable() {}

  private static ResponseTable<CollectionDefinition> table() {
    var table = new ResponseTable<CollectionDefinition>();
    var groups = new HashMap<>(Map.of("", table));
    // The embedding is long, so it comes last.
    Comparator<DefinitionField> order = Comparator.comparing(DefinitionField::isJson);
    for (DefinitionField field : DefinitionField.all().stream().sorted(order).toList()) {
      add(groups.computeIfAbsent(field.group(), name -> group(table, name)), field);
    }
    return table.ifAny(
        Manhattan.FIELD,
        TEXT.about("A metric that earlier clients do not know: l1"),
        definition -> Manhattan.isChosen(definition) ? Manhattan.NAME : "");
  }

  private static ResponseTable<CollectionDefinition> group(
      ResponseTable<CollectionDefinition> table, String name) {
    var group = new ResponseTable<CollectionDefinition>();
    table.field(name, object(group), definition -> definition);
    return group;
  }

  private static void add(ResponseTable<CollectionDefinition> table, DefinitionField field) {
    Format<Object> format = format(field).describedAs(schema(field));
    if (field.isAlwaysDescribed()) {
      table.field(field.name(), format, definition -> field.described(definition).orElseThrow());
    } else {
      table.optional(field.name(), format, field::described);
    }
  }

  private static Format<Object> format(DefinitionField field) {
    return switch (field.name()) {
      case "text_fields" ->
          entries(settings(SearchSettings.TEXT_FIELD).from(DefinitionTable::textField));
      case "synonyms" -> synonyms();
      case "reranker" -> settings(RerankFields.SETTINGS);
      case TenantQuotas.FIELD -> entries(settings(QuotaSettings.QUOTA));
      case "vectors" -> entries(settings(SearchSettings.VECTOR));
      case "ttl" -> settings(SearchSettings.EXPIRY);
      case String _ when field.isJson() -> JSON.from(Object::toString);
      default -> field.storedIn().isMapField() ? entries(SCALAR) : SCALAR;
    };
  }

  /** That of the request without its bounds: what is stored may be older than the limits. */
  private static Map<String, Object> schema(DefinitionField field) {
    var schema = new LinkedHashMap<>(field.row().schema());
    schema.keySet().removeAll(List.of("default", "maximum"));
    schema.putAll(
        switch (field.path()) {
          case "dimension" -> DIMENSION.schema();
          case "index.m", "index.ef_construction" -> COUNT.schema();
          case "index.layout" -> choice("compact", "fast").schema();
          case "audit" -> TEXT.about("reads or results; absent at the level access").schema();
          case "metric" ->
              choice("cosine", "dot", "l2").about("l2 where actual_metric is present").schema();
          default -> Map.of();
        });
    return field.isJson() ? JSON.schema() : schema;
  }

  /** A description omits defaults, so that a copy that is made from it has the same spellings. */
  private static Object textField(Object stored) {
    TextField.Builder field = ((TextField) stored).toBuilder();
    return (field.getSpellings() ? field.clearSpellings() : field.setSpellings(false)).build();
  }

  /** Lists of lists in JSON; a message has a name for each level. */
  private static Format<Object> synonyms() {
    Format<List<List<String>>> lists = Formats.list(Formats.TEXTS);
    return new Format<List<List<String>>>(
            lists.schema(),
            lists.json(),
            rules -> Map.of("rules", rules.stream().map(words -> Map.of("words", words)).toList()))
        .from(stored ->
            ((Synonyms) stored)
                .getRulesList().stream().map(rule -> List.copyOf(rule.getWordsList())).toList());
  }

  /** A map field of a stored message. */
  private static Format<Object> entries(Format<Object> value) {
    return byName(value)
        .from(entries ->
            ((List<?>) entries)
                .stream()
                    .map(entry -> (MapEntry<?, ?>) entry)
                    .collect(Collectors.toMap(e -> (String) e.getKey(), e -> e.getValue())));
  }

  /** A stored message: those rows of its request table for which it has a value. */
  private static Format<Object> settings(Table<?> request) {
    var table = new ResponseTable<Message>();
    for (Field<?> row : request.fields()) {
      table.optional(row.name(), SCALAR, stored -> setting(stored, row.name()));
    }
    return object(table).from(Message.class::cast);
  }

  private static Optional<Object> setting(Message stored, String name) {
    FieldDescriptor field = stored.getDescriptorForType().findFieldByName(name);
    return stored.hasField(field) ? Optional.of(stored.getField(field)) : Optional.empty();
  }

  private static void scalar(JsonOut out, Object value) {
    switch (value) {
      case String text -> out.text(text);
      case Boolean flag -> out.bool(flag);
      case Float number when number != Math.rint(number) -> out.number(number.floatValue());
      case Number number -> out.number(number.longValue());
      default -> throw new IllegalStateException(value.getClass() + " has no form in JSON");
    }
  }
}
