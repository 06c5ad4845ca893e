package io.vecraft.program.cli.journal;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.archive.Changes;
import io.vecraft.journal.archive.Changes.Change;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.archive.RestorableMoments;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.cli.archive.SnapshotCommand;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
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
      "Show who changed which records and collections, the newest first.",
      "Reads the whole archive, which knows the changes of 400 days, also of records that are gone."
    })
public final class JournalChanges implements Callable<Integer> {
  private static final int LIMIT_DEFAULT = 1_000;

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

  @Option(
      names = "--since",
      paramLabel = "MOMENT",
      converter = Moments.First.class,
      description = "Only those from this moment on. " + Moments.HELP)
  Optional<Long> since = Optional.empty();

  @Option(
      names = "--until",
      paramLabel = "MOMENT",
      converter = Moments.Last.class,
      description = "Only those up to this moment.")
  Optional<Long> until = Optional.empty();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "At most so many. Default: " + LIMIT_DEFAULT + "; with --request, all.")
  Optional<Integer> limit = Optional.empty();

  @Option(names = "--json", description = "Print JSON.")
  boolean json;

  @Override
  public Integer call() {
    int most = limit.orElse(request.isPresent() ? Integer.MAX_VALUE : LIMIT_DEFAULT);
    if (most < 1) {
      throw new UsageException("--limit has to be 1 at least");
    }
    RecoverablePoint point = source.at("latest").point();
    // One more than is shown proves that the list is cut.
    List<Change> found = find(point, filter(most == Integer.MAX_VALUE ? most : most + 1));
    var notes = new Output(spec.commandLine().getErr());
    RestorableMoments moments = RestorableMoments.of(point);
    if (moments.ranges().size() > 1 || moments.problem().isPresent()) {
      notes.line(
          "warning: the archive has a gap, whose changes are not listed; vecraft snapshot info"
              + " shows what it covers");
    }
    if (found.isEmpty() && request.isPresent() && find(point, ofRequest(request.get())).isEmpty()) {
      notes.line(
          "error: the archive has no change of request %s; it ends at %s",
          TerminalText.flat(request.get()), point.instant());
      return ExitCodes.NOT_FOUND;
    }
    boolean truncated = found.size() > most;
    List<Change> changes = truncated ? found.subList(0, most) : found;
    var out = new Output(spec.commandLine().getOut());
    if (json) {
      out.json(json(changes, truncated));
    } else {
      table(changes, out);
    }
    if (truncated) {
      notes.line(
          "warning: only the newest %,d changes are shown; raise --limit, or select with --since"
              + " and --until",
          most);
    }
    return ExitCodes.OK;
  }

  private Changes.Filter filter(int most) {
    return new Changes.Filter(
        collection,
        id,
        request.map(RequestParts::request),
        principal,
        since.orElse(0L),
        until.orElse(Stamp.INFINITY),
        most);
  }

  /** Selects all changes of a request. */
  public static Changes.Filter ofRequest(String requestId) {
    return new Changes.Filter(
        Optional.empty(),
        Optional.empty(),
        Optional.of(RequestParts.request(requestId)),
        Optional.empty(),
        0,
        Stamp.INFINITY,
        Integer.MAX_VALUE);
  }

  /** Reads the archive, and shows the progress. */
  public static List<Change> find(RecoverablePoint point, Changes.Filter filter) {
    try (Progress progress =
        Progress.onStandardError("objects", OptionalLong.of(Changes.objects(point)))) {
      return Changes.find(point, filter, progress::add);
    }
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
              TerminalText.flat(change.requestId()),
              change.detail()));
    }
    out.table(
        List.of("TIME", "KIND", "EFFECT", "COLLECTION", "ID", "BY", "REQUEST", "DETAIL"), rows);
  }

  private static String effect(Change change) {
    return change.effect().name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode json(List<Change> changes, boolean truncated) {
    ObjectNode answer = RestClient.object().put("truncated", truncated);
    ArrayNode list = answer.putArray("changes");
    for (Change change : changes) {
      list.addObject()
          .put("time", Stamp.instant(change.stamp()).toString())
          .put("version", Long.toString(change.stamp()))
          .put("kind", change.kind())
          .put("effect", effect(change))
          .put("collection", change.collection())
          .put("id", change.id())
          .put("detail", change.detail())
          .put("principal", change.principal())
          .put("request_id", change.requestId());
    }
    return answer;
  }
}
