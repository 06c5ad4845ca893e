package io.vecraft.edge.body;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * JSON Schema as maps, from which the OpenAPI document is generated. A {@link
 * io.vecraft.edge.limits.Limit} may stand for a number.
 */
public final class Schemas {
  private Schemas() {}

  /** A value as JSON text, which a server never parses. */
  public record Json(String text) {}

  /** A schema that the document has once, under a name. */
  public record Named(String name, Map<String, Object> schema) {}

  /** A schema of keywords, each followed by its value. */
  public static Map<String, Object> of(Object... keywords) {
    return with(Map.of(), keywords);
  }

  public static Map<String, Object> with(Map<String, Object> schema, Object... keywords) {
    var all = new LinkedHashMap<>(schema);
    for (int i = 0; i < keywords.length; i += 2) {
      all.put((String) keywords[i], keywords[i + 1]);
    }
    return Collections.unmodifiableMap(all);
  }

  /** A reference to a table, a {@link Named}, or by its name to a schema of openapi-source.json. */
  public static Map<String, Object> ref(Object target) {
    return of("$ref", target);
  }

  /** A list that is not empty. */
  static Map<String, Object> list(Map<String, Object> items, Object most) {
    return of("type", "array", "items", items, "minItems", 1, "maxItems", most);
  }

  /** A text that is not empty. */
  static Map<String, Object> text(Object most) {
    return of("type", "string", "minLength", 1, "maxLength", most);
  }
}
