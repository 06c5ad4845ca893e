package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.body.CollectionBody;
import io.vecraft.edge.body.Field;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The definition of an exported collection, in a file beside that of its records: the body that
 * creates such a collection.
 */
final class DefinitionFile {
  /** Fields that are not exported: they belong to the cluster that the collection was in. */
  static final Set<String> OF_THE_CLUSTER = Set.of("replicas", "pool", TenantQuotas.FIELD);

  private DefinitionFile() {}

  /** {@code docs.jsonl.collection.json} for {@code docs.jsonl}. */
  static Path beside(Path records) {
    return records.resolveSibling(records.getFileName() + ".collection.json");
  }

  /** The definition in the server's description of a collection. */
  static ObjectNode of(JsonNode description) {
    ObjectNode definition = RestClient.object();
    for (Field<?> field : CollectionBody.TABLE.fields()) {
      String name = field.name();
      if (description.has(name) && !OF_THE_CLUSTER.contains(name)) {
        definition.set(name, description.get(name));
      }
    }
    if (definition.path("dimension").asInt() == 0) {
      definition.remove("dimension");
    }
    if (description.has(Manhattan.FIELD)) {
      definition.put("metric", metric(description));
    }
    if (description.path("auto_layout").asBoolean()) {
      ObjectNode index = definition.withObjectProperty("index").deepCopy();
      definition.set("index", index.put("layout", AutoLayout.NAME));
    }
    return definition;
  }

  /** The metric in the server's description of a collection. */
  static String metric(JsonNode description) {
    return description.path(Manhattan.FIELD).asText(description.path("metric").asText());
  }

  /**
   * The definition that the exported ones among some files share; empty when none is exported.
   *
   * @throws UsageException when their definitions differ
   */
  static Optional<ObjectNode> find(List<Path> files) throws IOException {
    Map<ObjectNode, Path> found = new LinkedHashMap<>();
    for (Path file : files) {
      find(file).ifPresent(definition -> found.putIfAbsent(definition, file));
    }
    if (found.size() > 1) {
      List<Path> differing = List.copyOf(found.values());
      throw new UsageException(
          "%s and %s are exports of collections with different definitions; import them one by one"
              .formatted(differing.get(0), differing.get(1)));
    }
    return found.keySet().stream().findFirst();
  }

  /**
   * The definition beside a file of records; empty when there is none.
   *
   * @throws UsageException when it is not a JSON object
   */
  private static Optional<ObjectNode> find(Path records) throws IOException {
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
