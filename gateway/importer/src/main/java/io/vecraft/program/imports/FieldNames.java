package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds which fields hold id, vector and text: the names given, in any letter case. */
public final class FieldNames {
  /** What other programs call the vector; used where no field has the name that was asked for. */
  static final List<String> VECTOR_NAMES =
      List.of("embedding", "embeddings", "vectors", "emb", "embs", "vec", "dense_vector");

  /** What Pinecone calls the vector of an object; no name for a column of a table. */
  private static final String OBJECT_VALUES = "values";

  private FieldNames() {}

  /** The names of the fields of an object, in their order. */
  public static List<String> of(JsonNode object) {
    List<String> names = new ArrayList<>(object.size());
    object.fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** The field of that name; one with the same letters in another case when there is none. */
  public static Optional<String> find(Collection<String> fields, String name) {
    if (fields.contains(name)) {
      return Optional.of(name);
    }
    return fields.stream().filter(field -> field.strip().equalsIgnoreCase(name)).findFirst();
  }

  /** A field with one of the usual names of vectors, when the option was left at its default. */
  static Optional<String> usualVector(Collection<String> fields, ImportOptions options) {
    if (!options.vectorField().equals(ImportOptions.defaults().vectorField())) {
      return Optional.empty();
    }
    for (String name : VECTOR_NAMES) {
      Optional<String> found = find(fields, name).filter(options.shape()::mayBeDefault);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** As {@link #usualVector}, for the fields of an object. */
  static Optional<String> usualVectorOfObject(Collection<String> fields, ImportOptions options) {
    return usualVector(fields, options)
        .or(() ->
            options.vectorField().equals(ImportOptions.defaults().vectorField())
                ? find(fields, OBJECT_VALUES).filter(options.shape()::mayBeDefault)
                : Optional.empty());
  }

  /** Whether the names look like those of columns: one of them is looked for. */
  static boolean isAnyKnown(Collection<String> fields, ImportOptions options) {
    return find(fields, options.vectorField()).isPresent()
        || options.textField().flatMap(text -> find(fields, text)).isPresent()
        || usualVector(fields, options).isPresent()
        || fields.stream().anyMatch(options.shape()::isContent);
  }

  static String list(Collection<String> fields) {
    List<String> shown = fields.stream().limit(12).map(FieldNames::shown).toList();
    return String.join(", ", shown) + (fields.size() > shown.size() ? ", ..." : "");
  }

  private static String shown(String field) {
    return field.isBlank() ? "''" : Vectors.shortened(field);
  }

  static String lower(String text) {
    return text.strip().toLowerCase(Locale.ROOT);
  }
}
