package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A filter as it is sent, and which records the manual says that it matches. */
public record Filter(JsonNode json, Predicate<JsonNode> matches) {
  public static final Filter NONE = new Filter(Rest.object(), _ -> true);

  /**
   * A condition on a field of the metadata, which an array meets if one of its elements does.
   *
   * @param operators JSON with single quotes
   */
  public static Filter on(String path, String operators, Predicate<JsonNode> value) {
    return new Filter(
        Api.json("{'%s':%s}", path, operators), record -> values(record, path).anyMatch(value));
  }

  /** The values of a field: the elements of an array, and none if it is missing or null. */
  public static Stream<JsonNode> values(JsonNode record, String path) {
    JsonNode field = record.at("/metadata/" + path.replace('.', '/'));
    return (field.isArray() ? field.valueStream() : Stream.of(field))
        .filter(value -> !value.isMissingNode() && !value.isNull());
  }

  public Filter not() {
    return new Filter(Api.json("{'$not':%s}", json), matches.negate());
  }

  public Filter and(Filter other) {
    return new Filter(Api.json("{'$and':[%s,%s]}", json, other.json), matches.and(other.matches));
  }

  public Filter or(Filter other) {
    return new Filter(Api.json("{'$or':[%s,%s]}", json, other.json), matches.or(other.matches));
  }

  /** Adds it to the body of a request. */
  public ObjectNode into(ObjectNode body) {
    return this == NONE ? body : body.set("filters", json);
  }
}
