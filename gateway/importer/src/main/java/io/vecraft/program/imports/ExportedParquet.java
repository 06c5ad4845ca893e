package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.hardwood.OutputFile;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.schema.FileSchema;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.RowWriter;
import dev.hardwood.writer.WriterConfig;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.rest.ScrollPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * An export as Parquet. It has a column for each field of an exported line; those whose form
 * differs between records hold JSON text.
 */
final class ExportedParquet implements ExportWriter {
  private static final List<String> TEXTS = List.of("id", "version");
  private static final List<String> JSON = List.of("metadata", TargetShape.VECTORS, "passages");
  private static final String VECTOR = "vector";
  private static final String EMBED_LATER = "embed_later";
  private static final long ROW_GROUP_BYTES = 32 << 20;

  private final ParquetFileWriter writer;
  private final RowWriter rows;

  ExportedParquet(Path file) throws IOException {
    ParquetInput.configureLibrary();
    FileSchema.Builder schema = FileSchema.builder("record");
    for (String name : TEXTS) {
      schema.addColumn(
          name, PhysicalType.BYTE_ARRAY, RepetitionType.REQUIRED, LogicalType.string());
    }
    schema.list(
        VECTOR,
        RepetitionType.OPTIONAL,
        element -> element.primitive(PhysicalType.FLOAT, RepetitionType.REQUIRED));
    for (String name : JSON) {
      schema.addColumn(name, PhysicalType.BYTE_ARRAY, RepetitionType.OPTIONAL, LogicalType.json());
    }
    schema.addColumn(EMBED_LATER, PhysicalType.BOOLEAN, RepetitionType.OPTIONAL);
    WriterConfig config =
        WriterConfig.builder()
            .codec(CompressionCodec.ZSTD)
            .rowGroupBufferTargetBytes(ROW_GROUP_BYTES)
            .build();
    writer = ParquetFileWriter.create(OutputFile.of(file), schema.build(), config);
    rows = writer.rowWriter();
  }

  /** Whether a file with these columns is an export. */
  static boolean hasColumns(List<String> names) {
    return Set.copyOf(names).equals(JsonRecords.EXPORTED);
  }

  /** Makes the object of an exported line of a row, whose vector is read apart from it. */
  static void parseTexts(ObjectNode row) throws IOException {
    for (String name : JSON) {
      if (row.path(name).isTextual()) {
        try (JsonParser json = JsonReader.MAPPER.createParser(row.path(name).textValue())) {
          row.set(name, ScrollPage.exactTree(json));
        }
      }
    }
  }

  @Override
  public void write(byte[] line) throws IOException {
    ScrollPage.Stored record;
    try (JsonParser json = RestClient.JSON.createParser(line)) {
      json.nextToken();
      record = ScrollPage.stored(json);
    }
    rows.writeRow(row -> {
      record
          .vector()
          .ifPresent(numbers ->
              row.setList(
                  VECTOR,
                  list -> {
                    for (float number : numbers) {
                      list.addFloat(number);
                    }
                  }));
      record
          .fields()
          .forEachEntry((name, value) -> {
            if (name.equals(EMBED_LATER)) {
              row.setBoolean(name, value.asBoolean());
            } else {
              row.setString(name, TEXTS.contains(name) ? value.asText() : value.toString());
            }
          });
    });
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
