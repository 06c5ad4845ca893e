package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.cli.archive.SnapshotCommand;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.cli.undo.UndoPlan.Action;
import io.vecraft.program.cli.undo.UndoPlan.Step;
import io.vecraft.program.cli.undo.UndoRequest.Write;
import io.vecraft.program.failure.AdvisedException;
import io.vecraft.program.rest.RestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Puts the records that one request changed back as they were before it. */
@Command(
    name = "undo",
    sortOptions = false,
    description = {
      "Put the records that a request changed back as they were before it.",
      "Records that were changed since are left and listed; the command then ends with 4. It can be"
          + " repeated. For a request from before the time-travel window it needs --from."
    })
public final class UndoCommand extends ClientCommand {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Parameters(
      paramLabel = "REQUEST",
      description = "Its id, as 'vecraft history' and 'vecraft journal changes' show it.")
  String requestId = "";

  @Option(names = "--dry-run", description = "Only show what would happen to each record.")
  boolean dryRun;

  @ArgGroup(exclusive = false)
  SnapshotCommand.@Nullable ArchiveSource source;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = ".vecraft/data",
      description =
          "With --from: directory for temporary files, which take the space of the collections."
              + " Default: ${DEFAULT-VALUE}.")
  Path data = Path.of(".vecraft/data");

  @Option(
      names = "--since",
      paramLabel = "MOMENT",
      converter = Moments.First.class,
      description = "Of several requests with the id, the one from here on. " + Moments.HELP)
  Optional<Long> since = Optional.empty();

  @Option(
      names = "--until",
      paramLabel = "MOMENT",
      converter = Moments.Last.class,
      description = "Of several requests with the id, the one up to here.")
  Optional<Long> until = Optional.empty();

  @Option(
      names = "--by",
      paramLabel = "NAME",
      description = "Of several requests with the id, the one with this API key.")
  Optional<String> principal = Optional.empty();

  @Override
  protected RestClient open() {
    return connection.open(PATIENCE);
  }

  @Override
  protected int run(RestClient api, Output out) {
    Optional<UndoArchive> archive =
        Optional.ofNullable(source).map(from -> new UndoArchive(from.at("latest"), data, api));
    var notes = new Output(commandLine().getErr());
    try {
      return undo(api, archive, out, notes);
    } catch (UndoRefusal refusal) {
      notes.line("error: " + refusal.getMessage());
      notes.line("Nothing was changed.");
      return refusal.exitCode();
    } finally {
      archive.ifPresent(UndoArchive::close);
    }
  }

  private int undo(RestClient api, Optional<UndoArchive> archive, Output out, Output notes) {
    UndoRequest request =
        UndoRequest.find(RequestParts.request(requestId), this::isSelected, api, archive);
    List<Write> writes = request.ofRecords();
    UndoErasures erasures = UndoErasures.read(api);
    if (writes.isEmpty() && erasures.requests().contains(request.id())) {
      throw new UndoRefusal(
          ExitCodes.FAILURE, "request " + request.id() + " is an erasure, which cannot be undone");
    }
    if (request.writes().isEmpty()) {
      return report(List.of(), out);
    }
    if (writes.isEmpty()) {
      throw request.advice(source == null ? "ARCHIVE" : "'" + source.from + "'");
    }
    var past = new UndoPast(api, archive, writes.getLast().stamp());
    List<Step> plan = new UndoPlan(api, past, archive).of(writes, erasures);
    if (!connection.json) {
      out.line("Request %s of %s", request.id(), UndoRequest.origin(writes.getFirst()));
      summary(plan, out);
    }
    request.writes().stream()
        .filter(write -> write.kind().equals("create_collection"))
        .findFirst()
        .ifPresent(write ->
            notes.line("The request also created collection %s, which stays.", write.name()));
    if (dryRun) {
      return report(plan, out);
    }
    List<Step> done;
    try {
      done = new UndoWriter(api, past, request.id(), notes).write(plan, request.isTransaction());
    } catch (RuntimeException e) {
      throw new AdvisedException(e, "The request may be undone in part; repeat the command.");
    }
    return report(done, out);
  }

  private boolean isSelected(Write write) {
    return write.stamp() >= since.orElse(0L)
        && write.stamp() <= until.orElse(Stamp.INFINITY)
        && principal.map(write.principal()::equals).orElse(true);
  }

  /** How many records of each collection get each action. */
  private static void summary(List<Step> steps, Output out) {
    var rows = new ArrayList<List<String>>();
    steps.stream()
        .collect(
            Collectors.groupingBy(s -> s.collection().label(), TreeMap::new, Collectors.toList()))
        .forEach((collection, own) -> {
          Stream<String> counts = Stream.of(Action.values()).map(a -> "" + count(own, a));
          rows.add(Stream.concat(Stream.of(collection), counts).toList());
        });
    out.table(
        Stream.concat(Stream.of("COLLECTION"), Stream.of(Action.values()).map(Action::name))
            .toList(),
        rows);
  }

  private static long count(List<Step> steps, Action action) {
    return steps.stream().filter(step -> step.action() == action).count();
  }

  private int report(List<Step> steps, Output out) {
    List<Step> listed =
        steps.stream()
            .filter(step -> step.action() == Action.LEAVE || (dryRun && step.action().writes()))
            .toList();
    long left = count(steps, Action.LEAVE);
    if (connection.json) {
      out.json(json(steps, listed));
    } else {
      if (!listed.isEmpty()) {
        out.line("");
        out.table(
            List.of("COLLECTION", "ID", "ACTION", "REASON"),
            listed.stream().map(UndoCommand::row).toList());
      }
      String written =
          TextFormatter.records(steps.stream().filter(s -> s.action().writes()).count());
      out.line(
          dryRun ? "%nWould undo the changes of %s%s." : "%nUndid the changes of %s%s.",
          written,
          left == 0 ? "" : (dryRun ? " and leave " : " and left ") + TextFormatter.records(left));
    }
    return left == 0 || dryRun ? ExitCodes.OK : ExitCodes.CONFLICT;
  }

  private static List<String> row(Step step) {
    return List.of(
        step.collection().label(),
        TerminalText.flat(step.id()),
        name(step.action()),
        TerminalText.flat(step.reason()));
  }

  private static String name(Action action) {
    return action.name().toLowerCase(Locale.ROOT);
  }

  private ObjectNode json(List<Step> steps, List<Step> listed) {
    ObjectNode answer = RestClient.object().put("request_id", requestId).put("dry_run", dryRun);
    ObjectNode counts = answer.putObject("counts");
    for (Action action : Action.values()) {
      counts.put(name(action), count(steps, action));
    }
    ArrayNode records = answer.putArray("records");
    for (Step step : listed) {
      ObjectNode record = records.addObject().put("collection", step.collection().name());
      step.collection().tenant().ifPresent(tenant -> record.put("tenant", tenant));
      record.put("id", step.id()).put("action", name(step.action())).put("reason", step.reason());
    }
    return answer;
  }
}
