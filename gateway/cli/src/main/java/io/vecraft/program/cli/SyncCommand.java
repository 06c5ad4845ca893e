package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.arguments.FileOptions;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.python.SyncPython;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.imports.engine.ImportTarget;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keeps a collection equal to a folder. The Python package does the work, as for its own sync. */
@Command(
    name = "sync",
    sortOptions = false,
    description =
        "Index the PDF and office files, mail, HTML and text of a folder; later runs write only what has changed.")
final class SyncCommand extends RecordsCommand {
  @Parameters(
      paramLabel = "FOLDER",
      description =
          "Or one file. Hidden and generated files, and those that git ignores, are left out.")
  Path folder = Path.of("");

  @Option(
      names = "--collection",
      required = true,
      paramLabel = "NAME",
      description = "It is created if necessary.")
  String collection = "";

  @Option(
      names = "--embedding",
      paramLabel = "PROVIDER",
      description =
          "Of a new collection: a local model, hashing (built in), or a definition in JSON. Without it, searches rank by words.")
  Optional<String> embedding = Optional.empty();

  @Mixin PassagesOption passages = new PassagesOption();

  @Option(
      names = "--source",
      paramLabel = "NAME",
      description =
          "Begins the id of each record. A run deletes only in its source. Default: the folder's name.")
  Optional<String> source = Optional.empty();

  @Mixin FileOptions files = new FileOptions();

  @Option(names = "--watch", description = "Keep running, and sync after each change.")
  boolean watch;

  @Option(names = "--dry-run", description = "Show what would change, and write nothing.")
  boolean dryRun;

  @Option(
      names = "--force",
      description =
          "Allow deleting all of the source, or more than half if that is over ten records.")
  boolean force;

  @Override
  protected int run(RestClient api, Output out) throws IOException, InterruptedException {
    if (folder.toString().isEmpty() || !Files.exists(folder)) {
      throw new UsageException("'" + folder + "' is not a folder or a file");
    }
    var target = new ImportTarget(api, collection);
    SyncPython python = SyncPython.find(commandLine().getErr());
    if (target.description().isPresent()) {
      check(target);
    } else if (!dryRun) {
      target.create(definition(api.tenant().isPresent()));
      commandLine().getErr().println("Created collection " + collection + ".");
    }
    ObjectNode options =
        RestClient.object()
            .put("folder", folder.toString())
            .put("collection", collection)
            .put("tenant", api.tenant().orElse(null))
            .put("source", source.orElse(null))
            .put("watch", watch)
            .put("dry_run", dryRun)
            .put("force", force)
            .put("json", connection.json);
    return python.sync(files.addTo(options).set("connection", connection.forPython()));
  }

  private ObjectNode definition(boolean hasTenancy) {
    ObjectNode definition = RestClient.object().put("tenancy", hasTenancy);
    embedding.ifPresent(text ->
        definition.set(
            "embedding",
            FileOptions.forFiles(CollectionCommand.embedding(text, Optional.empty()))));
    passages.addTo(definition);
    return definition;
  }

  /**
   * Refuses options that the collection contradicts. The standby counts, so that a scheduled run
   * survives a switch of models.
   */
  private void check(ImportTarget target) {
    JsonNode standby = target.description().orElseThrow().at("/standby_embedding/model");
    var wanted = new NewCollectionOptions();
    wanted.embedding =
        embedding.filter(text ->
            !standby.equals(CollectionCommand.embedding(text, Optional.empty()).get("model")));
    wanted.passages = passages;
    var unused = wanted.additions(target);
  }
}
