package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * What a client asks of one record.
 *
 * @param kind {@code upsert}, {@code patch} or {@code delete}
 * @param name of the collection, or an alias
 * @param body as it is sent, with the id and the condition
 */
public record Change(String kind, String name, ObjectNode body) {
  public static final String UPSERT = "upsert";
  public static final String PATCH = "patch";
  public static final String DELETE = "delete";

  public String id() {
    return body.path("id").asText();
  }

  /** The same change of another record, if that still has a version. */
  Change of(String id, long version) {
    return new Change(
        kind, name, body.deepCopy().put("id", id).put("if_version", Long.toString(version)));
  }

  /** The outcome that the manual promises, given the record as it is. */
  String outcome(Optional<JsonNode> before) {
    if (before.isEmpty() && (kind.equals(PATCH) || body.has("if_present"))) {
      return "not_found";
    }
    boolean otherVersion =
        body.has("if_version")
            && before.filter(old -> old.get("version").equals(body.get("if_version"))).isEmpty();
    if (otherVersion || (body.has("if_absent") && before.isPresent())) {
      return "conflict";
    }
    if (kind.equals(DELETE)) {
      return "deleted";
    }
    if (body.has("if_absent")) {
      return "created";
    }
    return kind.equals(PATCH) || body.has("if_version") || body.has("if_present")
        ? "updated"
        : "written";
  }

  static boolean takesEffect(String outcome) {
    return !outcome.equals("not_found") && !outcome.equals("conflict");
  }

  /** The record after the change, as a read with all its parts returns it. */
  Optional<JsonNode> applyTo(Optional<JsonNode> before, long stamp) {
    if (kind.equals(DELETE)) {
      return Optional.empty();
    }
    ObjectNode record =
        kind.equals(PATCH) ? patched(before.orElseThrow().deepCopy()) : body.deepCopy();
    record.retain("id", "vector", "vectors", "metadata");
    if (record.path("vectors").isEmpty()) {
      record.remove("vectors");
    }
    return Optional.of(record.put("version", Long.toString(stamp)));
  }

  private ObjectNode patched(ObjectNode record) {
    ObjectNode metadata = record.withObjectProperty("metadata");
    for (JsonNode path : body.path("remove")) {
      String[] keys = path.asText().split("\\.");
      if (metadata.path(keys[0]) instanceof ObjectNode inner) {
        inner.remove(keys[1]);
      }
    }
    ObjectNode target =
        body.has("at") ? metadata.withObjectProperty(body.get("at").asText()) : metadata;
    if (body.has("replace")) {
      target.removeAll().setAll(body.withObjectProperty("metadata").deepCopy());
    } else {
      merge(target, body.path("metadata"));
    }
    merge(record.withObjectProperty("vectors"), body.path("vectors"));
    merge(record, body.deepCopy().retain("vector"));
    return record;
  }

  private static void merge(ObjectNode target, JsonNode patch) {
    patch.forEachEntry((key, value) -> {
      if (value.isNull()) {
        target.remove(key);
      } else {
        target.set(key, value.deepCopy());
      }
    });
  }
}
