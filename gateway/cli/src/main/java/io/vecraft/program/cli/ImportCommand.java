package io.vecraft.program.cli;

import static io.vecraft.program.failure.ShellWords.quoted;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.ImportConsole;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.engine.FileImport;
import io.vecraft.program.imports.engine.FileVerification;
import io.vecraft.program.imports.engine.ImportFile;
import io.vecraft.program.imports.engine.Rejections;
import io.vecraft.program.rest.RestClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the records of files into a collection: the options of {@link FileImport}. */
@Command(
    name = "import",
    sortOptions = false,
    description =
        "Write the records of files into a collection. Give the same command again to resume after"
            + " an interruption.")
final class ImportCommand extends RecordsCommand {
  /** What becomes of several records with one id. */
  enum Duplicates {
    LAST,
    REFUSE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "What to import: files, folders, or patterns such as 'data/**/*.parquet'.")
  List<String> files = List.of();

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = "Created when it does not exist. Default: named like the file or folder.")
  Optional<String> collection = Optional.empty();

  @Mixin ReadFileOptions read = new ReadFileOptions();
  @Mixin NewCollectionOptions wanted = new NewCollectionOptions();

  @Option(
      names = "--embed-texts",
      description =
          "Embed the texts although the file has vectors. An export of a collection with another"
              + " embedding does not need it.")
  boolean embedTexts;

  @Option(
      names = "--duplicates",
      paramLabel = "WHAT",
      description =
          "Of records with the same id: 'last' keeps the last one, 'refuse' writes nothing."
              + " Default: last, but the records of another file are not replaced.")
  Optional<Duplicates> duplicates = Optional.empty();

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
      names = "--verify",
      description =
          "Write nothing: compare the files with the collection, list missing, different and"
              + " additional records, and exit with 1 if there are any.")
  boolean verify;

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
          "How long to retry while the server is unreachable, or busy without progress. Default: ${DEFAULT-VALUE}.")
  int patienceSeconds = 120;

  @Override
  protected RestClient open() {
    return connection.open(Duration.ofSeconds(patienceSeconds));
  }

  @Override
  protected int run(RestClient api, Output out) throws Exception {
    long began = System.nanoTime();
    if (batch < 1 || concurrency < 1 || read.limit < 1) {
      throw new UsageException("--batch, --concurrency and --limit must be at least 1");
    }
    ImportFile file = read.of(files);
    String name = collection.orElseGet(() -> ImportFile.collectionName(file.path()));
    Optional<ObjectNode> exported = DefinitionFile.find(file.input().paths());
    var console = new ImportConsole(commandLine().getErr());
    var stated =
        duplicates
            .map(given -> FileImport.Duplicates.valueOf(given.name()))
            .orElse(FileImport.Duplicates.UNSTATED);
    var settings =
        new FileImport.Settings(batch, concurrency, stated, restart, !noWait, embedTexts);
    if (verify) {
      var report = new VerificationReport(out, connection.json);
      var verification = new FileVerification(api, file, name, settings, console);
      return report.finish(name, verification.run(wanted, exported, report), console.err());
    }
    FileImport.Result done =
        new FileImport(api, file, name, settings, console).run(wanted, exported);
    report(out, name, api.tenant(), done, Vecraft.secondsSince(began));
    return ExitCodes.OK;
  }

  /** Adds the number of the bad rows, and the first of them. */
  static void putRejected(ObjectNode result, Rejections rejected) {
    ArrayNode rows = result.put("rejected", rejected.count()).putArray("rejected_rows");
    rejected
        .first()
        .forEach(row ->
            rows.addObject()
                .put("place", row.place())
                .put("id", row.id().orElse(null))
                .put("reason", row.reason()));
  }

  static void printLeftOut(Output out, FileImport.Findings skipped, Rejections rejected) {
    if (skipped.count() > 0) {
      out.line("Left out, without a vector or text: %s.", skipped);
    }
    if (rejected.count() > 0) {
      out.line("Left out as bad rows: %,d.", rejected.count());
    }
  }

  private void report(
      Output out, String name, Optional<String> tenant, FileImport.Result done, double seconds) {
    long records = done.imported();
    if (connection.json) {
      ObjectNode result = RestClient.object();
      result.put("collection", name).put("imported", records).put("seconds", seconds);
      result.put("records_in_collection", done.inCollection());
      result.put("duplicates", done.duplicates().count()).put("skipped", done.skipped().count());
      putRejected(result, done.rejected());
      out.json(result);
      return;
    }
    String rate =
        records < 1_000 ? "" : String.format(Locale.ROOT, " (%,.0f/s)", records / seconds);
    out.line(
        "Imported %s into %s in %.1f s%s; it holds %,d.",
        TextFormatter.records(records),
        name + tenant.map(t -> ", tenant " + t + ",").orElse(""),
        seconds,
        rate,
        done.inCollection());
    if (done.duplicates().count() > 0) {
      out.line("Duplicate ids: %s; the last record of an id was kept.", done.duplicates());
    }
    printLeftOut(out, done.skipped(), done.rejected());
    done.first()
        .ifPresent(first ->
            out.line(
                "Search it: vecraft search %s %s",
                quoted(name) + tenant.map(t -> " --tenant=" + t).orElse(""),
                first.vector().isPresent()
                    ? "--like " + quoted(first.id())
                    : "\"what you look for\""));
  }
}
