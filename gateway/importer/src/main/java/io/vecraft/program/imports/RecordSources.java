package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.DoubleConsumer;

/** Opens files. */
public final class RecordSources {
  private RecordSources() {}

  /**
   * Opens a file; the caller closes it.
   *
   * @throws ImportException when it cannot be read or is not of the format
   */
  public static RecordSource open(Path file, ImportFormat format, ImportOptions options) {
    return open(file, format, options, Long.MAX_VALUE, fraction -> {});
  }

  /**
   * Opens a file; the caller closes it.
   *
   * @param limit the source ends after so many records; faults after them are not reported
   * @param checked takes how much of a table has been checked, from 0 to 1, before its first record
   * @throws ImportException when it cannot be read or is not of the format
   */
  public static RecordSource open(
      Path file, ImportFormat format, ImportOptions options, long limit, DoubleConsumer checked) {
    if (Files.isDirectory(file)) {
      throw new ImportException(file + " is a folder; name a file in it");
    }
    try {
      RecordReader reader =
          switch (format) {
            case FVECS -> new FvecsReader(file, options);
            case NPY -> NpyReader.open(file, options);
            case NPZ -> new NpzReader(file, options);
            case PARQUET -> new ParquetReader(file, options);
            case JSONL, JSON -> new JsonReader(file, options);
            case CSV -> new TableReader(new CsvInput(file, options), options, limit, checked);
            case XLSX -> new TableReader(new XlsxInput(file, options), options, limit, checked);
          };
      return new FileSource(file, reader, options.skipEmpty(), limit);
    } catch (NoSuchFileException e) {
      throw new ImportException("no such file: " + file, e);
    } catch (IOException e) {
      throw ImportException.unreadable(file, "", e);
    }
  }
}
