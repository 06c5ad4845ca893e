package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The definition of an exported collection, in a file beside that of its records: the body that
 * creates such a collection.
 */
final class DefinitionFile {
  /** What a collection is, wherever it is; replicas and pools belong to the cluster it was in. */
  private static final List<String> FIELDS =
      List.of(
          "dimension", "metric", "shards", "schema", "time_travel_window_s", "index", "embedding");

  private DefinitionFile() {}

  /** {@code docs.jsonl.collection.json} for {@code docs.jsonl}. */
  static Path beside(Path records) {
    return records.resolveSibling(records.getFileName() + ".collection.json");
  }

  /** The definition in the server's description of a collection. */
  static ObjectNode of(JsonNode description) {
    ObjectNode definition = RestClient.object();
    for (String field : FIELDS) {
      if (description.has(field)) {
        definition.set(field, description.get(field));
      }
    }
    return definition;
  }

  /**
   * The definition beside a file of records; empty when there is none.
   *
   * @throws UsageException when it is not a JSON object
   */
  static Optional<ObjectNode> find(Path records) throws IOException {
    Path file = beside(records);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      if (RestClient.JSON.readTree(Files.readAllBytes(file)) instanceof ObjectNode definition) {
        return Optional.of(definition);
      }
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new UsageException(file + " is not JSON: " + e.getOriginalMessage());
    }
    throw new UsageException(file + " is not the definition of a collection: a JSON object");
  }
}
