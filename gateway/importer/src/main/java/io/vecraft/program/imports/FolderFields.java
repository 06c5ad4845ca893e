package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.index.filter.FieldType;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The fields that folders such as {@code lang=de} give to the records of the files in them. */
final class FolderFields {
  /** What Hive, Spark, Arrow and DuckDB call the folder of the rows without a value. */
  private static final String NO_VALUE = "__HIVE_DEFAULT_PARTITION__";

  private final ObjectNode fields;
  private final String json;

  /** The names as JSON writes them. */
  private final List<String> keys;

  private FolderFields(ObjectNode fields) {
    this.fields = fields;
    this.json = fields.toString();
    this.keys =
        FieldNames.of(fields).stream().map(name -> TextNode.valueOf(name).toString()).toList();
  }

  static boolean isField(Path folder) {
    return String.valueOf(folder.getFileName()).indexOf('=') > 0;
  }

  /** The fields of each part. All values of a field have one type, as the cells of a column do. */
  static List<FolderFields> of(InputFiles input, ImportOptions options, Consumer<String> notices) {
    List<Map<String, String>> cells = input.parts().stream().map(FolderFields::cells).toList();
    Map<String, ColumnScan> scans = new TreeMap<>();
    for (Map<String, String> row : cells) {
      row.forEach(
          (name, cell) -> scans.computeIfAbsent(name, _ -> new ColumnScan()).add(cell, false));
    }
    if (!scans.isEmpty()) {
      notices.accept("The folders give the fields %s.".formatted(FieldNames.list(scans.keySet())));
    }
    Cells values = new Cells(new Times(options.dateFormat()));
    List<ObjectNode> all =
        Stream.generate(JsonNodeFactory.instance::objectNode).limit(cells.size()).toList();
    scans.forEach((name, scan) -> {
      Optional<FieldType> type =
          Optional.ofNullable(options.types().get(name))
              .or(() -> scan.kind(scan.marks().ambiguous(false, true)).type());
      FieldType read = type.orElse(FieldType.KEYWORD);
      for (int part = 0; part < cells.size(); part++) {
        String cell = cells.get(part).getOrDefault(name, "");
        if (!ColumnScan.isMissing(cell, type)) {
          Optional<JsonNode> value = values.read(read, cell, scan.marks().mark());
          if (value.isEmpty()) {
            throw Cells.refused(input.parts().get(part).path().toString(), name, cell, read);
          }
          all.get(part).set(name, value.get());
        }
      }
    });
    return all.stream().map(FolderFields::new).toList();
  }

  private static Map<String, String> cells(InputFiles.Part part) {
    Map<String, String> cells = new HashMap<>();
    for (String folder : part.folders()) {
      int sign = folder.indexOf('=');
      String value = decoded(folder.substring(sign + 1));
      cells.put(decoded(folder.substring(0, sign)), value.equals(NO_VALUE) ? "" : value);
    }
    return cells;
  }

  /** Writers escape some characters with percent signs, and leave a plus sign as it is. */
  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException notEscaped) {
      return text;
    }
  }

  /** The record with the fields. Some writers keep them in the file too, whose values then stay. */
  ImportRecord addedTo(ImportRecord record) {
    if (fields.isEmpty()) {
      return record;
    }
    String own = new String(record.metadataJson(), StandardCharsets.UTF_8);
    if (keys.stream().noneMatch(own::contains)) {
      // Joining the texts spares parsing and writing every record again.
      String all =
          own.equals("{}") ? json : own.substring(0, own.length() - 1) + "," + json.substring(1);
      return record.withMetadata(all.getBytes(StandardCharsets.UTF_8));
    }
    ObjectNode metadata = record.metadata();
    fields.forEachEntry((name, value) -> {
      if (!metadata.hasNonNull(name)) {
        metadata.set(name, value);
      }
    });
    return record.withMetadata(Metadata.bytes(metadata));
  }
}
