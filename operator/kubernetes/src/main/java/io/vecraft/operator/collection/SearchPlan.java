package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.collection.CollectionSpec;
import io.vecraft.crd.collection.ExpirySpec;
import io.vecraft.crd.collection.RerankerSpec;
import io.vecraft.operator.engine.EmbeddingKeys;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of {@link CollectionPlan} about text fields, named vectors and expiry. */
final class SearchPlan {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DEFAULT_LANGUAGE = "english";

  /** What a named vector has where a resource or a description omits a setting. */
  private static final Map<String, String> VECTOR_DEFAULTS =
      Map.of("kind", "dense", "dimension", "", "metric", "cosine", "weighting", "none");

  private SearchPlan() {}

  /** The name of a vector that exists with other settings, for a message. */
  static Optional<String> fixedDifference(CollectionSpec spec, JsonNode is) {
    return new TreeMap<>(spec.vectors())
        .entrySet().stream()
            .filter(e -> is.path("vectors").has(e.getKey()))
            .filter(
                e -> differ(JSON.valueToTree(e.getValue()), is.path("vectors").path(e.getKey())))
            .map(e -> "the vector " + e.getKey())
            .findFirst();
  }

  private static boolean differ(JsonNode wanted, JsonNode is) {
    return VECTOR_DEFAULTS.entrySet().stream()
        .anyMatch(e ->
            !wanted
                .path(e.getKey())
                .asText(e.getValue())
                .equals(is.path(e.getKey()).asText(e.getValue())));
  }

  /**
   * Adds what differs to the body of a creation or a change.
   *
   * @param is the gateway's description; missing for a new collection
   */
  static void addDifferences(CollectionSpec spec, JsonNode is, ObjectNode body) {
    new TreeMap<>(spec.textFields())
        .forEach((path, field) -> {
          // The server keeps a 32-bit weight, so a longer one would differ for ever.
          float weight = Objects.requireNonNullElse(field.weight(), 1.0).floatValue();
          String language = Objects.requireNonNullElse(field.language(), DEFAULT_LANGUAGE);
          JsonNode has = is.path("text_fields").path(path);
          if (has.isMissingNode()
              || (float) has.path("weight").asDouble(1) != weight
              || !has.path("language").asText(DEFAULT_LANGUAGE).equals(language)) {
            body.withObjectProperty("text_fields")
                .putObject(path)
                .put("weight", weight)
                .put("language", language);
          }
          // Without it the server decides, so that a new operator rebuilds no index.
          Boolean spellings = field.spellings();
          if (spellings != null
              && (has.isMissingNode() || spellings != has.path("spellings").asBoolean(true))) {
            body.withObjectProperty("text_fields")
                .withObjectProperty(path)
                .put("spellings", spellings);
          }
          Integer window = field.window();
          if (window != null && (has.isMissingNode() || window != has.path("window").asInt())) {
            body.withObjectProperty("text_fields").withObjectProperty(path).put("window", window);
          }
        });
    new TreeMap<>(spec.vectors())
        .forEach((name, vector) -> {
          if (!is.path("vectors").has(name)) {
            body.withObjectProperty("vectors").set(name, JSON.valueToTree(vector));
          }
        });
    JsonNode synonyms = JSON.valueToTree(spec.synonyms());
    if (is.has("synonyms") ? !synonyms.equals(is.get("synonyms")) : !synonyms.isEmpty()) {
      body.set("synonyms", synonyms);
    }
    addReranker(spec.reranker(), is.path("reranker"), body);
    if (spec.ttl() != null) {
      addExpiry(spec.ttl(), is.path("ttl"), body);
    } else if (is.has("ttl")) {
      body.putNull("ttl");
    }
  }

  private static void addExpiry(ExpirySpec ttl, JsonNode is, ObjectNode body) {
    long seconds = Objects.requireNonNullElse(ttl.defaultSeconds(), 0L);
    if (!is.path("field").asText().equals(ttl.field())
        || is.path("default_s").asLong() != seconds) {
      body.withObjectProperty("ttl").put("field", ttl.field()).put("default_s", seconds);
    }
    if (ttl.paused() != null && ttl.paused() != is.path("paused").asBoolean()) {
      body.withObjectProperty("ttl").put("paused", ttl.paused());
    }
  }

  private static void addReranker(@Nullable RerankerSpec spec, JsonNode is, ObjectNode body) {
    if (spec == null) {
      if (!is.isMissingNode()) {
        body.putNull("reranker");
      }
      return;
    }
    ObjectNode wanted = JSON.valueToTree(spec);
    if (wanted.has("apiKey")) {
      wanted.put("api_key_ref", EmbeddingKeys.reference(wanted.remove("apiKey").asText()));
    }
    if (!wanted.equals(is)) {
      body.set("reranker", wanted);
    }
  }
}
