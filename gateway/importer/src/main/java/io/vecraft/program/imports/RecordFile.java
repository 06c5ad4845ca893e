package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.DoubleConsumer;

/** A file whose layout has been found, so that its rows can be read any number of times. */
record RecordFile(Outline outline, Opener opener) {

  /** Starts a pass over the rows. */
  interface Opener {
    RecordReader open() throws IOException;
  }

  /**
   * Finds the layout, for which a text file or a spreadsheet is read once.
   *
   * @param limit faults after so many records are not reported
   * @param checked takes how much of the file has been read, from 0 to 1
   * @throws ImportException when it cannot be read or is not of the format
   */
  static RecordFile scan(
      Path file, ImportFormat format, ImportOptions options, long limit, DoubleConsumer checked) {
    try {
      return switch (format) {
        case FVECS -> FvecsReader.scan(file);
        case NPY -> NpyReader.scan(file);
        case NPZ -> NpzReader.scan(file, options);
        case PARQUET -> ParquetReader.scan(file, options);
        case JSONL, JSON -> JsonReader.scan(file, options, limit, checked);
        case CSV -> {
          CsvInput csv = new CsvInput(file, options);
          yield TableReader.scan(() -> csv, options, limit, checked);
        }
        case XLSX -> TableReader.scan(() -> new XlsxInput(file, options), options, limit, checked);
      };
    } catch (NoSuchFileException e) {
      throw new ImportException("no such file: " + file, e);
    } catch (IOException e) {
      throw ImportException.unreadable(file, "", e);
    }
  }
}
