package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/** What {@code get()} of Chroma returns: one object with a list for each part of its records. */
final class ChromaPage {
  static final String NOTICE =
      "The file has Chroma's columns. Its default metric is --metric l2, and Vecraft's is cosine.";
  static final String WITHOUT_VECTORS =
      "warning: the file has no embeddings; Chroma returns them with get(include=['embeddings', 'documents', 'metadatas'])";

  private static final List<String> COLUMNS =
      List.of("ids", "embeddings", "documents", "metadatas", "uris", "data", "included");

  private ChromaPage() {}

  static boolean isOne(JsonNode object) {
    return object.path("ids").isArray()
        && (object.path("ids").isEmpty() || object.path("ids").path(0).isTextual())
        && (object.has("embeddings") || object.has("documents"))
        && !object.path("embeddings").path(0).isNumber()
        && COLUMNS.containsAll(FieldNames.of(object));
  }

  /** An object for each record, with the fields that the options name. */
  static List<ObjectNode> records(JsonNode page, ImportOptions options, String where) {
    int size = page.path("ids").size();
    for (String column : COLUMNS.subList(1, 5)) {
      if (page.hasNonNull(column) && page.path(column).size() != size) {
        throw new ImportException(
            "%s has %d ids and %d %s".formatted(where, size, page.path(column).size(), column));
      }
    }
    List<ObjectNode> records = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      ObjectNode record = JsonNodeFactory.instance.objectNode();
      String text = options.textField().orElse("text");
      JsonNode metadata = page.path("metadatas").path(i);
      set(record, options.idField(), page.path("ids").path(i));
      set(record, options.vectorField(), page.path("embeddings").path(i));
      set(record, metadata.has(text) ? "document" : text, page.path("documents").path(i));
      set(record, "uri", page.path("uris").path(i));
      set(record, "metadata", metadata);
      records.add(record);
    }
    return records;
  }

  private static void set(ObjectNode record, String name, JsonNode value) {
    if (!value.isNull() && !value.isMissingNode()) {
      record.set(name, value);
    }
  }
}
