package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.CollectionCreation;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.TenantPages;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The collection that an import writes to, which may not exist yet. */
public final class ImportTarget {
  /** An index that gets no further for so long is not waited for. */
  private static final Duration INDEX_PATIENCE = Duration.ofSeconds(60);

  /** A shard that is being split builds no graph, and a split reports no progress. */
  private static final Duration SPLIT_PATIENCE = Duration.ofMinutes(30);

  /** So many stored records say which types fields have that are not declared. */
  private static final int SAMPLE = 1_000;

  private final RestClient api;
  private final String name;
  private Optional<JsonNode> description = Optional.empty();
  private boolean created;

  public ImportTarget(RestClient api, String name) {
    this.api = api;
    this.name = name;
    try {
      description = Optional.of(api.get(path()));
    } catch (ApiException e) {
      if (e.status() != 404) {
        throw e;
      }
    }
  }

  private String path() {
    return RestClient.path(name);
  }

  public String name() {
    return name;
  }

  /** As it was before the import; empty when the collection does not exist yet. */
  public Optional<JsonNode> description() {
    return description;
  }

  /** What tells it from another collection of that name, empty before it exists. */
  String id() {
    return description.map(d -> d.path("id").asText()).orElse("");
  }

  /** Whether it makes vectors of texts; one that does not exist yet is created so if need be. */
  boolean embeds() {
    return description.map(d -> d.hasNonNull("embedding")).orElse(true);
  }

  public boolean hasTenancy() {
    return description.filter(d -> d.path("tenancy").asBoolean()).isPresent();
  }

  /** Whose records are meant: the tenant that is named, or the only one that the caller may be. */
  Optional<String> tenant() {
    if (api.tenant().isPresent() || !hasTenancy()) {
      return api.tenant();
    }
    ObjectNode question = RestClient.object().put("operation", "count").put("collection", name);
    return Optional.ofNullable(api.post("/v1/access/check", question).path("tenant").textValue());
  }

  public void create(ObjectNode definition) {
    CollectionCreation.send(api, name, definition);
    created = true;
    description = Optional.of(api.get(path()));
  }

  void extend(Map<String, String> schema) {
    ObjectNode change = RestClient.object();
    ObjectNode fields = change.putObject("schema");
    schema.forEach(fields::put);
    api.send(RestClient.Call.of("PATCH", path()).body(change));
    description = Optional.of(api.get(path()));
  }

  /** Removes the collection if this import created it and it holds nothing; whether it did. */
  boolean removeIfNew() {
    // Another import may be writing another tenant of it.
    if (!created || api.tenant().isPresent() || count() > 0) {
      return false;
    }
    api.send(RestClient.Call.of("DELETE", path()));
    return true;
  }

  /**
   * Types of the fields: declared ones, and for the others those that the stored records have. A
   * field with values of several types has none.
   */
  Map<String, FieldType> types() {
    Map<String, FieldType> types = storedTypes();
    types.putAll(declared(description.map(d -> d.path("schema")).orElseGet(RestClient::object)));
    return types;
  }

  /** Whether the server itself runs a model for its texts. */
  boolean hasLocalModel() {
    return description.filter(d -> d.at("/embedding/provider").asText().equals("onnx")).isPresent();
  }

  /**
   * Whether an embedding names its local model in another folder. Only the server knows the files,
   * and it accepts a repeated creation if they are the same.
   */
  public boolean hasMovedTo(ObjectNode embedding) {
    if (!hasLocalModel() || !embedding.path("provider").asText().equals("onnx")) {
      return false;
    }
    ObjectNode definition = RestClient.object().set("embedding", embedding);
    try {
      api.send(RestClient.Call.of("PUT", path()).body(definition));
      return true;
    } catch (ApiException e) {
      if (e.status() == 400 || e.status() == 403 || e.status() == 409) {
        return false;
      }
      throw e;
    }
  }

  /** What fields of stored records hold: {@code KEYWORD} is any text, {@code FLOAT} any number. */
  Map<String, FieldType> storedTypes() {
    Map<String, FieldType> types = new HashMap<>();
    Map<String, Optional<FieldType>> stored = new HashMap<>();
    if (description.isPresent() && description.get().path("records").asLong() > 0) {
      ObjectNode body = RestClient.object().put("limit", SAMPLE);
      body.putArray("include").add("metadata");
      for (JsonNode record : api.post(path() + "/vectors/scroll", body).path("vectors")) {
        record
            .path("metadata")
            .properties()
            .forEach(field -> {
              if (!field.getValue().isNull()) {
                Optional<FieldType> type = typeOf(field.getValue());
                stored.merge(field.getKey(), type, (a, b) -> a.equals(b) ? a : Optional.empty());
              }
            });
      }
    }
    stored.forEach((field, type) -> type.ifPresent(t -> types.put(field, t)));
    return types;
  }

  private static Optional<FieldType> typeOf(JsonNode value) {
    return switch (value.getNodeType()) {
      case STRING -> Optional.of(FieldType.KEYWORD);
      case NUMBER -> Optional.of(FieldType.FLOAT);
      case BOOLEAN -> Optional.of(FieldType.BOOL);
      default -> Optional.empty();
    };
  }

  /** The types of a schema; a name that is no type is left to the server to refuse. */
  static Map<String, FieldType> declared(JsonNode schema) {
    Map<String, FieldType> types = new HashMap<>();
    schema
        .properties()
        .forEach(field ->
            FieldType.of(field.getValue().asText())
                .ifPresent(type -> types.put(field.getKey(), type)));
    return types;
  }

  /** A strong count: returns once all that was acknowledged is visible to searches. */
  public long count() {
    if (hasTenancy() && tenant().isEmpty()) {
      return TenantPages.records(api, name);
    }
    return api.send(
            RestClient.Call.of("POST", path() + "/vectors/count")
                .body(RestClient.object())
                .header("X-Consistency-Level", "strong"))
        .body()
        .path("count")
        .asLong();
  }

  /** Returns once the vectors are in the index, or when their number stays the same for long. */
  public void awaitIndex(ImportDisplay display) throws InterruptedException {
    JsonNode shards = shards();
    long left = notIndexed(shards);
    long since = System.nanoTime();
    long began = since;
    try (ImportDisplay.Counter progress = display.count("vectors indexed", left)) {
      while (left > 0) {
        // A tenth of the time so far, so that the end is not noticed much later than it came.
        long waitedMs = Duration.ofNanos(System.nanoTime() - began).toMillis();
        Thread.sleep(Math.clamp(waitedMs / 10, 50, 250));
        int count = shards.size();
        shards = shards();
        long now = notIndexed(shards);
        // The children of a split begin their graphs anew, so the number may rise.
        boolean wasSplit = shards.size() != count;
        if (now < left || wasSplit) {
          since = System.nanoTime();
        } else if (System.nanoTime() - since > patience(shards).toNanos()) {
          display.note(
              "%,d vectors are not in the index yet; searches find them, but take longer."
                  .formatted(now));
          return;
        }
        progress.add(Math.max(0, left - now));
        left = wasSplit ? now : Math.min(left, now);
      }
    }
  }

  /** How long the shards of a description may take to index a further vector. */
  static Duration patience(JsonNode shards) {
    boolean isSplitting = shards.valueStream().anyMatch(s -> !s.path("splitting_into").isEmpty());
    return isSplitting ? SPLIT_PATIENCE : INDEX_PATIENCE;
  }

  private JsonNode shards() {
    return api.get(path()).path("shard_states");
  }

  /** Vectors that are not in the index yet; searches compare with each of them. */
  private static long notIndexed(JsonNode shards) {
    long vectors = 0;
    for (JsonNode shard : shards) {
      vectors += shard.path("not_indexed_vectors").asLong();
    }
    return vectors;
  }
}
