package io.vecraft.program.imports.engine;

import io.vecraft.index.filter.FieldType;
import io.vecraft.program.imports.ImportOptions;
import io.vecraft.program.imports.InputFiles;
import io.vecraft.program.imports.Survey;
import io.vecraft.program.imports.TargetShape;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The files of an import and how they are read.
 *
 * @param options without types; equal options have equal texts
 * @param limit only so many records from the start are read
 */
public record ImportFile(InputFiles input, ImportOptions options, long limit) {
  /** The only file, or the folder of all. */
  public Path path() {
    return input.name();
  }

  /**
   * Finds out what the files hold, and shows what was chosen.
   *
   * @param types declared types of metadata fields
   */
  Survey survey(
      Map<String, FieldType> types, ImportTarget target, TargetShape shape, ImportDisplay display) {
    Survey survey;
    try (ReadProgress checked = ReadProgress.of(input.bytes(), display)) {
      survey = new Survey(input, options.with(types, shape), target.embeds(), limit, checked);
    }
    survey.notices().forEach(display::note);
    return survey;
  }

  /** The file's name without its ending, as a collection may be called. */
  public static String collectionName(Path file) {
    String name = Objects.toString(file.getFileName(), "").toLowerCase(Locale.ROOT);
    int dot = name.indexOf('.');
    String stem = dot > 0 ? name.substring(0, dot) : name;
    String legal = stem.replaceAll("[^a-z0-9_-]+", "-").replaceAll("^[^a-z0-9]+", "");
    return legal.isEmpty() ? "imported" : legal.substring(0, Math.min(63, legal.length()));
  }
}
