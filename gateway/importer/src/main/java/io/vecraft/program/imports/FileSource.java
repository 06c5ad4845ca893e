package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;

/** The records of a reader, one of them read ahead. */
final class FileSource implements RecordSource {
  private static final int SKIPPED_SHOWN = 3;

  private final Path file;
  private final RecordReader reader;
  private final boolean skipEmpty;
  private final List<Place> firstSkipped = new ArrayList<>();
  private final Optional<ImportRecord> first;
  private Optional<ImportRecord> ahead;
  private volatile double fraction;
  private long skipped;
  private long left;
  private Optional<ImportRecord> measured = Optional.empty();

  /**
   * Takes over the reader, and closes it when its first record cannot be read.
   *
   * @param skipEmpty whether records without a vector or text are left out
   * @param limit nothing is read after so many records
   */
  FileSource(Path file, RecordReader reader, boolean skipEmpty, long limit) throws IOException {
    this.left = limit;
    this.file = file;
    this.reader = reader;
    this.skipEmpty = skipEmpty;
    try {
      first = read();
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
    ahead = first;
    first.ifPresent(this::refuseOtherDimension);
  }

  private Optional<ImportRecord> read() throws IOException {
    while (true) {
      try {
        return reader.read();
      } catch (EmptyRecordException e) {
        if (!skipEmpty) {
          throw e;
        }
        skipped++;
        if (firstSkipped.size() < SKIPPED_SHOWN) {
          firstSkipped.add(e.place());
        }
      }
    }
  }

  /** All vectors of a file have as many numbers as its first one. */
  private void refuseOtherDimension(ImportRecord record) {
    if (record.vector().isEmpty()) {
      return;
    }
    measured = measured.isPresent() ? measured : Optional.of(record);
    int expected = measured.flatMap(ImportRecord::vector).map(vector -> vector.length).orElse(0);
    int dimension = record.vector().get().length;
    if (dimension != expected) {
      throw new ImportException(
          "%s: %s has a vector of %d numbers, %s one of %d"
              .formatted(
                  file,
                  record.place(),
                  dimension,
                  measured.map(ImportRecord::place).map(Place::toString).orElse(""),
                  expected));
    }
  }

  @Override
  public OptionalLong totalHint() {
    return reader.total();
  }

  @Override
  public double fractionRead() {
    return fraction;
  }

  @Override
  public List<String> notices() {
    return reader.notices();
  }

  @Override
  public Optional<String> passedOver() {
    return reader.passedOver();
  }

  @Override
  public Optional<ImportRecord> first() {
    return first;
  }

  @Override
  public Skipped skipped() {
    return new Skipped(skipped, List.copyOf(firstSkipped));
  }

  @Override
  public boolean hasNext() {
    return ahead.isPresent();
  }

  @Override
  public ImportRecord next() {
    ImportRecord record = ahead.orElseThrow(NoSuchElementException::new);
    try {
      ahead = --left > 0 ? read() : Optional.empty();
    } catch (IOException e) {
      throw ImportException.unreadable(file, " after " + record.place(), e);
    }
    ahead.ifPresent(this::refuseOtherDimension);
    fraction = ahead.isEmpty() ? 1 : Math.clamp(reader.fraction(), fraction, 1);
    return record;
  }

  @Override
  public void close() {
    try {
      reader.close();
    } catch (IOException e) {
      throw new ImportException(file + " cannot be closed: " + e.getMessage(), e);
    }
  }
}
