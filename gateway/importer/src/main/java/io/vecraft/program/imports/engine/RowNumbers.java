package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.imports.IdSource;
import io.vecraft.program.imports.ImportException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.NestedField;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.Survey;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses an import whose row numbers would replace other records: those of its own files that have
 * such ids, or those that another file has stored in the collection.
 *
 * <p>The stored records count as those of the same file if at least half of them still are among
 * its rows, so that an import can be repeated after the file was corrected.
 */
final class RowNumbers {
  private static final int SAMPLE = 500;
  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");
  private static final Pattern ID_NAME =
      Pattern.compile(".*((?i:(^|[^a-z])(id|oid|uuid|key|pk|sku))|[a-z]I[dD])");

  private final RestClient api;
  private final ImportFile file;
  private final Survey survey;
  private final ImportDisplay display;

  RowNumbers(RestClient api, ImportFile file, Survey survey, ImportDisplay display) {
    this.api = api;
    this.file = file;
    this.survey = survey;
    this.display = display;
  }

  /** Refuses files in which a record has the id that another one gets as its row number. */
  void requireApartFromIds() {
    if (survey.ids() != IdSource.MIXED) {
      return;
    }
    String prefix = file.options().idPrefix();
    BitSet given = new BitSet();
    BitSet numbered = new BitSet();
    Optional<ImportRecord> first = Optional.empty();
    try (RecordSource source = survey.open(_ -> {});
        ImportDisplay.Counter checked = display.count("ids checked", source.total())) {
      while (source.hasNext()) {
        ImportRecord record = source.next();
        checked.add(1);
        first = first.or(() -> Optional.of(record).filter(ImportRecord::isNumbered));
        String rest = record.id().startsWith(prefix) ? record.id().substring(prefix.length()) : "";
        // An id above all row numbers equals none of them, and would only take memory.
        if (NUMBER.matcher(rest).matches()
            && (record.isNumbered() || Integer.parseInt(rest) < survey.rows())) {
          (record.isNumbered() ? numbered : given).set(Integer.parseInt(rest));
        }
      }
    }
    if (first.isEmpty()) {
      return;
    }
    String without =
        String.format(
            Locale.ROOT,
            "records without an id (%,d, first: %s) get their row numbers",
            numbered.cardinality(),
            first.get().place());
    given.and(numbered);
    if (!given.isEmpty()) {
      throw new ImportException(
          "%s: %s, and another record has the id %s already; give every record an id, or keep them apart with --id-prefix TEXT"
              .formatted(file.path(), without, display.printable(prefix + given.nextSetBit(0))));
    }
    display.note("warning: " + without + " as ids; --id-prefix TEXT marks them");
  }

  /**
   * Refuses row numbers that are the ids of another file's records in the collection.
   *
   * @param prepare what the import does to a record before it is sent
   */
  void requireApartFromStored(ImportTarget target, UnaryOperator<ImportRecord> prepare)
      throws IOException {
    if (survey.ids() == IdSource.GIVEN || target.description().isEmpty() || target.count() == 0) {
      return;
    }
    var digests = new RecordDigests.Maker(target.description().get());
    try (RecordSource source = survey.open(_ -> {});
        ImportDisplay.Counter checked = display.count("ids checked", source.total())) {
      while (source.hasNext()) {
        List<ImportRecord> rows = new ArrayList<>();
        while (source.hasNext() && rows.size() < SAMPLE) {
          Optional.of(source.next())
              .filter(ImportRecord::isNumbered)
              .map(prepare)
              .ifPresent(rows::add);
          checked.add(1);
        }
        List<ImportRecord> stored = stored(target, rows);
        if (!stored.isEmpty()) {
          compare(target, rows, stored, digests);
          return;
        }
      }
    }
  }

  private List<ImportRecord> stored(ImportTarget target, List<ImportRecord> rows)
      throws IOException {
    List<ImportRecord> stored = new ArrayList<>();
    if (!rows.isEmpty()) {
      ObjectNode body = RestClient.object();
      rows.stream().map(ImportRecord::id).forEach(body.putArray("ids")::add);
      StoredRecords.read(api, target.name(), "get", body, stored::add);
    }
    return stored;
  }

  private void compare(
      ImportTarget target,
      List<ImportRecord> rows,
      List<ImportRecord> stored,
      RecordDigests.Maker digests) {
    Set<Long> known = new HashSet<>();
    for (ImportRecord row : rows) {
      RecordDigests its = digests.of(row);
      List<Long> content = content(its);
      // Rows of different files often have equal metadata, so it counts only where it is all.
      known.addAll(content.isEmpty() ? List.of(its.metadata()) : content);
    }
    List<ImportRecord> lost =
        stored.stream()
            .filter(record -> {
              RecordDigests its = digests.of(record);
              return !known.contains(its.metadata()) && Collections.disjoint(known, content(its));
            })
            .toList();
    if (lost.isEmpty()) {
      return;
    }
    String replace =
        "row numbers replace other records of %s, such as that with id %s"
            .formatted(target.name(), display.printable(lost.getFirst().id()));
    String keep =
        "Name the ids with --id-field %s, or keep both with --id-prefix TEXT"
            .formatted(idField(rows));
    if (2 * lost.size() > stored.size()) {
      throw new ImportException(
          "%s: records without ids are refused, because their %s. %s; --duplicates last replaces them"
              .formatted(file.path(), replace, keep));
    }
    display.note("warning: %s. %s".formatted(replace, keep));
  }

  private static List<Long> content(RecordDigests digests) {
    return Stream.of(digests.vector(), digests.vectors(), digests.text())
        .filter(digest -> digest != RecordDigests.NONE)
        .toList();
  }

  /** The field that looks like the id of the rows, as a word of a command. */
  static String idField(List<ImportRecord> rows) {
    List<ObjectNode> all = rows.stream().map(ImportRecord::metadata).toList();
    return NestedField.paths(all.getFirst(), value -> value.isTextual() || value.isIntegralNumber())
        .filter(path -> ID_NAME.matcher(path).matches())
        .filter(path ->
            all.stream().flatMap(row -> new NestedField(path).get(row).stream()).distinct().count()
                == all.size())
        .findFirst()
        .map(ShellWords::quoted)
        .orElse("FIELD");
  }
}
