package io.vecraft.coordinator.admin;

import static io.vecraft.coordinator.admin.CollectionAdmin.ANNOTATIONS_MAX;
import static io.vecraft.coordinator.admin.CollectionAdmin.ANNOTATION_BYTES_MAX;
import static io.vecraft.coordinator.admin.DefinitionRules.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of {@link DefinitionRules} about indexes and annotations. In a request, an empty value
 * removes its entry.
 */
final class ClientRules {
  private static final int KEY_BYTES_MAX = 512;

  private ClientRules() {}

  /** Checks both, and brings them into their stored form. */
  static void complete(CollectionDefinition.Builder d) {
    emptyKeys(d.getIndexesMap()).forEach(d::removeIndexes);
    emptyKeys(d.getAnnotationsMap()).forEach(d::removeAnnotations);
    checkIndexes(d);
    checkAnnotations(d.getAnnotationsMap());
  }

  /** Whether the entries of a request are as they are stored; what it omits matches. */
  static boolean match(Map<String, String> given, Map<String, String> present) {
    return given.entrySet().stream()
        .allMatch(e -> present.getOrDefault(e.getKey(), "").equals(e.getValue()));
  }

  private static List<String> emptyKeys(Map<String, String> entries) {
    return entries.keySet().stream().filter(key -> "".equals(entries.get(key))).toList();
  }

  private static void checkIndexes(CollectionDefinition.Builder d) {
    if (d.getIndexesCount() == 0) {
      return;
    }
    var fields = new HashMap<>(d.getSchemaMap());
    new TreeMap<>(d.getIndexesMap())
        .forEach((field, type) -> {
          String declared = fields.put(field, type);
          if (declared != null && !declared.equals(type)) {
            throw new VecraftException(
                ErrorCode.CONFLICT,
                "%s cannot be declared as %s and indexed as %s: give both the same type, or remove the index"
                    .formatted(field, declared, type),
                "indexes." + field);
          }
        });
    try {
      MetadataSchema.of(fields);
    } catch (IllegalArgumentException e) {
      throw invalid("indexes", "together with the schema: " + e.getMessage());
    }
  }

  private static void checkAnnotations(Map<String, String> annotations) {
    long bytes = 0;
    for (Map.Entry<String, String> annotation : annotations.entrySet()) {
      int keyBytes = annotation.getKey().getBytes(UTF_8).length;
      if (keyBytes == 0 || keyBytes > KEY_BYTES_MAX) {
        throw invalid(
            "annotations",
            "a key has %d bytes, allowed are 1 to %d".formatted(keyBytes, KEY_BYTES_MAX));
      }
      bytes += keyBytes + annotation.getValue().getBytes(UTF_8).length;
    }
    if (bytes > ANNOTATION_BYTES_MAX || annotations.size() > ANNOTATIONS_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the collection would have %d annotations of %d bytes, allowed are %d of %d bytes in all"
              .formatted(annotations.size(), bytes, ANNOTATIONS_MAX, ANNOTATION_BYTES_MAX),
          "annotations");
    }
  }
}
