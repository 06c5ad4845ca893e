package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads the fields of keys, tokens, roles and identities. */
final class AccessJson {
  private AccessJson() {}

  static List<String> texts(JsonNode object, String field) {
    return StreamSupport.stream(object.path(field).spliterator(), false)
        .map(JsonNode::asText)
        .toList();
  }

  static Optional<String> text(JsonNode object, String field) {
    return Optional.ofNullable(object.path(field).textValue());
  }

  static Instant time(JsonNode object, String field) {
    return Instant.parse(Answer.text(object, field));
  }

  static Optional<Instant> timeIfAny(JsonNode object, String field) {
    return text(object, field).map(Instant::parse);
  }

  /** A copy of the fields of a request with one more. */
  static Map<String, @Nullable Object> with(
      Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
    Map<String, @Nullable Object> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return more;
  }
}
