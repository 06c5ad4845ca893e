package io.vecraft.program.imports.engine;

import io.vecraft.index.filter.FieldType;
import io.vecraft.program.imports.ImportFormat;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.RecordSources;
import io.vecraft.program.imports.TargetShape;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A file and how it is read. An import reads it several times.
 *
 * @param format empty to find it by the content and the name
 * @param options without types; equal options have equal texts
 * @param limit only so many records from the start are read
 */
public record ImportFile(
    Path path, Optional<ImportFormat> format, ImportOptions options, long limit) {
  /**
   * Opens it; the caller closes the source.
   *
   * @param types declared types of metadata fields
   * @param embeds whether the collection can make vectors of texts
   */
  RecordSource open(
      Map<String, FieldType> types, boolean embeds, TargetShape shape, ImportDisplay display) {
    RecordSource source = open(options.with(types, shape), display);
    if (embeds || source.passedOver().isEmpty()) {
      return source;
    }
    source.close();
    return open(options.withoutText().with(types, shape), display);
  }

  private RecordSource open(ImportOptions chosen, ImportDisplay display) {
    try (ReadProgress checked = ReadProgress.of(path, display)) {
      return RecordSources.open(
          path, format.orElseGet(() -> ImportFormat.of(path)), chosen, limit, checked);
    }
  }

  /** The file's name without its ending, as a collection may be called. */
  public static String collectionName(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    int dot = name.indexOf('.');
    String stem = dot > 0 ? name.substring(0, dot) : name;
    String legal = stem.replaceAll("[^a-z0-9_-]+", "-").replaceAll("^[^a-z0-9]+", "");
    return legal.isEmpty() ? "imported" : legal.substring(0, Math.min(63, legal.length()));
  }
}
