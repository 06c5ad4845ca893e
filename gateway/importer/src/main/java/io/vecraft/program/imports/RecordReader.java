package io.vecraft.program.imports;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What a format has to provide; {@link FileSource} makes a {@link RecordSource} of it. */
interface RecordReader extends Closeable {

  /**
   * The next record; empty after the last.
   *
   * @throws ImportException when the file is not what it should be; names the line or row
   */
  Optional<ImportRecord> read() throws IOException;

  /** How much of the file has been read, from 0 to 1. */
  double fraction();

  default OptionalLong total() {
    return OptionalLong.empty();
  }

  /** See {@link RecordSource#passedOver}. */
  default Optional<String> passedOver() {
    return Optional.empty();
  }

  default List<String> notices() {
    return List.of();
  }
}
