package io.vecraft.program.cli.archive;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.archive.RestorableMoments.Range;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.cli.archive.SnapshotCommand.ArchiveSource;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.recovery.ArchivedDatabases;
import io.vecraft.program.recovery.DatabaseSummary;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the databases of an archive. */
@Command(
    name = "info",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "List the databases of an archive: origin, restorable moments, collections and problems.",
      "The one with the newest moment comes last. No data is read; 'verify' does that."
    })
final class SnapshotInfo implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin ArchiveSource source = new ArchiveSource();

  @Option(names = "--json", description = "Print JSON.")
  boolean json;

  @Override
  public Integer call() {
    ArchivedDatabases archive = ArchivedDatabases.of(source.at("latest").archive());
    List<DatabaseSummary> databases =
        source.cluster.isPresent()
            ? List.of(archive.describe(archive.choose(source.cluster)))
            : archive.describeAll();
    var out = new Output(spec.commandLine().getOut());
    if (json) {
      ObjectNode all = RestClient.object();
      ArrayNode list = all.putArray("databases");
      databases.forEach(database -> write(database, list.addObject()));
      out.json(all);
    } else {
      out.line(ArchivedDatabases.text(databases));
    }
    return ExitCodes.OK;
  }

  private static void write(DatabaseSummary database, ObjectNode json) {
    json.put("cluster", database.name());
    database
        .holder()
        .ifPresent(claim ->
            json.put("origin", claim.origin())
                .put("machine", claim.writer().machine())
                .put("directory", claim.writer().directory()));
    ArrayNode ranges = json.putArray("restorable");
    for (Range range : database.restorable()) {
      ObjectNode ends = ranges.addObject();
      write(range.from(), ends.putObject("oldest"));
      write(range.to(), ends.putObject("newest"));
    }
    database.collections().forEach(json.putArray("collections")::add);
    json.put("snapshots", database.snapshots());
    database.problems().forEach(json.putArray("problems")::add);
  }

  private static void write(long stamp, ObjectNode json) {
    json.put("hlc", Long.toString(stamp)).put("time", Stamp.instant(stamp).toString());
  }
}
