package io.vecraft.program.imports;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** One pass over the rows of a file; {@link FileSource} makes a {@link RecordSource} of them. */
interface RecordReader extends Closeable {
  RecordReader EMPTY =
      new RecordReader() {
        @Override
        public Optional<Row> read() {
          return Optional.empty();
        }

        @Override
        public void close() {}
      };

  /**
   * One row, whose faults leave the reader intact.
   *
   * @param id that the file has for it, as far as it can be read
   * @param content makes the record once, or throws an {@link ImportException} with its fault
   */
  record Row(Place place, Optional<String> id, Supplier<ImportRecord> content) {
    static Row bad(Place place, Optional<String> id, ImportException fault) {
      return new Row(
          place,
          id,
          () -> {
            throw fault;
          });
    }

    /** A row of a matrix. */
    static Row ofVector(Path file, long row, float[] vector) {
      Place place = Place.row(row);
      return new Row(
          place,
          Optional.empty(),
          () ->
              new ImportRecord(
                  place,
                  "",
                  true,
                  Optional.of(Vectors.checked(vector, file + ": " + place)),
                  Optional.empty(),
                  Vectors.noMetadata()));
    }
  }

  /**
   * The next row; empty after the last.
   *
   * @throws ImportException when the rest of the file cannot be read; names the line or row
   */
  Optional<Row> read() throws IOException;
}
