package io.vecraft.edge.body;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.limits.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates the OpenAPI document: openapi-source.json, with the schemas of requests from their
 * tables. The source has two additions to OpenAPI. A text such as {@code "--max-k"} stands for the
 * default of that limit. An answer with {@code x-fields-of} also gets those fields of that request
 * which it does not list itself.
 */
public final class ApiDocument {
  /** The tables of whole bodies; those of nested objects are found through them. */
  static final List<Table<?>> BODIES =
      List.of(
          SearchBody.TABLE,
          SearchManyBody.Parts.TABLE,
          TreeBody.Parts.TABLE,
          AnalyzeBody.Parts.TABLE,
          RecordBody.Parts.SINGLE,
          RecordBody.Parts.BATCH,
          RecordBody.Parts.PATCH,
          RecordBody.Parts.PATCH_ONE,
          DeleteBody.Parts.TABLE,
          BatchBody.Parts.TABLE,
          TransactionBody.Parts.TABLE,
          QueryBody.Parts.GET,
          QueryBody.Parts.SCROLL,
          QueryBody.Parts.COUNT,
          QueryBody.Parts.HISTORY,
          CollectionBody.TABLE,
          CollectionBody.CHANGES,
          SwapBody.Parts.TABLE,
          AccessCheckBody.Parts.TABLE,
          AliasBody.Parts.TABLE,
          AliasBody.Parts.ACTION,
          ShardBody.Parts.TABLE,
          KeyBody.Parts.TABLE,
          KeyBody.Parts.CHANGE,
          KeyBody.Parts.ROTATE,
          IdentityBody.Parts.LOGIN,
          IdentityBody.Parts.TOKEN,
          IdentityBody.Parts.CODE,
          IdentityBody.Parts.ROLE,
          IdentityBody.Parts.IDENTITY,
          IdentityBody.Parts.PASSWORD_CHANGE,
          IdentityBody.Parts.DOCUMENT,
          SnapshotBody.Parts.TABLE,
          JournalBody.Parts.TABLE,
          JournalBody.Parts.OPERATION,
          PartitionBody.Parts.TABLE,
          DrainBody.Parts.TABLE);

  private static final String SOURCE = "/io/vecraft/edge/openapi-source.json";
  private static final String SCHEMAS = "#/components/schemas/";
  private static final String FIELDS_OF = "x-fields-of";
  private static final int LINE_CHARS = 130;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode root = source();
  private final ObjectNode schemas = root.withObject("/components/schemas");
  private final Map<String, Object> generated = new HashMap<>();
  private final List<Table<?>> tables = new ArrayList<>();

  public ApiDocument() {
    root.withObject("/info").put("x-generated-from", "openapi-source.json and the field tables");
    BODIES.forEach(this::reference);
    for (JsonNode schema : schemas) {
      if (schema.has(FIELDS_OF)) {
        var answer = (ObjectNode) schema;
        addFields(answer, schemas.required(answer.remove(FIELDS_OF).asText()));
      }
    }
  }

  /** The document, with flags in place of limits. */
  JsonNode root() {
    return root;
  }

  /** All tables, each before those of its nested objects. */
  List<Table<?>> tables() {
    return tables;
  }

  /** The names of the schemas that are generated from tables. */
  public List<String> requests() {
    return tables.stream().map(Table::name).toList();
  }

  JsonNode schema(String name) {
    return schemas.required(name);
  }

  /** The name of the schema that a node refers to; empty if it is no reference. */
  static String target(JsonNode node) {
    String reference = node.path("$ref").asText();
    return reference.substring(reference.lastIndexOf('/') + 1);
  }

  /** A number of the document, or the default of the limit whose flag stands for it. */
  static long bound(JsonNode node) {
    if (!node.isTextual()) {
      return node.asLong();
    }
    for (Limit limit : Limit.values()) {
      if (node.asText().equals("--" + limit.flag())) {
        return limit.byDefault();
      }
    }
    throw new IllegalArgumentException(node + " is not the flag of a limit");
  }

  /** The document as it is served. */
  public String text() {
    return printed(root, "", 0) + "\n";
  }

  private static ObjectNode source() {
    try (InputStream in = ApiDocument.class.getResourceAsStream(SOURCE)) {
      return (ObjectNode) JSON.readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds the schema of a table or a named type, once. */
  private String reference(Object target) {
    String name =
        switch (target) {
          case Table<?> table -> table.name();
          case Schemas.Named named -> named.name();
          default -> (String) target;
        };
    if (!(target instanceof String) && !target.equals(generated.get(name))) {
      if (schemas.has(name)) {
        throw new IllegalStateException("the schema " + name + " is defined twice");
      }
      generated.put(name, target);
      ObjectNode schema = schemas.putObject(name);
      if (target instanceof Table<?> table) {
        tables.add(table);
        schema.setAll(object(table));
      } else {
        schema.setAll((ObjectNode) node(((Schemas.Named) target).schema()));
      }
    }
    return SCHEMAS + name;
  }

  private ObjectNode object(Table<?> table) {
    ObjectNode schema = JSON.createObjectNode().put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    table.fields().forEach(field -> properties.set(field.name(), property(field)));
    if (!table.required().isEmpty()) {
      schema.set("required", node(table.required()));
    }
    schema.put("additionalProperties", false);
    return schema.setAll((ObjectNode) node(table.keywords()));
  }

  private JsonNode property(Field<?> field) {
    return switch (field.binding()) {
      case Field.Value<?, ?> value -> described(value.type().schema(), field);
      case Field.Nested<?> nested -> described(Schemas.ref(nested.table()), field);
      case Field.Custom<?> custom -> described(custom.schema(), field);
      case Field.Fixed<?> _ -> node(false);
    };
  }

  private JsonNode described(Map<String, Object> schema, Field<?> field) {
    return node(Schemas.with(schema, "description", field.description()));
  }

  private JsonNode node(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        ObjectNode object = JSON.createObjectNode();
        map.forEach((k, v) -> object.set((String) k, node(k.equals("$ref") ? reference(v) : v)));
        yield object;
      }
      case List<?> list -> JSON.createArrayNode().addAll(list.stream().map(this::node).toList());
      case Limit limit -> node("--" + limit.flag());
      case Schemas.Json json -> parsed(json.text());
      default -> JSON.valueToTree(value);
    };
  }

  private static JsonNode parsed(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(json, e);
    }
  }

  /** Without bounds: what is stored may be older than a field, or than the limits in force. */
  private void addFields(ObjectNode answer, JsonNode request) {
    ObjectNode properties = answer.withObjectProperty("properties");
    for (Map.Entry<String, JsonNode> field : request.required("properties").properties()) {
      String target = target(field.getValue());
      if (generated.get(target) instanceof Table) {
        ObjectNode nested = properties.withObjectProperty(field.getKey());
        addFields(nested.put("type", "object"), schema(target));
      } else if (!properties.has(field.getKey())) {
        ObjectNode copy = field.getValue().deepCopy();
        properties.set(field.getKey(), copy.remove(List.of("default", "minimum", "maximum")));
      }
    }
  }

  /** On one line where that fits behind the {@code used} characters. */
  private static String printed(JsonNode node, String indent, int used) {
    String line = line(node);
    if (!node.isContainerNode() || used + line.length() < LINE_CHARS) {
      return line;
    }
    String deeper = indent + "  ";
    var parts = new ArrayList<String>();
    if (node instanceof ArrayNode) {
      node.forEach(element -> parts.add(deeper + printed(element, deeper, deeper.length())));
    }
    for (Map.Entry<String, JsonNode> member : node.properties()) {
      String start = deeper + key(member);
      parts.add(start + printed(member.getValue(), deeper, start.length()));
    }
    return enclosed(node, "\n" + String.join(",\n", parts) + "\n" + indent);
  }

  private static String line(JsonNode node) {
    if (!node.isContainerNode()) {
      return node.asText().matches("--[a-z-]+") ? Long.toString(bound(node)) : node.toString();
    }
    var parts = new ArrayList<String>();
    if (node instanceof ArrayNode) {
      node.forEach(element -> parts.add(line(element)));
    }
    node.properties().forEach(member -> parts.add(key(member) + line(member.getValue())));
    return enclosed(node, String.join(", ", parts));
  }

  private static String key(Map.Entry<String, JsonNode> member) {
    return JSON.getNodeFactory().textNode(member.getKey()) + ": ";
  }

  private static String enclosed(JsonNode node, String content) {
    return node.isArray() ? "[" + content + "]" : "{" + content + "}";
  }
}
