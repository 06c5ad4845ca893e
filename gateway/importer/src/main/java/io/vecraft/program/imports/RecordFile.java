package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * A file whose layout has been found, so that its rows can be read any number of times.
 *
 * @param ids opens it for the ids of the rows, whose content may then be incomplete
 */
record RecordFile(Outline outline, Opener opener, Opener ids) {
  RecordFile(Outline outline, Opener opener) {
    this(outline, opener, opener);
  }

  /** Starts a pass over the rows. */
  interface Opener {
    RecordReader open() throws IOException;
  }

  /**
   * Finds the layout, for which a text file or a spreadsheet is read once.
   *
   * @param limit faults after so many records are not reported
   * @param checked takes how much of the file has been read, from 0 to 1
   * @param scans of the columns of all tables of the import, by name
   * @return to be called when all files are scanned, because a column has one type in all
   * @throws ImportException when it cannot be read or is not of the format
   */
  static Supplier<RecordFile> scan(
      Path file,
      ImportFormat format,
      ImportOptions options,
      long limit,
      DoubleConsumer checked,
      Map<String, ColumnScan> scans) {
    try {
      return switch (format) {
        case FVECS -> ready(FvecsReader.scan(file));
        case NPY -> ready(NpyReader.scan(file));
        case NPZ -> ready(NpzReader.scan(file, options));
        case PARQUET -> ready(ParquetReader.scan(file, options));
        case JSONL, JSON -> ready(JsonReader.scan(file, options, limit, checked));
        case CSV -> {
          CsvInput csv = new CsvInput(file, options);
          yield TableReader.scan(() -> csv, options, limit, checked, scans);
        }
        case XLSX ->
            TableReader.scan(() -> new XlsxInput(file, options), options, limit, checked, scans);
      };
    } catch (NoSuchFileException e) {
      throw new ImportException("no such file: " + file, e);
    } catch (IOException e) {
      throw ImportException.unreadable(file, "", e);
    }
  }

  private static Supplier<RecordFile> ready(RecordFile file) {
    return () -> file;
  }
}
