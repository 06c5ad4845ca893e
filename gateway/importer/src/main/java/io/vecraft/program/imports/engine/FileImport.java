package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.failure.AdvisedException;
import io.vecraft.program.failure.ShellWords;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.ImportException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import io.vecraft.program.imports.TargetShape;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes the records of a file into a collection, which it creates or extends first.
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
  private TargetShape shape = TargetShape.PLAIN;

  /**
   * How records are written.
   *
   * @param batch records of one request
   * @param concurrency requests at the same time
   * @param refuseDuplicates whether a file with a repeated id is refused; otherwise the last record
   *     of an id stays
   * @param restart whether an interrupted import starts over
   * @param awaitIndex whether it returns only once the vectors are in the index
   * @param embedTexts whether texts are embedded although the file has vectors
   */
  public record Settings(
      int batch,
      int concurrency,
      boolean refuseDuplicates,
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
   * @param first the first record of the file
   */
  public record Result(
      long imported,
      long inCollection,
      Findings duplicates,
      Findings skipped,
      Optional<ImportRecord> first) {}

  /** How many records of a kind the file has, and the places of the first ones. */
  public record Findings(long count, List<String> places) {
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
  }

  /**
   * Imports the file.
   *
   * @param exported the definition of the collection that the file was exported from
   * @throws AdvisedException with what is stored and how to continue, if writing fails
   */
  public Result run(WantedCollection wanted, Optional<ObjectNode> exported)
      throws IOException, InterruptedException {
    shape =
        target
            .description()
            .map(description -> TargetShape.of(description, false))
            .orElseGet(() ->
                TargetShape.of(wanted.definition(exported, Optional.empty()), exported.isEmpty()));
    Optional<ImportState> known = Optional.empty();
    if (target.description().isPresent()) {
      if (api.tenant().isPresent() && !target.hasTenancy()) {
        throw new UsageException(
            "--tenant: collection %s was created without tenancy".formatted(target.name()));
      }
      // What was read with other types is read and sent again.
      boolean fromStart = settings.restart() || extendSchema(wanted);
      exported.ifPresent(this::warnOfOtherMetric);
      known = Optional.of(state(target::types, fromStart, exported));
    }
    Map<String, FieldType> types =
        known
            .map(ImportState::types)
            .orElseGet(() ->
                ImportTarget.declared(
                    wanted.definition(exported, Optional.empty()).path("schema")));
    if (settings.refuseDuplicates()) {
      refuseDuplicates(types);
    }
    try (RecordSource source = open(types)) {
      source.notices().forEach(display::note);
      if (source.first().isEmpty() && exported.isEmpty()) {
        throw new UsageException(
            file.path()
                + (source.skipped().count() > 0
                    ? " holds no records with a vector or a text"
                    : " holds no records"));
      }
      ObjectNode definition = wanted.definition(exported, source.first());
      if (settings.embedTexts()
          && !target.description().orElse(definition).hasNonNull("embedding")) {
        throw new UsageException(
            "--embed-texts: collection %s has no embedding; name a new --collection and its --embedding"
                .formatted(target.name()));
      }
      if (target.description().isEmpty()) {
        create(definition, exported.isEmpty());
      }
      return write(
          source,
          known.isPresent() ? known.get() : state(() -> types, settings.restart(), exported),
          exported);
    }
  }

  private RecordSource open(Map<String, FieldType> types) {
    return file.open(types, target.embeds(), shape, display);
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

  /**
   * Refuses options that the collection contradicts, and adds the fields that its schema lacks;
   * returns whether there were any.
   */
  private boolean extendSchema(WantedCollection wanted) {
    SchemaAdditions additions = new SchemaAdditions(wanted.additions(target));
    if (additions.isEmpty()) {
      return false;
    }
    additions.requireStored(target);
    Map<String, FieldType> types = target.types();
    types.putAll(additions.types());
    try (RecordSource source = open(types)) {
      additions.requireRecords(file.path(), source, display);
    }
    target.extend(additions.fields());
    display.note("Added to the schema of %s: %s".formatted(target.name(), additions));
    return true;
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

  /** Whether texts take the place of the file's vectors; the collection exists. */
  private boolean embedsTexts(Optional<ObjectNode> exported) {
    JsonNode described = target.description().orElseThrow();
    return settings.embedTexts()
        || exported.filter(old -> OtherModel.outdates(old, described)).isPresent();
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
        file.path(),
        settings.batch(),
        file.options(),
        types,
        fromStart);
  }

  private void refuseDuplicates(Map<String, FieldType> types) {
    try (RecordSource source = open(types);
        DuplicateIds ids = new DuplicateIds();
        ReadProgress checked = ReadProgress.of(file.path(), display)) {
      while (source.hasNext()) {
        checked.accept(source.fractionRead());
        ImportRecord record = source.next();
        ids.add(record.id(), record.place().number());
      }
      Findings found = duplicates(source, ids.report());
      if (found.count() > 0) {
        throw new ImportException("%s: duplicate ids: %s".formatted(file.path(), found));
      }
    }
  }

  private static Findings duplicates(RecordSource source, DuplicateIds.Report report) {
    String unit = source.first().map(first -> first.place().unit()).orElse("record");
    return new Findings(
        report.count(),
        report.first().stream()
            .map(r -> "%s %d repeats %s %d".formatted(unit, r.place(), unit, r.earlier()))
            .toList());
  }

  /** Row numbers are the same in all files, so that one import may replace what another stored. */
  private void noteRowNumbers(RecordSource source) {
    if (!file.options().idPrefix().isEmpty()
        || source.first().filter(ImportRecord::isNumbered).isEmpty()) {
      return;
    }
    if (target.description().filter(d -> d.path("records").asLong() > 0).isPresent()) {
      display.note(
          ("The file has no ids: its records replace those of %s with the same row numbers."
                  + " To keep both use --id-prefix TEXT.")
              .formatted(target.name()));
    } else if (source.first().get().metadataJson().length > "{}".length()) {
      display.note("The ids are row numbers. For ids of the file use --id-field FIELD.");
    }
  }

  private Result write(RecordSource source, ImportState state, Optional<ObjectNode> exported)
      throws IOException, InterruptedException {
    if (state.acknowledged() > 0) {
      display.note("Resuming at record %,d.".formatted(state.acknowledged() + 1));
    } else {
      noteRowNumbers(source);
    }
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
      run.prepareWith(
          (record, warnings) -> OtherModel.embedded(record, file.options().textField(), warnings));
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
        .ifPresent(untimed -> run.prepareWith((record, _) -> untimed.apply(record)));
    long records;
    try {
      records = run.run(source, state);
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
    RecordSource.Skipped skipped = source.skipped();
    return new Result(
        records,
        visible,
        duplicates(source, run.duplicates()),
        new Findings(skipped.count(), skipped.first().stream().map(Place::toString).toList()),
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
            ? "Correct the file and give the same command again."
            : "Give the same command again to resume.");
  }
}
