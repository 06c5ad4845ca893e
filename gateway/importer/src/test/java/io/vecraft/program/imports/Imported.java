package io.vecraft.program.imports;

import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What was read of a file. */
record Imported(List<ImportRecord> records, List<String> notices) {

  static Imported read(Path file, ImportOptions options) {
    List<ImportRecord> records = new ArrayList<>();
    try (RecordSource source = RecordSources.open(file, ImportFormat.of(file), options)) {
      source.forEachRemaining(records::add);
      return new Imported(records, source.notices());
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
