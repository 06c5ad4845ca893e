package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The records of one file after the other, one of them read ahead. Rows are numbered through all
 * files, also those that are left out, so that an id does not depend on the options that skip.
 */
final class FileSource implements RecordSource {
  static final String SKIP_HINT = "; --skip-bad-rows leaves such rows out";
  private static final int SKIPPED_SHOWN = 3;
  private static final String WITHOUT_VECTOR =
      "there is no vector, although other records have one, so none is stored; --skip-empty leaves"
          + " such records out, and --embedding MODEL embeds their texts";

  private final List<Part> parts;
  private final Rules rules;
  private final Consumer<RejectedRow> rejected;
  private final Map<Integer, Place> firstPlaces = new HashMap<>();
  private final List<Place> firstSkipped = new ArrayList<>();
  private final Optional<ImportRecord> first;
  private Optional<RecordReader> reader = Optional.empty();
  private Optional<Place> last = Optional.empty();
  private Optional<ImportRecord> ahead;
  private int part;
  private long row;
  private long skipped;
  private long left;

  /**
   * One of the files.
   *
   * @param name for places; empty if it is the only file
   * @param fields that its folders give to each of its records
   */
  record Part(Path path, String name, RecordFile file, FolderFields fields) {}

  /**
   * Which rows become records.
   *
   * @param limit nothing is read after so many records
   * @param typical a record whose dimension all vectors must have
   */
  record Rules(ImportOptions options, long limit, Optional<ImportRecord> typical) {
    /** Whether nothing would embed a text, because the collection gets the files' vectors. */
    boolean dropsTexts() {
      return typical.isPresent() && !options.shape().embeds() && !options.shape().indexesOnly();
    }
  }

  /**
   * @param rejected takes the bad rows, if the options leave them out
   */
  FileSource(List<Part> parts, Rules rules, Consumer<RejectedRow> rejected) {
    this.parts = parts;
    this.rules = rules;
    this.rejected = rejected;
    this.left = rules.limit();
    try {
      first = read();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    ahead = first;
  }

  private Optional<ImportRecord> read() {
    for (var next = nextRow(); next.isPresent(); next = nextRow()) {
      Place place = next.get().place().in(part, parts.get(part).name());
      firstPlaces.putIfAbsent(part, place);
      try {
        Optional<ImportRecord> record = record(next.get(), place, row++);
        if (record.isPresent()) {
          return record;
        }
        skip(place);
      } catch (ImportException fault) {
        leaveOut(next.get(), place, fault);
      }
    }
    return Optional.empty();
  }

  private Optional<RecordReader.Row> nextRow() {
    while (part < parts.size()) {
      try {
        if (reader.isEmpty()) {
          reader = Optional.of(parts.get(part).file().opener().open());
        }
        Optional<RecordReader.Row> next = reader.get().read();
        last = next.map(RecordReader.Row::place);
        if (next.isPresent()) {
          return next;
        }
      } catch (IOException e) {
        throw ImportException.unreadable(
            parts.get(part).path(), last.map(place -> " after " + place).orElse(""), e);
      }
      close();
      part++;
    }
    return Optional.empty();
  }

  /** Empty if the row is skipped because it lacks a vector. */
  private Optional<ImportRecord> record(RecordReader.Row given, Place place, long number) {
    ImportRecord read = given.content().get();
    ImportRecord record =
        read.at(place, read.isNumbered() ? rules.options().idPrefix() + number : read.id());
    refuseOtherDimension(record, given.place());
    if (record.vector().isEmpty() && record.text().isPresent() && rules.dropsTexts()) {
      if (rules.options().skipEmpty() && record.vectorsJson().isEmpty()) {
        return Optional.empty();
      }
      record = record.withoutText().withWarning(WITHOUT_VECTOR);
    }
    return Optional.of(parts.get(part).fields().addedTo(record));
  }

  private void refuseOtherDimension(ImportRecord record, Place own) {
    if (record.vector().isEmpty() || rules.typical().isEmpty()) {
      return;
    }
    ImportRecord typical = rules.typical().get();
    if (record.dimension() != typical.dimension()) {
      throw new ImportException(
          "%s has a vector of %d numbers, %s one of %d"
              .formatted(where(own), record.dimension(), typical.place(), typical.dimension()));
    }
  }

  private String where(Place own) {
    return parts.get(part).path() + ": " + own;
  }

  private void leaveOut(RecordReader.Row given, Place place, ImportException fault) {
    boolean isEmpty = fault instanceof EmptyRecordException;
    String message = String.valueOf(fault.getMessage());
    if (isEmpty && rules.options().skipEmpty()) {
      skip(place);
    } else if (rules.options().skipBadRows()) {
      String reason =
          message.replaceFirst("^" + Pattern.quote(where(given.place())) + "[:,]? ", "");
      rejected.accept(new RejectedRow(place.toString(), given.id(), reason));
    } else {
      throw isEmpty ? fault : new ImportException(message + SKIP_HINT, fault);
    }
  }

  private void skip(Place place) {
    skipped++;
    if (firstSkipped.size() < SKIPPED_SHOWN) {
      firstSkipped.add(place);
    }
  }

  @Override
  public long total() {
    return Math.min(rules.limit(), parts.stream().mapToLong(p -> p.file().outline().rows()).sum());
  }

  @Override
  public Optional<ImportRecord> first() {
    return first;
  }

  @Override
  public Place place(long key) {
    return Objects.requireNonNull(firstPlaces.get(Place.partOf(key))).at(key);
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
    ahead = --left > 0 ? read() : Optional.empty();
    return record;
  }

  @Override
  public void close() {
    try {
      if (reader.isPresent()) {
        reader.get().close();
      }
    } catch (IOException e) {
      throw new ImportException(parts.get(part).path() + " cannot be closed: " + e.getMessage(), e);
    } finally {
      reader = Optional.empty();
    }
  }
}
