package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.call.StampText;
import io.vecraft.journal.archive.Changes;
import io.vecraft.journal.archive.Changes.Change;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.standalone.DatabaseRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows from the archive who changed which records. */
@Command(
    name = "changes",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Show who changed which records, the newest first.",
      "Reads the whole archive, which knows the changes of 400 days, also of records that are gone."
    })
final class JournalChanges implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Mixin SnapshotCommand.ArchiveSource source = new SnapshotCommand.ArchiveSource();

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = "Only those of collections that had this name at the change, or have it now.")
  Optional<String> collection = Optional.empty();

  @Option(names = "--id", paramLabel = "ID", description = "Only those of this record.")
  Optional<String> id = Optional.empty();

  @Option(names = "--request", paramLabel = "ID", description = "Only those of this request.")
  Optional<String> request = Optional.empty();

  @Option(names = "--by", paramLabel = "NAME", description = "Only those with this API key.")
  Optional<String> principal = Optional.empty();

  @Option(names = "--since", paramLabel = "MOMENT", description = "A time or a version.")
  Optional<String> since = Optional.empty();

  @Option(names = "--until", paramLabel = "MOMENT", description = "A time or a version.")
  Optional<String> until = Optional.empty();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "At most so many. Default: ${DEFAULT-VALUE}.")
  int limit = 1_000;

  @Option(names = "--json", description = "Print JSON.")
  boolean json;

  @Override
  public Integer call() {
    if (limit < 1) {
      throw new UsageException("--limit has to be 1 at least");
    }
    var filter =
        new Changes.Filter(
            collection,
            id,
            request,
            principal,
            since.map(text -> StampText.parse(text, "since")).orElse(0L),
            until.map(text -> StampText.parse(text, "until")).orElse(Stamp.INFINITY),
            limit);
    RecoverablePoint point = DatabaseRestore.point(source.at("latest"));
    List<Change> changes;
    try (Progress progress =
        Progress.onStandardError("objects", OptionalLong.of(Changes.objects(point)))) {
      changes = Changes.find(point, filter, progress::add);
    }
    var out = new Output(spec.commandLine().getOut());
    if (json) {
      out.json(json(changes));
    } else {
      table(changes, out);
    }
    return ExitCodes.OK;
  }

  private static void table(List<Change> changes, Output out) {
    var rows = new ArrayList<List<String>>();
    for (Change change : changes) {
      rows.add(
          List.of(
              Stamp.instant(change.stamp()).toString(),
              change.kind(),
              effect(change),
              change.collection(),
              TerminalText.flat(change.id()),
              TerminalText.flat(change.principal()),
              TerminalText.flat(change.requestId())));
    }
    out.table(List.of("TIME", "KIND", "EFFECT", "COLLECTION", "ID", "BY", "REQUEST"), rows);
  }

  private static String effect(Change change) {
    return change.effect().name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode json(List<Change> changes) {
    ObjectNode answer = RestClient.object();
    ArrayNode list = answer.putArray("changes");
    for (Change change : changes) {
      list.addObject()
          .put("time", Stamp.instant(change.stamp()).toString())
          .put("version", Long.toString(change.stamp()))
          .put("kind", change.kind())
          .put("effect", effect(change))
          .put("collection", change.collection())
          .put("id", change.id())
          .put("principal", change.principal())
          .put("request_id", change.requestId());
    }
    return answer;
  }
}
