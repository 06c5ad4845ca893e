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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses an import whose row numbers would replace other records: those of its own files that have
 * such ids, or those that another file has stored in the collection.
 *
 * <p>The stored records with the numbers of a file count as its own if at least half of them still
 * are among the rows of the import, so that it can be repeated after a correction.
 */
final class RowNumbers {
  private static final int PAGE = 500;

  /** So many changed records are looked for among the rows, which bounds the memory. */
  private static final int EXAMINED_MAX = 200_000;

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
    var comparison = new Comparison(target, prepare);
    readNumbered(comparison::compare);
    if (!comparison.shares.isEmpty()) {
      readNumbered(comparison::search);
      comparison.conclude();
    }
  }

  private interface Page {
    void take(List<ImportRecord> rows) throws IOException;
  }

  private void readNumbered(Page each) throws IOException {
    try (RecordSource source = survey.open(_ -> {});
        ImportDisplay.Counter checked = display.count("ids checked", source.total())) {
      List<ImportRecord> rows = new ArrayList<>();
      while (source.hasNext()) {
        Optional.of(source.next()).filter(ImportRecord::isNumbered).ifPresent(rows::add);
        checked.add(1);
        if (rows.size() == PAGE || (!source.hasNext() && !rows.isEmpty())) {
          each.take(rows);
          rows = new ArrayList<>();
        }
      }
    }
  }

  /**
   * What a record is recognized by.
   *
   * @param traits its vector, its named vectors and its text, as far as it has them
   */
  private record Keys(long whole, List<Long> traits) {
    static Keys of(RecordDigests its, boolean isEmbedded) {
      List<Long> traits =
          Stream.of(isEmbedded ? RecordDigests.NONE : its.vector(), its.vectors(), its.text())
              .filter(digest -> digest != RecordDigests.NONE)
              .toList();
      // Digests of parts are odd, so the whole equals none of them.
      return new Keys(
          2 * traits.stream().reduce(its.metadata(), (sum, trait) -> 31 * sum + trait), traits);
    }

    Stream<Long> all() {
      return Stream.concat(Stream.of(whole), traits.stream());
    }
  }

  /** A stored record that differs from the row with its number. */
  private record Changed(String id, Keys keys) {}

  /** How many changed records and how many rows have a key. */
  private static final class Share {
    private int stored;
    private int rows;
  }

  /** The stored records that have the numbers of one file. */
  private static final class OfFile {
    private final List<Changed> examined = new ArrayList<>();
    private Optional<String> firstUnexamined = Optional.empty();
    private long stored;
    private long changed;
  }

  /** Finds the changed records in a first pass over the rows, and looks for them in a second. */
  private final class Comparison {
    private final ImportTarget target;
    private final UnaryOperator<ImportRecord> prepare;
    private final RecordDigests.Maker digests;
    private final Map<Integer, OfFile> files = new TreeMap<>();
    private final Map<Long, Share> shares = new HashMap<>();
    private String idField = "";

    Comparison(ImportTarget target, UnaryOperator<ImportRecord> prepare) {
      this.target = target;
      this.prepare = prepare;
      this.digests = new RecordDigests.Maker(target.description().orElseThrow());
    }

    void compare(List<ImportRecord> rows) throws IOException {
      idField = idField.isEmpty() ? idField(rows) : idField;
      Map<String, ImportRecord> stored = new HashMap<>();
      ObjectNode body = RestClient.object();
      rows.stream().map(ImportRecord::id).forEach(body.putArray("ids")::add);
      StoredRecords.read(
          api, target.name(), "get", body, record -> stored.put(record.id(), record));
      for (ImportRecord row : rows) {
        Optional.ofNullable(stored.get(row.id())).ifPresent(record -> compare(row, record));
      }
    }

    private void compare(ImportRecord row, ImportRecord stored) {
      OfFile own = files.computeIfAbsent(row.place().part(), _ -> new OfFile());
      own.stored++;
      RecordDigests given = digests.of(prepare.apply(row));
      boolean isEmbedded = given.isEmbeddedBy(target);
      Keys keys = Keys.of(digests.of(stored), isEmbedded);
      if (keys.equals(Keys.of(given, isEmbedded))) {
        return;
      }
      if (own.changed++ <= EXAMINED_MAX / file.input().parts().size()) {
        own.examined.add(new Changed(row.id(), keys));
        keys.all().forEach(key -> shares.computeIfAbsent(key, _ -> new Share()).stored++);
      } else if (own.firstUnexamined.isEmpty()) {
        own.firstUnexamined = Optional.of(row.id());
      }
    }

    void search(List<ImportRecord> rows) {
      for (ImportRecord row : rows) {
        RecordDigests its = digests.of(prepare.apply(row));
        Keys.of(its, false)
            .all()
            .map(shares::get)
            .filter(Objects::nonNull)
            .forEach(share -> share.rows++);
      }
    }

    /** Whether a row equals the record, or is the only one to share one of its first traits. */
    private boolean isAmongRows(Changed record, int traits) {
      return share(record.keys().whole()).rows > 0
          || record.keys().traits().stream()
              .limit(traits)
              .map(this::share)
              .anyMatch(share -> share.rows == 1 && share.stored == 1);
    }

    private Share share(long key) {
      return Objects.requireNonNull(shares.get(key));
    }

    void conclude() {
      for (OfFile own : files.values()) {
        List<Changed> lost =
            own.examined.stream()
                .filter(record -> !isAmongRows(record, Integer.MAX_VALUE))
                .toList();
        if (2 * own.changed * lost.size() > own.stored * own.examined.size()) {
          throw new ImportException(
              "%s: records without ids are refused, because their %s; --duplicates last replaces them"
                  .formatted(file.path(), replaces(lost.getFirst().id())));
        }
      }
      // A record whose text remains may still lose its vector.
      files.values().stream()
          .flatMap(own ->
              Stream.concat(
                  own.examined.stream().filter(record -> !isAmongRows(record, 1)).map(Changed::id),
                  own.firstUnexamined.stream()))
          .findFirst()
          .ifPresent(id -> display.note("warning: " + replaces(id)));
    }

    private String replaces(String id) {
      return "row numbers replace other records of %s, such as that with id %s. Name the ids with --id-field %s, or keep both with --id-prefix TEXT"
          .formatted(target.name(), display.printable(id), idField);
    }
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
