package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the files of an import hold together, found before anything is written: their rows, the
 * types of their columns and the dimension of their vectors. Whole columns decide, so that neither
 * the first row nor the division into parts changes what is stored.
 */
public final class Survey {
  /** With bad rows, so many vectors show which dimension is the right one. */
  private static final int DIMENSION_SAMPLE = 100;

  private static final int NOTICES_MAX = 20;

  private final InputFiles input;
  private final long limit;
  private final boolean mayEmbed;
  private final List<FileSource.Part> parts = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();
  private final Map<String, ColumnScan> columns = new HashMap<>();
  private final FileSource.Rules rules;

  /**
   * Reads text files and spreadsheets once, and the headers of other files.
   *
   * @param mayEmbed whether the collection embeds texts, or can still be created so
   * @param limit sources end after so many records; faults after them are not reported
   * @param checked takes how much of the files has been read, from 0 to 1
   * @throws ImportException when a file cannot be read or is not of its format
   */
  public Survey(
      InputFiles input,
      ImportOptions options,
      boolean mayEmbed,
      long limit,
      DoubleConsumer checked) {
    this.input = input;
    this.limit = limit;
    this.mayEmbed = mayEmbed;
    notices.addAll(input.notices());
    List<RecordFile> files = scanAll(options, checked);
    List<FolderFields> fields = FolderFields.of(input, options, notices::add);
    for (int i = 0; i < files.size(); i++) {
      Path path = input.parts().get(i).path();
      if (files.get(i).outline().rows() < limit) {
        ExportCount.requireWhole(path, files.get(i).outline().rows());
      }
      String name = files.size() == 1 ? "" : path.toString();
      parts.add(new FileSource.Part(path, name, files.get(i), fields.get(i)));
    }
    rules = new FileSource.Rules(options, limit, findTypical(options));
    note(options);
  }

  private List<RecordFile> scanAll(ImportOptions options, DoubleConsumer checked) {
    List<Supplier<RecordFile>> files = new ArrayList<>();
    double all = Math.max(1, input.bytes());
    long done = 0;
    for (InputFiles.Part part : input.parts()) {
      long before = done;
      Supplier<RecordFile> file =
          scan(part, options, share -> checked.accept((before + share * part.bytes()) / all));
      files.add(() -> withVectors(file.get(), part, options));
      done += part.bytes();
      checked.accept(done / all);
    }
    return files.stream().map(Supplier::get).toList();
  }

  private Supplier<RecordFile> scan(
      InputFiles.Part part, ImportOptions options, DoubleConsumer checked) {
    return RecordFile.scan(part.path(), part.format(), options, limit, checked, columns);
  }

  /** If nothing can embed the texts, the numbers that they have made metadata are the vectors. */
  private RecordFile withVectors(RecordFile file, InputFiles.Part part, ImportOptions options) {
    return mayEmbed || file.outline().passedOver().isEmpty()
        ? file
        : scan(part, options.withoutText(), _ -> {}).get();
  }

  private Optional<ImportRecord> findTypical(ImportOptions options) {
    List<FileSource.Part> withVectors =
        parts.stream().filter(part -> part.file().outline().mayHaveVectors()).toList();
    int wanted = options.skipBadRows() ? DIMENSION_SAMPLE : 1;
    List<ImportRecord> sample = new ArrayList<>();
    var lenient = new FileSource.Rules(options.skippingBadRows(), Long.MAX_VALUE, Optional.empty());
    try (RecordSource source = new FileSource(withVectors, lenient, _ -> {})) {
      source.first().filter(record -> record.dimension() > 0).ifPresent(sample::add);
      while (sample.size() < wanted && source.hasNext()) {
        Optional.of(source.next())
            .filter(record -> record.dimension() > 0 && !sample.contains(record))
            .ifPresent(sample::add);
      }
    } catch (ImportException e) {
      // The import reports the fault when it gets there, unless its limit ends it earlier.
    }
    Map<Integer, Long> counts =
        sample.stream()
            .collect(Collectors.groupingBy(ImportRecord::dimension, Collectors.counting()));
    return sample.stream()
        .max(Comparator.comparing(record -> counts.getOrDefault(record.dimension(), 0L)));
  }

  private void note(ImportOptions options) {
    Set<String> seen = new HashSet<>();
    for (FileSource.Part part : parts) {
      String of = part.equals(parts.getFirst()) ? "" : " (" + part.name() + ")";
      for (String notice : part.file().outline().notices()) {
        if (seen.add(notice) && (seen.size() <= NOTICES_MAX || notice.startsWith("warning: "))) {
          notices.add(notice + of);
        }
      }
    }
    ImportOptions usual = ImportOptions.defaults();
    if (ids() == IdSource.ROW_NUMBERS && !options.idField().equals(usual.idField())) {
      notices.add(
          "warning: no record has the field %s of --id-field, so the ids are row numbers"
              .formatted(options.idField()));
    }
    if (typical().isEmpty() && !options.vectorField().equals(usual.vectorField())) {
      notices.add(
          "warning: no record has a vector in the field %s of --vector-field"
              .formatted(options.vectorField()));
    }
    if (parts.size() > 1) {
      notices.add(String.format(Locale.ROOT, "%,d files have %,d rows.", parts.size(), rows()));
    }
  }

  private Stream<Outline> outlines() {
    return parts.stream().map(part -> part.file().outline());
  }

  /** What was chosen and the user may want to change, one sentence each. */
  public List<String> notices() {
    return notices;
  }

  /** Of all files, those that are no records included. */
  public long rows() {
    return outlines().mapToLong(Outline::rows).sum();
  }

  public IdSource ids() {
    return outlines()
        .filter(outline -> outline.rows() > 0)
        .map(Outline::ids)
        .reduce(IdSource::and)
        .orElse(IdSource.GIVEN);
  }

  /** The first record with a vector of the files' dimension; empty if no record has a vector. */
  public Optional<ImportRecord> typical() {
    return rules.typical();
  }

  /**
   * Starts a pass over the records; the caller closes it.
   *
   * @param rejected takes the bad rows, if the options leave them out
   */
  public RecordSource open(Consumer<RejectedRow> rejected) {
    return new FileSource(parts, rules, rejected);
  }

  /** Passes on the ids that the rows have, bad rows included, at less cost than their records. */
  public void readIds(BiConsumer<String, Place> each) {
    long left = limit;
    for (int i = 0; i < parts.size() && left > 0; i++) {
      try (RecordReader reader = parts.get(i).file().ids().open()) {
        for (var row = reader.read();
            row.isPresent();
            row = --left > 0 ? reader.read() : Optional.empty()) {
          Place place = row.get().place().in(i, parts.get(i).name());
          row.get().id().ifPresent(id -> each.accept(id, place));
        }
      } catch (IOException e) {
        throw ImportException.unreadable(parts.get(i).path(), "", e);
      }
    }
  }
}
