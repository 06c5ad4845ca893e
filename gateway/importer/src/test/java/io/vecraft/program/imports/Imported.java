package io.vecraft.program.imports;

import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What was read of a file. */
record Imported(List<ImportRecord> records, List<String> notices) {

  static Survey survey(Path file, ImportOptions options) {
    try {
      InputFiles input = InputFiles.find(List.of(file), Optional.empty());
      return new Survey(input, options, true, Long.MAX_VALUE, _ -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Imported read(Path file, ImportOptions options) {
    Survey survey = survey(file, options);
    List<ImportRecord> records = new ArrayList<>();
    try (RecordSource source = survey.open(_ -> {})) {
      source.forEachRemaining(records::add);
      return new Imported(records, survey.notices());
    }
  }

  static Imported read(Path file) {
    return read(file, ImportOptions.defaults());
  }

  static Imported read(Path file, Map<String, FieldType> types) {
    return read(file, ImportOptions.defaults().withTypes(types));
  }

  static Path write(Path directory, String name, String text, Charset charset) throws IOException {
    return Files.write(directory.resolve(name), text.getBytes(charset));
  }

  static Path write(Path directory, String name, String text) throws IOException {
    return write(directory, name, text, StandardCharsets.UTF_8);
  }

  List<String> ids() {
    return records.stream().map(ImportRecord::id).toList();
  }

  List<String> places() {
    return records.stream().map(found -> found.place().toString()).toList();
  }

  List<String> metadata() {
    return records.stream()
        .map(found -> new String(found.metadataJson(), StandardCharsets.UTF_8))
        .toList();
  }

  float[] vector(int index) {
    return records.get(index).vector().orElseThrow();
  }

  String notes() {
    return String.join("\n", notices);
  }
}
