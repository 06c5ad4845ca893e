package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FieldType;
import io.vecraft.program.imports.ImportException;
import io.vecraft.program.imports.ImportRecord;
import io.vecraft.program.imports.Place;
import io.vecraft.program.imports.RecordSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Writes the records of a file into a collection.
 *
 * <p>A run that was interrupted resumes where it stopped when the same command is given again; what
 * had been sent but not acknowledged is sent with the same request ids, so that it is written once.
 * A run after a finished one writes every record again, which leaves the collection as it was.
 */
@Command(
    name = "import",
    sortOptions = false,
    description =
        "Write the records of a file into a collection. Give the same command again to resume after"
            + " an interruption.")
final class ImportCommand extends ClientCommand {
  /** What becomes of several records with one id. */
  enum Duplicates {
    LAST,
    REFUSE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(paramLabel = "FILE", description = "What to import.")
  Path file = Path.of("");

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = "Created when it does not exist. Default: named like the file.")
  Optional<String> collection = Optional.empty();

  @Mixin ReadFileOptions read = new ReadFileOptions();
  @Mixin NewCollectionOptions wanted = new NewCollectionOptions();

  @Option(
      names = "--duplicates",
      defaultValue = "last",
      paramLabel = "WHAT",
      description =
          "Of records with the same id: 'last' keeps the last one, 'refuse' writes nothing."
              + " Default: ${DEFAULT-VALUE}.")
  Duplicates duplicates = Duplicates.LAST;

  @Option(
      names = "--batch",
      defaultValue = "500",
      paramLabel = "N",
      description = "Records of one request. Default: ${DEFAULT-VALUE}.")
  int batch = 500;

  @Option(
      names = "--concurrency",
      defaultValue = "4",
      paramLabel = "N",
      description = "Requests at the same time. Default: ${DEFAULT-VALUE}.")
  int concurrency = 4;

  @Option(
      names = "--restart",
      description = "Start over instead of resuming an interrupted import.")
  boolean restart;

  @Option(
      names = "--no-wait",
      description = "Return once all records are searchable, without waiting for their index.")
  boolean noWait;

  @Option(
      names = "--patience",
      defaultValue = "120",
      paramLabel = "SECONDS",
      description =
          "How long to retry while the server is unreachable or busy. Default: ${DEFAULT-VALUE}.")
  int patienceSeconds = 120;

  @Override
  RestClient open() {
    return connection.open(Duration.ofSeconds(patienceSeconds));
  }

  @Override
  int run(RestClient api, Output out) throws Exception {
    long began = System.nanoTime();
    requireFile();
    ImportTarget target = new ImportTarget(api, collection.orElseGet(() -> nameOf(file)));
    Optional<ObjectNode> exported = DefinitionFile.find(file);
    Optional<ImportState> known = Optional.empty();
    if (target.description().isPresent()) {
      // What was read with other types is read and sent again.
      boolean fromStart = restart || extendSchema(target);
      warnOfOtherMetric(target, exported);
      known = Optional.of(state(api, target, target::types, fromStart));
    }
    Map<String, FieldType> types =
        known
            .map(ImportState::types)
            .orElseGet(() ->
                ImportTarget.declared(
                    wanted.definition(exported, Optional.empty()).path("schema")));
    if (duplicates == Duplicates.REFUSE) {
      refuseDuplicates(target, types);
    }
    try (RecordSource source = read.open(file, types, target.embeds())) {
      source.notices().forEach(err()::println);
      if (source.first().isEmpty() && exported.isEmpty()) {
        throw new UsageException(
            file
                + (source.skipped().count() > 0
                    ? " holds no records with a vector or a text"
                    : " holds no records"));
      }
      if (target.description().isEmpty()) {
        ObjectNode definition = wanted.definition(exported, source.first());
        create(target, definition);
        err().printf("Created collection %s: %s%n", target.name(), definition);
      }
      ImportState state =
          known.isPresent() ? known.get() : state(api, target, () -> types, restart);
      write(api, out, target, source, state, began);
    }
    return ExitCodes.OK;
  }

  private PrintWriter err() {
    return commandLine().getErr();
  }

  private void requireFile() {
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a folder; name a file in it");
    }
    if (!Files.exists(file)) {
      throw new UsageException("no such file: " + file);
    }
    if (!Files.isRegularFile(file)) {
      throw new UsageException(file + " is not a regular file: save what it delivers to one");
    }
    if (batch < 1 || concurrency < 1 || read.limit < 1) {
      throw new UsageException("--batch, --concurrency and --limit must be at least 1");
    }
  }

  private static void create(ImportTarget target, ObjectNode definition) {
    try {
      target.create(definition);
    } catch (ApiException e) {
      if (e.status() != 403) {
        throw e;
      }
      throw new AdvisedException(
          e,
          "Collection %s does not exist, and this key may not create it. With a key that may: vecraft collection create %s"
              .formatted(target.name(), target.name()));
    }
  }

  /**
   * Refuses options that the collection contradicts, and adds the fields that its schema lacks;
   * whether there were any.
   */
  private boolean extendSchema(ImportTarget target) {
    SchemaAdditions additions =
        new SchemaAdditions(wanted.additions(target.name(), target.description().orElseThrow()));
    if (additions.isEmpty()) {
      return false;
    }
    additions.requireStored(target);
    Map<String, FieldType> types = target.types();
    types.putAll(additions.types());
    try (RecordSource source = read.open(file, types, target.embeds())) {
      additions.requireRecords(file, source);
    }
    target.extend(additions.fields());
    err().printf("Added to the schema of %s: %s%n", target.name(), additions);
    return true;
  }

  private void warnOfOtherMetric(ImportTarget target, Optional<ObjectNode> exported) {
    String metric = target.description().orElseThrow().path("metric").asText();
    String before = exported.map(e -> e.path("metric").asText(metric)).orElse(metric);
    if (!before.equals(metric)) {
      err()
          .printf(
              "warning: %s was exported from a collection with metric %s; %s has metric %s%n",
              file, before, target.name(), metric);
    }
  }

  private ImportState state(
      RestClient api,
      ImportTarget target,
      Supplier<Map<String, FieldType>> types,
      boolean fromStart)
      throws IOException {
    return ImportState.open(
        ImportState.directory(),
        api.endpoint() + " " + target.name() + " " + target.id(),
        file,
        batch,
        read.options(),
        types,
        fromStart);
  }

  private void refuseDuplicates(ImportTarget target, Map<String, FieldType> types) {
    try (RecordSource source = read.open(file, types, target.embeds());
        DuplicateIds ids = new DuplicateIds();
        ReadProgress checked = ReadProgress.of(file)) {
      while (source.hasNext()) {
        checked.accept(source.fractionRead());
        ImportRecord record = source.next();
        ids.add(record.id(), record.place().number());
      }
      DuplicateIds.Report report = ids.report();
      if (report.count() > 0) {
        throw new ImportException("%s: duplicate ids: %s".formatted(file, places(source, report)));
      }
    }
  }

  /** {@code 100 (line 602 repeats line 2, line 603 repeats line 3, ...)}. */
  private static String places(RecordSource source, DuplicateIds.Report report) {
    String unit = source.first().map(first -> first.place().unit()).orElse("record");
    String first =
        report.first().stream()
            .map(r -> "%s %d repeats %s %d".formatted(unit, r.place(), unit, r.earlier()))
            .collect(Collectors.joining(", "));
    String more = report.count() > report.first().size() ? ", ..." : "";
    return String.format(Locale.ROOT, "%,d (%s%s)", report.count(), first, more);
  }

  /** Row numbers are the same in all files, so that one import may replace what another stored. */
  private void noteRowNumbers(ImportTarget target, RecordSource source) {
    if (!read.idPrefix.isEmpty() || source.first().filter(ImportRecord::isNumbered).isEmpty()) {
      return;
    }
    if (target.description().filter(d -> d.path("records").asLong() > 0).isPresent()) {
      err()
          .printf(
              "The file has no ids: its records replace those of %s with the same row numbers."
                  + " To keep both use --id-prefix TEXT.%n",
              target.name());
    } else if (source.first().get().metadataJson().length > "{}".length()) {
      err().println("The ids are row numbers. For ids of the file use --id-field FIELD.");
    }
  }

  /** {@code 5 (line 3, line 8, line 9, ...)}. */
  private static String places(RecordSource.Skipped skipped) {
    String first = skipped.first().stream().map(Place::toString).collect(Collectors.joining(", "));
    String more = skipped.count() > skipped.first().size() ? ", ..." : "";
    return String.format(Locale.ROOT, "%,d (%s%s)", skipped.count(), first, more);
  }

  private void write(
      RestClient api,
      Output out,
      ImportTarget target,
      RecordSource source,
      ImportState state,
      long began)
      throws IOException, InterruptedException {
    if (state.acknowledged() > 0) {
      err().printf("Resuming at record %,d.%n", state.acknowledged() + 1);
    } else {
      noteRowNumbers(target, source);
    }
    ImportRun run = new ImportRun(api, target.name(), batch, concurrency, read.limit);
    long records;
    try {
      records = run.run(source, state);
    } catch (ApiException e) {
      boolean refused = e.status() >= 400 && e.status() < 500 && e.status() != 429;
      throw new AdvisedException(
          refused ? e.in(file) : e, advice(target, state, run.stored(), refused));
    } catch (ImportException e) {
      throw new AdvisedException(e, advice(target, state, run.stored(), true));
    }
    long visible = target.count();
    state.finish();
    if (!noWait) {
      target.awaitIndex(err());
    }
    report(out, target, source, run.duplicates(), records, visible, began);
  }

  /** What is left of an import that failed, and how to continue. */
  private String advice(ImportTarget target, ImportState state, long stored, boolean refused)
      throws IOException {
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

  private void report(
      Output out,
      ImportTarget target,
      RecordSource source,
      DuplicateIds.Report repeated,
      long records,
      long visible,
      long began) {
    double seconds = Vecraft.secondsSince(began);
    if (connection.json) {
      ObjectNode result = RestClient.object();
      result.put("collection", target.name()).put("imported", records).put("seconds", seconds);
      result.put("records_in_collection", visible).put("duplicates", repeated.count());
      result.put("skipped", source.skipped().count());
      out.json(result);
      return;
    }
    String rate =
        records < 1_000 ? "" : String.format(Locale.ROOT, " (%,.0f/s)", records / seconds);
    out.line(
        "Imported %s into %s in %.1f s%s; it holds %,d.",
        TextFormatter.records(records), target.name(), seconds, rate, visible);
    if (repeated.count() > 0) {
      out.line("Duplicate ids: %s; the last record of an id was kept.", places(source, repeated));
    }
    if (source.skipped().count() > 0) {
      out.line("Left out, without a vector or text: %s.", places(source.skipped()));
    }
    source
        .first()
        .ifPresent(first ->
            out.line(
                "Search it: vecraft search %s %s",
                target.name(),
                first.vector().isPresent()
                    ? "--like " + quoted(first.id())
                    : "\"what you look for\""));
  }

  private static String quoted(String id) {
    return id.matches("[A-Za-z0-9._:/][A-Za-z0-9._:/-]*")
        ? id
        : "'" + id.replace("'", "'\\''") + "'";
  }

  /** The file's name without its ending, as a collection may be called. */
  static String nameOf(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    int dot = name.indexOf('.');
    String stem = dot > 0 ? name.substring(0, dot) : name;
    String legal = stem.replaceAll("[^a-z0-9_-]+", "-").replaceAll("^[^a-z0-9]+", "");
    return legal.isEmpty() ? "imported" : legal.substring(0, Math.min(63, legal.length()));
  }
}
