package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.NestedField;
import java.util.List;
import java.util.Optional;

/** Imports into a collection whose embedding is not the one that made the vectors of the file. */
final class OtherModel {
  private static final String EMBEDDING = "embedding";
  private static final String DIMENSION = "dimension";

  private OtherModel() {}

  /**
   * Whether texts take the place of the files' vectors in an existing collection.
   *
   * @param asked by the user
   */
  static boolean embedsTexts(boolean asked, Optional<ObjectNode> exported, ImportTarget target) {
    return asked
        || target
            .description()
            .flatMap(now -> exported.filter(old -> outdates(old, now)))
            .isPresent();
  }

  /**
   * Whether the vectors of an export are of no use in a collection that embeds. Those of a
   * collection without an embedding are the caller's own, and stay if they fit.
   */
  private static boolean outdates(JsonNode exported, JsonNode target) {
    if (!target.hasNonNull(EMBEDDING)) {
      return false;
    }
    int dimension = target.path(DIMENSION).asInt();
    return exported.hasNonNull(EMBEDDING)
        ? exported.path(DIMENSION).asInt(dimension) != dimension
            || !model(exported).equals(model(target))
        : exported.path(DIMENSION).asInt() != dimension;
  }

  /** The settings that decide the vector of a text, other than the dimension. */
  private static JsonNode model(JsonNode definition) {
    ObjectNode settings = definition.path(EMBEDDING).deepCopy();
    settings.remove(List.of(DIMENSION, "api_key_ref", "revision"));
    // A digest identifies the files, whatever their name.
    return settings.has("digest") ? settings.without("model") : settings;
  }

  /** The record with its text in place of its vector. One without a text keeps that vector. */
  static ImportRecord embedded(ImportRecord record, Optional<String> textField) {
    Optional<String> text =
        record.text().or(() -> textField.flatMap(field -> textIn(record, field)));
    if (text.isPresent()) {
      return record.embedding(text.get());
    }
    return record.vector().isEmpty()
        ? record
        : record.withWarning(
            "there is no text to embed, so the vector of the file stays, although it may be of another model");
  }

  private static Optional<String> textIn(ImportRecord record, String field) {
    return new NestedField(field)
        .get(record.metadata())
        .map(JsonNode::textValue)
        .filter(text -> !text.isBlank());
  }
}
