package io.vecraft.edge.body;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.response.ResponseTable;
import io.vecraft.edge.rest.RestService;
import io.vecraft.index.filter.FilterParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the OpenAPI document: openapi-source.json, with the paths from the routes, and the
 * schemas of requests and responses from their tables. In the source, a text such as {@code
 * "--max-k"} stands for the default of that limit, and {@code FIELD_OPERATORS} for those of
 * filters.
 */
public final class ApiDocument {
  /** These errors stay between the processes of a cluster. */
  private static final Set<ErrorCode> INTERNAL = Set.of(ErrorCode.MOVED, ErrorCode.NOT_LEADER);

  private static final String SOURCE = "/io/vecraft/edge/openapi-source.json";
  private static final String SCHEMAS = "#/components/schemas/";
  private static final int LINE_CHARS = 130;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode root = source();
  private final ObjectNode schemas = root.withObject("/components/schemas");
  private final Map<String, Object> generated = new HashMap<>();
  private final List<Table<?>> tables = new ArrayList<>();

  /** The document of a service's routes. */
  public ApiDocument(RestService service) {
    root.withObject("/info")
        .put("x-generated-from", "openapi-source.json, the routes and the field tables");
    schemas.set("ErrorCode", errorCodes());
    ObjectNode filter = schemas.withObjectProperty("Filter");
    String forms = filter.required("description").asText();
    filter.put("description", forms.replace("FIELD_OPERATORS", FilterParser.FIELD_OPERATORS));
    new ApiPaths(root, service, target -> node(Schemas.ref(target))).generate();
  }

  /** The document, with flags in place of limits. */
  JsonNode root() {
    return root;
  }

  /** All tables of requests, each before those of its nested objects. */
  List<Table<?>> tables() {
    return tables;
  }

  /** The names of the schemas that are generated from the tables of requests. */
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
    return printed(GeneratorHints.added(root), "", 0) + "\n";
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
          case ResponseTable<?> table -> table.name();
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
      } else if (target instanceof ResponseTable<?> table) {
        schema.setAll((ObjectNode) node(table.schema()));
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
    return field.binding() instanceof Field.Fixed ? node(false) : node(field.schema());
  }

  private JsonNode errorCodes() {
    List<ErrorCode> codes =
        Stream.of(ErrorCode.values()).filter(code -> !INTERNAL.contains(code)).toList();
    String statuses =
        codes.stream()
            .map(c -> "%s: HTTP %d, gRPC %s".formatted(c.code(), c.httpStatus(), c.grpcStatus()))
            .collect(Collectors.joining("; "));
    return node(
        Schemas.with(
            Types.names(codes.stream().map(ErrorCode::code).toList()), "description", statuses));
  }

  private JsonNode node(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        ObjectNode object = JSON.createObjectNode();
        map.forEach((keyword, of) -> {
          if (!keyword.equals("$ref")) {
            object.set((String) keyword, node(of));
          } else if (of instanceof ResponseTable<?> table && table.name().isEmpty()) {
            object.setAll((ObjectNode) node(table.schema()));
          } else {
            object.put("$ref", reference(of));
          }
        });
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
