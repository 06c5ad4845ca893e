package io.vecraft.program.cli.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.DurationText;
import io.vecraft.journal.archive.ArchiveHealer;
import io.vecraft.journal.archive.format.Snapshot;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.Snapshots;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.serve.KeyFileOption;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that create, show and delete snapshots: through a server, or with {@code --from} in
 * the archive itself, which needs no server.
 */
final class SnapshotCalls {
  private static final String PATH = "/v1/snapshots";

  /** Journal nodes may upload as seldom as every five minutes. */
  private static final Duration UPLOAD_MAX = Duration.ofMinutes(6);

  private SnapshotCalls() {}

  /** An archive that is used without its server. */
  static final class Direct {
    @Option(
        names = "--from",
        required = true,
        paramLabel = "PLACE",
        description =
            "Use this archive directly instead of the server; as 'vecraft standalone --archive' was"
                + " given it.")
    String from = "";

    @Option(
        names = "--cluster",
        paramLabel = "ID",
        description = "The cluster that is meant, if that archive has several.")
    Optional<String> cluster = Optional.empty();

    @Option(names = KeyFileOption.NAME, paramLabel = "FILE", description = KeyFileOption.HELP)
    Optional<Path> keyFile = Optional.empty();

    Snapshots open() {
      try {
        return new Snapshots(
            new Past(new ArchiveSettings(from).withKeys(keyFile), "latest", cluster).database());
      } catch (IllegalArgumentException e) {
        throw new UsageException(String.valueOf(e.getMessage()));
      }
    }
  }

  private static ObjectNode json(Snapshot snapshot) {
    ObjectNode json =
        RestClient.object()
            .put("name", snapshot.name())
            .put("hlc", Long.toString(snapshot.stamp()))
            .put("time", Stamp.instant(snapshot.stamp()).toString());
    snapshot.expires().ifPresent(time -> json.put("expires", time.toString()));
    return json;
  }

  /** The snapshots, with the problem of each that cannot be restored. */
  private static ArrayNode json(Snapshots archive, List<Snapshot> snapshots) {
    Map<String, String> problems = archive.problems(snapshots);
    ArrayNode list = RestClient.JSON.createArrayNode();
    for (Snapshot snapshot : snapshots) {
      ObjectNode json = json(snapshot);
      Optional.ofNullable(problems.get(snapshot.name())).ifPresent(why -> json.put("problem", why));
      list.add(json);
    }
    return list;
  }

  private static void table(JsonNode snapshots, Output out) {
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode snapshot : snapshots) {
      rows.add(
          List.of(
              snapshot.path("name").asText(),
              snapshot.path("time").asText(),
              snapshot.path("expires").asText("-"),
              snapshot.has("problem") ? "no" : "yes"));
    }
    out.table(List.of("SNAPSHOT", "MOMENT", "EXPIRES", "RESTORABLE"), rows);
    for (JsonNode snapshot : snapshots) {
      if (snapshot.has("problem")) {
        out.line(
            "%s cannot be restored: %s",
            snapshot.path("name").asText(), snapshot.path("problem").asText());
      }
    }
  }

  private static String path(String name) {
    return PATH + "/" + RestClient.encode(name);
  }

  /**
   * Creates a snapshot at the server; repeats the request while the archive does not have its
   * moment yet.
   */
  static JsonNode create(RestClient api, ObjectNode body, Output notes) {
    RestClient.Call call =
        RestClient.Call.of("POST", PATH).body(body).requestId(UUID.randomUUID().toString());
    long end = System.nanoTime() + UPLOAD_MAX.toNanos();
    while (true) {
      try {
        return api.send(call).body();
      } catch (ApiException e) {
        if (String.valueOf(e.getMessage()).contains(ArchiveHealer.WRITING)) {
          // It takes as long as the database is large, and the server ends one that is stuck.
          end = System.nanoTime() + UPLOAD_MAX.toNanos();
        }
        if (!e.code().equals("deadline_exceeded") || System.nanoTime() - end > 0) {
          throw e;
        }
        notes.line("Still waiting: %s", String.valueOf(e.getMessage()));
      }
    }
  }

  @Command(
      name = "create",
      sortOptions = false,
      description = {
        "Name a moment, so that it can be restored by its name.",
        "The archive keeps it until the snapshot is deleted. Nothing is copied."
      })
  static final class Create extends ClientCommand {
    /** Twice as long as an idle server needs. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Parameters(
        arity = "0..1",
        paramLabel = "NAME",
        description = "Its name, such as before-migration. Default: one with the time.")
    String name = "";

    @Option(
        names = "--at",
        paramLabel = "MOMENT",
        description = Moments.HELP + " Default: now, once the archive has it.")
    Optional<String> moment = Optional.empty();

    @Option(
        names = "--keep",
        paramLabel = "TIME",
        description =
            "Delete the snapshot after this time, such as 12h, 30d or 8w. Default: keep it until it"
                + " is deleted.")
    Optional<String> keep = Optional.empty();

    @ArgGroup(exclusive = false)
    @Nullable Direct direct;

    @Override
    protected int run(RestClient api, Output out) {
      Optional<Duration> kept = keep.map(Create::duration);
      JsonNode created = direct != null ? inArchive(direct, kept) : atServer(api, kept);
      if (connection.json) {
        out.json(created);
      } else {
        out.line(
            "Created snapshot %s of %s.",
            created.path("name").asText(), created.path("time").asText());
      }
      return ExitCodes.OK;
    }

    private static Duration duration(String text) {
      try {
        return DurationText.parse(text);
      } catch (IllegalArgumentException e) {
        throw new UsageException("--keep " + e.getMessage());
      }
    }

    private JsonNode atServer(RestClient api, Optional<Duration> kept) {
      ObjectNode body = RestClient.object();
      if (!name.isEmpty()) {
        body.put("name", name);
      }
      moment.ifPresent(at -> body.put("at", at));
      kept.ifPresent(time -> body.put("keep_s", time.toSeconds()));
      return create(api, body, new Output(commandLine().getErr()));
    }

    private JsonNode inArchive(Direct archive, Optional<Duration> kept) {
      Snapshots snapshots = archive.open();
      if (moment.isEmpty()) {
        // Without writes, the server extends the archive only once a minute.
        new Output(commandLine().getErr())
            .line(
                "Waiting until the archive has this moment: seconds, or a minute without writes.");
      }
      return json(snapshots.create(name, moment, kept, PATIENCE));
    }
  }

  @Command(name = "list", sortOptions = false, description = "Show the snapshots.")
  static final class ListAll extends ClientCommand {
    @ArgGroup(exclusive = false)
    @Nullable Direct direct;

    @Override
    protected int run(RestClient api, Output out) {
      JsonNode answer = direct != null ? inArchive(direct) : api.get(PATH);
      if (connection.json) {
        out.json(answer);
      } else {
        table(answer.path("snapshots"), out);
      }
      return ExitCodes.OK;
    }

    private static JsonNode inArchive(Direct archive) {
      ObjectNode answer = RestClient.object();
      Snapshots snapshots = archive.open();
      return answer.set("snapshots", json(snapshots, snapshots.list()));
    }
  }

  @Command(name = "show", sortOptions = false, description = "Show one snapshot.")
  static final class Show extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "Its name.")
    String name = "";

    @ArgGroup(exclusive = false)
    @Nullable Direct direct;

    @Override
    protected int run(RestClient api, Output out) {
      JsonNode snapshot = direct != null ? inArchive(direct.open()) : api.get(path(name));
      if (connection.json) {
        out.json(snapshot);
      } else {
        table(RestClient.JSON.createArrayNode().add(snapshot), out);
      }
      return ExitCodes.OK;
    }

    private JsonNode inArchive(Snapshots snapshots) {
      return json(snapshots, List.of(snapshots.get(name))).get(0);
    }
  }

  @Command(
      name = "delete",
      sortOptions = false,
      description =
          "Remove a snapshot. Its moment can be restored until it leaves the archive's window.")
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "Its name.")
    String name = "";

    @ArgGroup(exclusive = false)
    @Nullable Direct direct;

    @Override
    protected int run(RestClient api, Output out) {
      JsonNode answer;
      if (direct != null) {
        direct.open().delete(name);
        answer = RestClient.object().put("name", name).put("outcome", "deleted");
      } else {
        answer = api.send(RestClient.Call.of("DELETE", path(name))).body();
      }
      if (connection.json) {
        out.json(answer);
      } else {
        out.line("Deleted snapshot %s.", name);
      }
      return ExitCodes.OK;
    }
  }
}
