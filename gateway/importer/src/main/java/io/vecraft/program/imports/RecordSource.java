package io.vecraft.program.imports;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The records of a file in their order, read as they are asked for. For use by one thread, but for
 * {@link #fractionRead}.
 *
 * <p>{@link #hasNext} and {@link #next} throw {@link ImportException} that names the line or row
 * when the file is not what it should be.
 */
public interface RecordSource extends Iterator<ImportRecord>, AutoCloseable {

  /** How many records there are, when the format says so without being read. */
  OptionalLong totalHint();

  /** How much of the file has been read, from 0 to 1; never decreases. Any thread may ask. */
  double fractionRead();

  /**
   * What the reader chose and the user may want to change, one sentence each: the separator, the
   * encoding, the types of columns, columns and lines that were left out. Complete once the source
   * is open.
   */
  List<String> notices();

  /** The only field with lists of floats, where it became metadata because there is a text. */
  default Optional<String> passedOver() {
    return Optional.empty();
  }

  /** The first record of the file, however far it has been read; empty when it holds none. */
  Optional<ImportRecord> first();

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
