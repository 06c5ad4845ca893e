package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.failure.AdvisedException;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.IdSource;
import io.vecraft.program.imports.ImportException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.Survey;
import io.vecraft.program.imports.TargetShape;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Writes the records of some files into a collection, which it creates or extends first.
 *
 * <p>A run that was interrupted resumes where it stopped when the same import is started again;
 * what had been sent but not acknowledged is sent with the same request ids, so that it is written
 * once. A run after a finished one writes every record again, which leaves the collection as it
 * was.
 */
public final class FileImport {
  private final RestClient api;
  private final ImportFile file;
  private final ImportTarget target;
  private final Settings settings;
  private final ImportDisplay display;
  private final Rejections rejected;

  /** What the user has said about records that get the same id. */
  public enum Duplicates {
    /** The last record of an id in a file stays, but no record of another file is replaced. */
    UNSTATED,
    LAST,
    REFUSE
  }

  /**
   * How records are written.
   *
   * @param batch records of one request
   * @param concurrency requests at the same time
   * @param restart whether an interrupted import starts over
   * @param awaitIndex whether it returns only once the vectors are in the index
   * @param embedTexts whether texts are embedded although the file has vectors
   */
  public record Settings(
      int batch,
      int concurrency,
      Duplicates duplicates,
      boolean restart,
      boolean awaitIndex,
      boolean embedTexts) {}

  /**
   * What an import has done.
   *
   * @param imported records that this run has sent
   * @param inCollection records that the collection has afterwards
   * @param duplicates records that a later one with the same id has replaced
   * @param skipped records without a vector or a text
   * @param rejected bad rows
   * @param first the first record of the file
   */
  public record Result(
      long imported,
      long inCollection,
      Findings duplicates,
      Findings skipped,
      Rejections rejected,
      Optional<ImportRecord> first) {}

  /** How many records of a kind the file has, and the places of the first ones. */
  public record Findings(long count, List<String> places) {
    static Findings of(RecordSource.Skipped skipped) {
      return new Findings(skipped.count(), skipped.first().stream().map(Place::toString).toList());
    }

    /** {@code 5 (line 3, line 8, line 9, ...)}. */
    @Override
    public String toString() {
      String more = count > places.size() ? ", ..." : "";
      return String.format(Locale.ROOT, "%,d (%s%s)", count, String.join(", ", places), more);
    }
  }

  /** Asks the server for the collection, which need not exist. */
  public FileImport(
      RestClient api,
      ImportFile file,
      String collection,
      Settings settings,
      ImportDisplay display) {
    this.api = api;
    this.file = file;
    this.target = new ImportTarget(api, collection);
    this.settings = settings;
    this.display = display;
    this.rejected = new Rejections(display);
  }

  /**
   * Imports the file.
   *
   * @param exported the definition of the collection that the file was exported from
   * @throws AdvisedException with what is stored and how to continue, if writing fails
   */
  public Result run(WantedCollection wanted, Optional<ObjectNode> exported)
      throws IOException, InterruptedException {
    boolean exists = target.description().isPresent();
    if (exists && api.tenant().isPresent() && !target.hasTenancy()) {
      throw new UsageException(
          "--tenant: collection %s was created without tenancy".formatted(target.name()));
    }
    SchemaAdditions additions = new SchemaAdditions(exists ? wanted.additions(target) : Map.of());
    Optional<ImportState> known = Optional.empty();
    if (exists) {
      additions.requireStored(target);
      exported.ifPresent(this::warnOfOtherMetric);
      // What was read with other types is read and sent again.
      boolean fromStart = settings.restart() || !additions.isEmpty();
      known = Optional.of(state(() -> additions.typesIn(target), fromStart, exported));
    }
    JsonNode planned =
        target.description().orElseGet(() -> wanted.definition(exported, Optional.empty()));
    Map<String, FieldType> types =
        known
            .map(ImportState::types)
            .orElseGet(() -> ImportTarget.declared(planned.path("schema")));
    Survey survey =
        file.survey(
            types,
            target,
            TargetShape.of(planned, !exists && exported.isEmpty()).declaring(additions.fields()),
            display);
    boolean resumes = known.filter(state -> state.acknowledged() > 0).isPresent();
    if (!resumes && settings.duplicates() != Duplicates.LAST) {
      checkRowNumbers(survey, exported);
    }
    if (settings.duplicates() == Duplicates.REFUSE) {
      refuseDuplicates(survey);
    } else if (!resumes && settings.duplicates() == Duplicates.UNSTATED) {
      refuseIdsOfSeveralFiles(survey);
    }
    extendSchema(additions, survey);
    try (RecordSource source = survey.open(rejected)) {
      if (source.first().isEmpty() && (exported.isEmpty() || rejected.count() > 0)) {
        throw new UsageException(
            file.path()
                + (source.skipped().count() > 0
                    ? " holds no records with a vector or a text"
                    : " holds no records"));
      }
      JsonNode definition =
          exists ? planned : wanted.definition(exported, survey.typical().or(source::first));
      if (settings.embedTexts() && !definition.hasNonNull("embedding")) {
        throw new UsageException(
            "--embed-texts: collection %s has no embedding; name a new --collection and its --embedding"
                .formatted(target.name()));
      }
      // A split never divides a tenant.
      if (!resumes && target.tenant().isEmpty()) {
        ShardAdvice.of(definition, source.total()).ifPresent(display::note);
      }
      if (!exists) {
        create((ObjectNode) definition, exported.isEmpty());
      }
      ImportState state =
          known.isPresent() ? known.get() : state(() -> types, settings.restart(), exported);
      return write(source, state, newRun(survey, exported));
    }
  }

  private void checkRowNumbers(Survey survey, Optional<ObjectNode> exported) throws IOException {
    var numbers = new RowNumbers(api, file, survey, display);
    numbers.requireApartFromIds();
    numbers.requireApartFromStored(
        target,
        embedsTexts(exported)
            ? record -> OtherModel.embedded(record, file.options().textField())
            : record -> record);
  }

  /** The export of a tenant may become a collection of its own, and the reverse. */
  private void create(ObjectNode definition, boolean byOptions) {
    if (api.tenant().isPresent()) {
      definition.put("tenancy", true);
    } else {
      definition.remove("tenancy");
    }
    try {
      target.create(definition);
    } catch (ApiException e) {
      if (byOptions
          && definition.has("annotations")
          && (e.code().equals("unknown_field") || e.code().equals("conflict"))) {
        // An earlier release, also as one process of a cluster, ranks by the embedding alone.
        create(definition.without(List.of("annotations", "text_fields")), false);
        return;
      }
      if (e.status() != 403) {
        throw e;
      }
      throw new AdvisedException(
          e,
          "Collection %s does not exist, and this key may not create it. With a key that may: vecraft collection create %s"
              .formatted(target.name(), ShellWords.quoted(target.name())));
    }
    display.note("Created collection %s: %s".formatted(target.name(), definition));
    if (definition.at("/embedding/provider").asText().equals("hashing")
        && !definition.has("text_fields")) {
      display.note(
          ("The embedding hashing only counts words. Ranking by words, with highlights, needs:"
                  + " vecraft collection alter %s --text-fields text. Ranking by meaning needs an"
                  + " import with --embedding MODEL.")
              .formatted(ShellWords.quoted(target.name())));
    } else if (byOptions && definition.has("annotations")) {
      display.note(
          "Searches rank by words (BM25). Ranking by meaning needs an import with --embedding MODEL.");
    }
  }

  private void extendSchema(SchemaAdditions additions, Survey survey) {
    if (additions.isEmpty()) {
      return;
    }
    if (!file.options().skipBadRows()) {
      try (RecordSource source = survey.open(_ -> {})) {
        additions.requireRecords(file.path(), source, display);
      }
    }
    target.extend(additions.fields());
    display.note("Added to the schema of %s: %s".formatted(target.name(), additions));
  }

  private void warnOfOtherMetric(ObjectNode exported) {
    JsonNode described = target.description().orElseThrow();
    String metric = described.path("actual_metric").asText(described.path("metric").asText());
    String before = exported.path("metric").asText(metric);
    if (!before.equals(metric)) {
      display.note(
          "warning: %s was exported from a collection with metric %s; %s has metric %s"
              .formatted(file.path(), before, target.name(), metric));
    }
  }

  private boolean embedsTexts(Optional<ObjectNode> exported) {
    return OtherModel.embedsTexts(settings.embedTexts(), exported, target);
  }

  private ImportState state(
      Supplier<Map<String, FieldType>> types, boolean fromStart, Optional<ObjectNode> exported)
      throws IOException {
    return ImportState.open(
        ImportState.directory(),
        api.endpoint()
            + " "
            + target.name()
            + " "
            + target.id()
            + target.tenant().map(t -> "/" + t).orElse("")
            + (embedsTexts(exported) ? " embedded" : ""),
        file.input().paths(),
        settings.batch(),
        file.options(),
        types,
        fromStart);
  }

  private void refuseDuplicates(Survey survey) {
    try (RecordSource source = survey.open(_ -> {});
        DuplicateIds ids = new DuplicateIds();
        ImportDisplay.Counter checked = display.count("ids checked", source.total())) {
      while (source.hasNext()) {
        checked.add(1);
        ImportRecord record = source.next();
        ids.add(record.id(), record.place().key());
      }
      Findings found = duplicates(source::place, ids.report());
      if (found.count() > 0) {
        throw new ImportException("%s: duplicate ids: %s".formatted(file.path(), found));
      }
    }
  }

  /** Parts that each count their ids from the start would replace each other. */
  private void refuseIdsOfSeveralFiles(Survey survey) {
    if (file.input().parts().size() == 1 || survey.ids() == IdSource.ROW_NUMBERS) {
      return;
    }
    Map<Integer, Place> places = new HashMap<>();
    try (DuplicateIds ids = new DuplicateIds();
        ImportDisplay.Counter checked =
            display.count("ids checked", Math.min(survey.rows(), file.limit()))) {
      survey.readIds((id, place) -> {
        checked.add(1);
        places.putIfAbsent(place.part(), place);
        ids.add(id, place.key());
      });
      Findings found =
          duplicates(
              key -> Objects.requireNonNull(places.get(Place.partOf(key))).at(key),
              ids.report(r -> Place.partOf(r.place()) != Place.partOf(r.earlier())));
      if (found.count() > 0) {
        throw new ImportException(
            "%s: ids that are in several files: %s. Name other ids with --id-field FIELD, or keep the last record of an id with --duplicates last"
                .formatted(file.path(), found));
      }
    }
  }

  private static Findings duplicates(LongFunction<Place> places, DuplicateIds.Report report) {
    return new Findings(
        report.count(),
        report.first().stream()
            .map(r -> places.apply(r.place()) + " repeats " + places.apply(r.earlier()))
            .toList());
  }

  private void noteRowNumbers(RecordSource source) {
    source
        .first()
        .filter(first -> first.isNumbered() && !first.metadata().isEmpty())
        .filter(_ -> file.options().idPrefix().isEmpty())
        .ifPresent(first ->
            display.note(
                "The ids are row numbers. For ids of the file use --id-field %s."
                    .formatted(RowNumbers.idField(List.of(first)))));
  }

  private ImportRun newRun(Survey survey, Optional<ObjectNode> exported) {
    var run =
        new ImportRun(
            api, display, target.name(), settings.batch(), settings.concurrency(), file.limit());
    if (target.hasLocalModel()) {
      run.sendFewTexts();
    }
    if (target.description().orElseThrow().path("embedding").has("passages")) {
      run.sendLittleText();
    }
    if (embedsTexts(exported)) {
      if (!settings.embedTexts()) {
        display.note(
            "The texts are embedded: %s has another embedding than the exported collection."
                .formatted(target.name()));
      }
      run.prepareWith(record -> OtherModel.embedded(record, file.options().textField()));
    } else if (target.embeds()
        && exported.filter(old -> !old.hasNonNull("embedding")).isPresent()) {
      display.note(
          "warning: the exported collection had no embedding, and its vectors stay. If the embedding of %s makes other ones, import with --embed-texts"
              .formatted(target.name()));
    }
    target
        .description()
        .flatMap(DefaultExpiry::of)
        .map(expiry -> new UntimedRecords(expiry, exported, display))
        .ifPresent(run::prepareWith);
    int dimension = target.description().orElseThrow().path("dimension").asInt();
    // With another dimension the server would refuse all records, one request for each.
    boolean fits =
        embedsTexts(exported) || survey.typical().filter(r -> r.dimension() != dimension).isEmpty();
    if (file.options().skipBadRows() && fits) {
      run.skipRefused(rejected);
    }
    return run;
  }

  private Result write(RecordSource source, ImportState state, ImportRun run)
      throws IOException, InterruptedException {
    if (state.acknowledged() > 0) {
      display.note("Resuming at record %,d.".formatted(state.acknowledged() + 1));
    } else {
      noteRowNumbers(source);
    }
    long records;
    try {
      records = run.run(source, state);
      if (run.stored() == 0 && rejected.count() > 0) {
        state.finish();
        throw new ImportException(file.path() + ": all rows were left out");
      }
    } catch (ApiException e) {
      boolean refused =
          e.status() >= 400
              && e.status() < 500
              && e.status() != 429
              && !e.code().equals("quota_exceeded");
      if (e.code().equals("tenant_required")) {
        state.finish();
        throw e;
      }
      throw new AdvisedException(
          refused ? e.in(file.path()) : e, advice(state, run.stored(), refused));
    } catch (ImportException e) {
      throw new AdvisedException(e, advice(state, run.stored(), true));
    }
    long visible = target.count();
    state.finish();
    if (settings.awaitIndex()) {
      target.awaitIndex(display);
    }
    return new Result(
        records,
        visible,
        duplicates(source::place, run.duplicates()),
        Findings.of(source.skipped()),
        rejected,
        source.first());
  }

  /** What is left of an import that failed, and how to continue. */
  private String advice(ImportState state, long stored, boolean refused) throws IOException {
    if (refused && stored == 0 && target.removeIfNew()) {
      state.finish();
      return "No record was stored; collection %s, created for them, is removed."
          .formatted(target.name());
    }
    return String.format(
        Locale.ROOT,
        "Records of the file that are stored in %s: %,d. %s",
        target.name(),
        stored,
        refused
            ? "Correct the file and give the same command again"
                + (file.options().skipBadRows() ? "." : ", or add --skip-bad-rows.")
            : "Give the same command again to resume.");
  }
}
