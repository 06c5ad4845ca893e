package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.Survey;
import io.vecraft.program.imports.TargetShape;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares the records of some files with those that a collection has at one instant, and writes
 * nothing. The files are read as an import with the same options reads them.
 */
public final class FileVerification {
  private static final int PAGE_MAX = 1_000;

  private final RestClient api;
  private final ImportFile file;
  private final String collection;
  private final FileImport.Settings settings;
  private final ImportDisplay display;

  /** How a record of the files and of the collection disagree. */
  public enum Kind {
    MISSING,
    DIFFERENT,
    ADDITIONAL
  }

  /**
   * One record that is not the same on both sides.
   *
   * @param place empty for a record that the files lack
   * @param parts that differ, such as {@code vector}
   */
  public record Difference(Kind kind, String id, Optional<Place> place, List<String> parts) {}

  /**
   * What a verification has found besides its differences.
   *
   * @param duplicates records of the files that a later one with the same id replaces
   */
  public record Result(
      long equal, long duplicates, FileImport.Findings skipped, Rejections rejected) {}

  public FileVerification(
      RestClient api,
      ImportFile file,
      String collection,
      FileImport.Settings settings,
      ImportDisplay display) {
    this.api = api;
    this.file = file;
    this.collection = collection;
    this.settings = settings;
    this.display = display;
  }

  /**
   * Compares all records.
   *
   * @param exported the definition of the collection that the files were exported from
   * @param found takes each difference
   */
  public Result run(
      WantedCollection wanted, Optional<ObjectNode> exported, Consumer<Difference> found)
      throws IOException {
    ImportTarget target = new ImportTarget(api, collection);
    // Asking again gives the server's own error for a collection that does not exist.
    JsonNode description =
        target.description().orElseGet(() -> api.get(RestClient.path(collection)));
    var additions = new SchemaAdditions(wanted.additions(target));
    TargetShape shape = TargetShape.of(description, false).declaring(additions.fields());
    Survey survey = file.survey(additions.typesIn(target), target, shape, display);
    boolean keepsLast = settings.duplicates() == FileImport.Duplicates.LAST;
    if (!keepsLast) {
      new RowNumbers(api, file, survey, display).requireApartFromIds();
    }
    boolean embedsTexts = OtherModel.embedsTexts(settings.embedTexts(), exported, target);
    var digests = new RecordDigests.Maker(description);
    var rejected = new Rejections(display);
    try (RecordSource source = survey.open(rejected);
        var entries = new SpilledDigests(source.total())) {
      try (ImportDisplay.Counter progress = display.count("records read", source.total())) {
        while (source.hasNext()) {
          ImportRecord record =
              embedsTexts
                  ? OtherModel.embedded(source.next(), file.options().textField())
                  : source.next();
          RecordDigests its = digests.of(record);
          boolean isEmbedded = its.isEmbeddedBy(target);
          entries.add(new SpilledDigests.Entry(record.id(), record.place().key(), isEmbedded, its));
          progress.add(1);
        }
      }
      addStored(target, digests, entries);
      var comparison = new Comparison(source, keepsLast, found);
      entries.read(comparison::add, comparison::finish);
      return new Result(
          comparison.equal,
          comparison.duplicates,
          FileImport.Findings.of(source.skipped()),
          rejected);
    }
  }

  /** The cursor of a scroll keeps the instant of its first page. */
  private void addStored(ImportTarget target, RecordDigests.Maker digests, SpilledDigests entries)
      throws IOException {
    ObjectNode body = RestClient.object().put("limit", Math.min(settings.batch(), PAGE_MAX));
    try (ImportDisplay.Counter progress = display.count("records compared", target.count())) {
      Consumer<ImportRecord> add =
          record -> {
            entries.add(
                new SpilledDigests.Entry(
                    record.id(), SpilledDigests.Entry.STORED, false, digests.of(record)));
            progress.add(1);
          };
      Optional<String> cursor;
      do {
        cursor = StoredRecords.read(api, collection, "scroll", body, add);
        cursor.ifPresent(next -> body.put("cursor", next));
      } while (cursor.isPresent());
    }
  }

  /** Takes the entries of the files, and then the stored ones with the same ids. */
  private static final class Comparison {
    private final RecordSource source;
    private final boolean keepsLast;
    private final Consumer<Difference> found;
    private final Map<String, SpilledDigests.Entry> open = new LinkedHashMap<>();
    private long equal;
    private long duplicates;

    /**
     * @param keepsLast whether a record is meant to replace one of another file
     */
    Comparison(RecordSource source, boolean keepsLast, Consumer<Difference> found) {
      this.keepsLast = keepsLast;
      this.source = source;
      this.found = found;
    }

    void add(SpilledDigests.Entry entry) {
      if (entry.place() != SpilledDigests.Entry.STORED) {
        SpilledDigests.Entry earlier = open.put(entry.id(), entry);
        if (earlier != null
            && (keepsLast || Place.partOf(earlier.place()) == Place.partOf(entry.place()))) {
          duplicates++;
        } else if (earlier != null) {
          report(Kind.MISSING, earlier, List.of());
        }
        return;
      }
      SpilledDigests.Entry given = open.remove(entry.id());
      if (given == null) {
        found.accept(new Difference(Kind.ADDITIONAL, entry.id(), Optional.empty(), List.of()));
        return;
      }
      List<String> parts = given.digests().differences(entry.digests(), given.isEmbedded());
      if (parts.isEmpty()) {
        equal++;
      } else {
        report(Kind.DIFFERENT, given, parts);
      }
    }

    void finish() {
      open.values().forEach(given -> report(Kind.MISSING, given, List.of()));
      open.clear();
    }

    private void report(Kind kind, SpilledDigests.Entry given, List<String> parts) {
      found.accept(
          new Difference(kind, given.id(), Optional.of(source.place(given.place())), parts));
    }
  }
}
