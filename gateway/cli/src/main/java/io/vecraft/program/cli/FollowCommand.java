package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Threads;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.follow.FollowMetrics;
import io.vecraft.program.follow.FollowedCollection;
import io.vecraft.program.follow.Follower;
import io.vecraft.program.follow.Mapping;
import io.vecraft.program.follow.Slot;
import io.vecraft.program.follow.Source;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Keeps a collection equal to a table of PostgreSQL. */
@Command(
    name = "follow",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Keep a collection equal to a table of PostgreSQL.",
    subcommands = {
      FollowCommand.Run.class,
      FollowCommand.Status.class,
      FollowCommand.Wait.class,
      FollowCommand.Verify.class,
      FollowCommand.Rescan.class,
      FollowCommand.Drop.class,
      CommandLine.HelpCommand.class
    })
final class FollowCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  abstract static class OfCollection extends ClientCommand {
    @Parameters(paramLabel = "COLLECTION", description = "The collection that follows the table.")
    String collection = "";

    void note(String text) {
      text.lines().map(TerminalText::printable).forEach(commandLine().getErr()::println);
    }

    void done(Output out, String line) {
      if (connection.json) {
        out.json(RestClient.object().put("collection", collection));
      } else {
        out.line(line);
      }
    }
  }

  abstract static class WithSource extends OfCollection {
    @Option(
        names = "--source",
        required = true,
        paramLabel = "URL",
        description = "Such as postgresql://app@db/shop?sslmode=verify-full.")
    String url = "";

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description = "File with the password for PostgreSQL. Default: environment PGPASSWORD.")
    Optional<Path> passwordFile = Optional.empty();

    Source source() throws IOException {
      Optional<String> password =
          passwordFile.isPresent()
              ? Files.readString(passwordFile.get()).replace("\uFEFF", "").lines().findFirst()
              : Optional.ofNullable(System.getenv("PGPASSWORD"));
      return new Source(url, connection.isTyped("--source"), password);
    }
  }

  abstract static class WithSlot extends WithSource {
    @Option(
        names = "--slot",
        paramLabel = "NAME",
        description = "Of the replication slot and the publication. Default: vecraft_COLLECTION.")
    Optional<String> slot = Optional.empty();
  }

  @Command(
      name = "run",
      sortOptions = false,
      description =
          "Copy the table, then follow its changes until Ctrl-C. Creates a missing collection.")
  static final class Run extends WithSlot {
    @Option(
        names = "--table",
        required = true,
        paramLabel = "TABLE",
        description = "With or without its schema. It needs a primary key.")
    String table = "";

    @Option(
        names = "--text",
        split = ",",
        paramLabel = "COLUMN",
        description = "Columns that are joined into the text to search.")
    List<String> text = new ArrayList<>();

    @Option(
        names = "--vector",
        paramLabel = "[NAME=]COLUMN",
        description = "Column with the default vector, or with a named one; repeatable.")
    List<String> vectors = new ArrayList<>();

    @Option(
        names = "--columns",
        split = ",",
        paramLabel = "COLUMN",
        description = "Columns of the metadata. Default: all but vectors.")
    List<String> columns = new ArrayList<>();

    @Option(
        names = "--where",
        paramLabel = "SQL",
        description = "Follow only these rows. It may depend on nothing but the row.")
    String where = "";

    @Option(
        names = "--tenant-column",
        paramLabel = "COLUMN",
        description = "Column with the tenant of each row.")
    String tenant = "";

    @Mixin NewCollectionOptions wanted = new NewCollectionOptions();

    @Option(
        names = "--timeout-s",
        paramLabel = "SECONDS",
        description =
            "Deadline of a write, 1 to 300. After a crash the next follower waits so long. Default: 30.")
    int timeoutS = 30;

    @Option(
        names = "--allow-unbounded-wal",
        description = "Start although a stopped follower could fill the disk of PostgreSQL.")
    boolean unboundedWal;

    @Option(names = "--port", paramLabel = "PORT", description = "Serve /healthz and /metrics.")
    Optional<Integer> port = Optional.empty();

    @Option(
        names = "--host",
        paramLabel = "ADDRESS",
        description = "Where to serve them. Default: 127.0.0.1.")
    String host = "127.0.0.1";

    @Override
    protected int run(RestClient api, Output out) throws Exception {
      if (timeoutS < 1 || timeoutS > 300) {
        throw new UsageException("--timeout-s must be 1 to 300");
      }
      var metrics = new FollowMetrics(collection);
      var settings =
          new Follower.Settings(
              collection,
              source(),
              mapping(),
              wanted,
              slot.map(Slot::new),
              Duration.ofSeconds(timeoutS),
              unboundedWal);
      var follower = new Follower(api, settings, metrics, this::note);
      var ended = new CompletableFuture<Boolean>();
      Threads.atExit(() -> {
        follower.stop();
        ended.completeOnTimeout(false, 20, TimeUnit.SECONDS).join();
      });
      try (AutoCloseable _ =
          port.map(number -> metrics.serve(new InetSocketAddress(host, number))).orElse(() -> {})) {
        follower.run();
      } finally {
        ended.complete(true);
      }
      return ExitCodes.OK;
    }

    @Override
    protected RestClient open() {
      // The server's answer at the deadline says how far it has come.
      return connection.waitingByDefault(timeoutS + 5).open();
    }

    private Mapping mapping() {
      var byName = new TreeMap<String, String>();
      for (String vector : vectors) {
        int equals = vector.indexOf('=');
        if (byName.put(vector.substring(0, Math.max(0, equals)), vector.substring(equals + 1))
            != null) {
          throw new UsageException(
              "--vector names one vector twice; give further ones as NAME=COLUMN");
        }
      }
      if (wanted.embedding.isPresent() && text.isEmpty() && !byName.containsKey("")) {
        throw new UsageException("--embedding needs --text, the columns to embed");
      }
      return new Mapping(table, columns, where, tenant, text, byName);
    }
  }

  @Command(
      name = "status",
      description =
          "Show the position and refused rows. Ends with 1 if the follower is stopped, has a problem, or rows are refused.")
  static final class Status extends OfCollection {
    @Override
    protected int run(RestClient api, Output out) throws InterruptedException {
      ObjectNode status = new FollowedCollection(api, collection).status();
      if (connection.json) {
        out.json(status);
      } else {
        status.set("table", status.at("/options/table"));
        Stream.of(
                "table",
                "state",
                "progress",
                "problem",
                "warning",
                "waiting",
                "lsn",
                "as_of",
                "updated",
                "slot",
                "refused")
            .filter(status::has)
            .forEach(field ->
                out.line("%-9s %s", field, TerminalText.printable(status.path(field).asText())));
        if (!status.path("refused_rows").isEmpty()) {
          out.objects(status.path("refused_rows"));
        }
      }
      boolean well =
          !status.has("problem")
              && status.path("refused_rows").isEmpty()
              && !status.path("state").asText().equals("stopped");
      return well ? ExitCodes.OK : ExitCodes.FAILURE;
    }
  }

  @Command(
      name = "wait",
      description =
          "Wait until the collection has the commits before an LSN, and print a timestamp that shows them.")
  static final class Wait extends OfCollection {
    @Option(
        names = "--lsn",
        required = true,
        paramLabel = "LSN",
        description = "What pg_current_wal_lsn() returned after the commit.")
    String lsn = "";

    @Option(
        names = "--timeout-s",
        paramLabel = "SECONDS",
        description = "How long to wait. Default: 30.")
    int timeoutS = 30;

    @Override
    protected int run(RestClient api, Output out) {
      String asOf = api.waitForLsn(collection, lsn, Duration.ofSeconds(timeoutS));
      if (connection.json) {
        out.json(RestClient.object().put("as_of", asOf));
      } else {
        out.line(asOf);
      }
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "verify",
      description =
          "Compare all rows with all records, and list the ids that differ. Ends with 1 if there are any.")
  static final class Verify extends WithSource {
    private static final int IDS_IN_JSON = 10_000;

    @Option(
        names = "--timeout-s",
        paramLabel = "SECONDS",
        description = "How long to wait for the follower to mend a difference. Default: 30.")
    int timeoutS = 30;

    @Override
    protected int run(RestClient api, Output out) throws IOException, SQLException {
      ObjectNode answer = RestClient.object();
      ArrayNode ids = answer.putArray("ids");
      var differing = new AtomicLong();
      long rows =
          new FollowedCollection(api, collection)
              .verify(
                  source(),
                  Duration.ofSeconds(timeoutS),
                  id -> {
                    if (differing.incrementAndGet() <= IDS_IN_JSON) {
                      ids.add(id);
                    }
                    if (!connection.json) {
                      out.line(TerminalText.printable(id));
                    }
                  },
                  this::note);
      if (connection.json) {
        out.json(answer.put("rows", rows).put("differing", differing.get()));
      } else {
        note("Rows compared: %,d. Differences: %,d.".formatted(rows, differing.get()));
      }
      return differing.get() == 0 ? ExitCodes.OK : ExitCodes.FAILURE;
    }
  }

  @Command(
      name = "rescan",
      description = "Have the follower compare everything, and write what differs.")
  static final class Rescan extends OfCollection {
    @Override
    protected int run(RestClient api, Output out) {
      new FollowedCollection(api, collection).requestScan();
      done(out, "A scan is requested. A follower begins it now, or at its next start.");
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "drop",
      description =
          "Remove the slot, the publication and the state of a stopped follower. The records stay.")
  static final class Drop extends WithSlot {
    @Override
    protected int run(RestClient api, Output out) throws IOException, SQLException {
      boolean stays = new FollowedCollection(api, collection).drop(source(), slot.map(Slot::new));
      done(
          out,
          stays
              ? "The slot and the state are removed. The records stay, and so does the publication, which is not the follower's alone."
              : "The slot, the publication and the state are removed. The records stay.");
      return ExitCodes.OK;
    }
  }
}
