package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.api.TextFields;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.engine.ImportTarget;
import io.vecraft.program.imports.engine.WantedCollection;
import io.vecraft.program.rest.RestClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What the collection of an import is to be. A collection that exists already has to be so, but for
 * fields that can be added to its schema.
 */
final class NewCollectionOptions implements WantedCollection {
  private static final Set<String> OMITTED = Set.of("english", "dense", "none", "true");

  @Option(
      names = "--dimension",
      paramLabel = "N",
      description = "Of a new collection. Default: of the vectors.")
  Optional<Integer> dimension = Optional.empty();

  @Option(
      names = "--metric",
      paramLabel = "METRIC",
      description = "Of a new collection: cosine (default), dot, l2 or l1.")
  Optional<String> metric = Optional.empty();

  @Option(names = "--shards", paramLabel = "N", description = "Of a new collection.")
  Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--schema",
      paramLabel = "FIELD=TYPE",
      split = ",",
      description =
          "Metadata fields to index: keyword, integer, float, bool or datetime,"
              + " such as year=integer,category=keyword.")
  Map<String, String> schema = new LinkedHashMap<>();

  @Option(
      names = "--embedding",
      paramLabel = "PROVIDER",
      description =
          "Of a new collection of texts: a local model, hashing (built in), or a definition in JSON. Without it, searches rank by words.")
  Optional<String> embedding = Optional.empty();

  @Mixin PassagesOption passages = new PassagesOption();

  @Option(
      names = "--text-fields",
      paramLabel = "FIELDS",
      description = DefinitionText.TEXT_FIELDS + " Texts are then embedded only with --embedding.")
  Optional<String> textFields = Optional.empty();

  @Option(
      names = "--vectors",
      paramLabel = "JSON",
      description = DefinitionText.VECTORS + " Each is read from the field of its name.")
  Optional<String> vectors = Optional.empty();

  /**
   * The definition of a new collection: these options, then what was exported, then what follows
   * from the records.
   */
  @Override
  public ObjectNode definition(Optional<ObjectNode> exported, Optional<ImportRecord> first) {
    ObjectNode definition = exported.map(ObjectNode::deepCopy).orElseGet(RestClient::object);
    if (embedding.isPresent()) {
      definition.remove("dimension");
      // An embedding that is asked for takes part in searches.
      if (definition.path("annotations") instanceof ObjectNode annotations
          && annotations.remove(TextFields.SEARCH_MODE) != null
          && annotations.isEmpty()) {
        definition.remove("annotations");
      }
      definition.set("embedding", CollectionCommand.embedding(embedding.get(), dimension));
    }
    dimension.ifPresent(n -> definition.put("dimension", n));
    if (!definition.has("dimension") && !definition.has("embedding")) {
      Optional<float[]> vector = first.flatMap(ImportRecord::vector);
      if (vector.isPresent()) {
        definition.put("dimension", vector.get().length);
      }
    }
    boolean texts = first.isPresent() && first.get().vector().isEmpty();
    textFields.ifPresent(text ->
        definition.withObjectProperty("text_fields").setAll(DefinitionText.textFields(text)));
    vectors.ifPresent(
        text -> definition.withObjectProperty("vectors").setAll(DefinitionText.vectors(text)));
    // A record of an export says that it has no vector.
    boolean needsNone =
        definition.has("text_fields")
            || definition.has("vectors")
            || first.flatMap(ImportRecord::vectorsJson).isPresent();
    if (texts && !needsNone && !definition.has("embedding")) {
      definition.set("embedding", CollectionCommand.embedding("hashing", dimension));
      if (exported.isEmpty() && keepsItsText(first.orElseThrow())) {
        // Searches rank by words. The vectors stay for programs that use them, as with --like.
        definition.putObject("text_fields").putObject(TextFields.DEFAULT);
        definition.putObject("annotations").put(TextFields.SEARCH_MODE, TextFields.BY_WORDS);
      }
    }
    passages.addTo(definition);
    metric.ifPresent(m -> definition.put("metric", m));
    shards.ifPresent(n -> definition.put("shards", n));
    if (!schema.isEmpty()) {
      ObjectNode fields = definition.withObjectProperty("schema");
      schema.forEach(fields::put);
    }
    return definition;
  }

  /** False if the field of the text has another value, as with --text-field title. */
  private static boolean keepsItsText(ImportRecord record) {
    JsonNode kept = record.metadata().path(TextFields.DEFAULT);
    return kept.isMissingNode()
        || record.text().filter(text -> text.equals(kept.textValue())).isPresent();
  }

  /**
   * Refuses options that an existing collection contradicts.
   *
   * @return the fields that its schema does not have yet
   * @throws UsageException that names both values
   */
  @Override
  public Map<String, String> additions(ImportTarget target) {
    String name = target.name();
    JsonNode existing = target.description().orElseThrow();
    dimension.ifPresent(n -> same(name, "dimension", Integer.toString(n), existing));
    metric.ifPresent(m -> same(name, "metric", m, DefinitionFile.of(existing)));
    shards.ifPresent(n -> same(name, "shards", Integer.toString(n), existing));
    embedding.ifPresent(text -> {
      ObjectNode asked = CollectionCommand.embedding(text, Optional.empty());
      JsonNode has = existing.path("embedding");
      boolean differs =
          Stream.of("provider", "model", "dimension")
              .anyMatch(field -> asked.has(field) && !asked.get(field).equals(has.get(field)));
      if (differs && !target.hasMovedTo(asked)) {
        throw refused(
            "--embedding " + text, name, "embedding " + (has.isMissingNode() ? "none" : has));
      }
    });
    passages.check(existing);
    textFields.ifPresent(
        text -> has(name, "text_fields", DefinitionText.textFields(text), existing));
    vectors.ifPresent(text -> has(name, "vectors", DefinitionText.vectors(text), existing));
    Map<String, String> additions = new LinkedHashMap<>();
    schema.forEach((field, type) -> {
      JsonNode declared = existing.path("schema").path(field);
      if (declared.isMissingNode()) {
        additions.put(field, type);
      } else if (!declared.asText().equals(type)) {
        throw refused(
            "--schema " + field + "=" + type, name, "schema " + field + "=" + declared.asText());
      }
    });
    return additions;
  }

  private static void has(String name, String field, ObjectNode asked, JsonNode existing) {
    JsonNode has = existing.path(field);
    for (Map.Entry<String, JsonNode> entry : asked.properties()) {
      JsonNode settings = has.path(entry.getKey());
      boolean differs =
          entry.getValue().properties().stream()
              .anyMatch(s -> !isSame(s.getValue(), settings.path(s.getKey())));
      if (settings.isMissingNode() || differs) {
        String option = "--" + field.replace('_', '-');
        throw new UsageException(
            "%s: collection %s exists with %s %s; leave the option out, or use vecraft collection alter"
                .formatted(option, name, field, has.isEmpty() ? "none" : has));
      }
    }
  }

  /** A description omits a setting that has its default. */
  private static boolean isSame(JsonNode asked, JsonNode has) {
    if (asked.isNumber()) {
      return (float) asked.asDouble() == (float) has.asDouble(1);
    }
    return has.isMissingNode() ? OMITTED.contains(asked.asText()) : asked.equals(has);
  }

  private static void same(String name, String field, String asked, JsonNode existing) {
    String has = existing.path(field).asText();
    if (!has.equals(asked)) {
      throw refused("--" + field + " " + asked, name, field + " " + has);
    }
  }

  private static UsageException refused(String option, String name, String has) {
    return new UsageException(
        "%s: collection %s exists with %s; leave the option out or name a new --collection"
            .formatted(option, name, has));
  }
}
