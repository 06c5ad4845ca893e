package io.vecraft.program.imports;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The records of the files of an import in their order, read as they are asked for. For use by one
 * thread.
 *
 * <p>{@link #next} throws {@link ImportException} that names the line or row when a file is not
 * what it should be.
 */
public interface RecordSource extends Iterator<ImportRecord>, AutoCloseable {

  /** How many rows will be read, those that are left out included. */
  long total();

  /** The first record, however far the source has been read; empty when it holds none. */
  Optional<ImportRecord> first();

  /** The place of a record that has been read, by its {@link Place#key}. */
  Place place(long key);

  /** The records without a vector or text that were left out so far. */
  default Skipped skipped() {
    return new Skipped(0, List.of());
  }

  /**
   * Records that were left out.
   *
   * @param first places of the first ones
   */
  record Skipped(long count, List<Place> first) {}

  @Override
  void close();
}
