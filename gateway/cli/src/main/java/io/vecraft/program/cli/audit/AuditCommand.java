package io.vecraft.program.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.audit.AuditExport;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads the audit log. */
@Command(
    name = "audit",
    mixinStandardHelpOptions = true,
    description = "Read and verify the audit log: logins, refusals, changes of access, and reads.",
    subcommands = {
      AuditCommand.Query.class,
      AuditCommand.Tail.class,
      AuditCommand.Export.class,
      AuditVerifyCommand.class,
      CommandLine.HelpCommand.class
    })
public final class AuditCommand {
  static final String ROUTE = "/v1/audit";
  static final String TO = "Not after " + EventOptions.TIME + ".";

  @Command(name = "query", description = "Show events, the oldest first.", sortOptions = false)
  static final class Query extends ClientCommand {
    private static final int PAGE = 1_000;

    @Mixin EventOptions events = new EventOptions();

    @Option(names = "--to", paramLabel = "TIME", description = TO)
    Optional<String> to = Optional.empty();

    @Option(
        names = "--limit",
        defaultValue = "100",
        paramLabel = "N",
        description = "At most so many, up to 100000. Default: ${DEFAULT-VALUE}.")
    int limit = 100;

    @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continue an earlier query.")
    Optional<String> cursor = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      if (limit < 1 || limit > 100_000) {
        throw new UsageException(
            "--limit " + limit + " is not in 1..100000; `vecraft audit export` has no limit");
      }
      ObjectNode answer = RestClient.object();
      ArrayNode found = answer.putArray("events");
      Optional<String> next = cursor;
      do {
        var size = Optional.of(Integer.toString(Math.min(PAGE, limit - found.size())));
        JsonNode page =
            api.get(events.path(ROUTE, Map.of("to", to, "limit", size, "cursor", next)));
        page.path("events").forEach(found::add);
        next = Optional.ofNullable(page.path("cursor").textValue());
      } while (next.isPresent() && found.size() < limit);
      if (connection.json) {
        out.line(EventText.json(answer.put("cursor", next.orElse(null))));
      } else if (found.isEmpty()) {
        out.line("No events.");
      } else {
        out.table(EventText.TABLE, found.valueStream().map(EventText::row).toList());
      }
      next.ifPresent(more ->
          new Output(commandLine().getErr())
              .line("warning: the log continues; repeat the command with --cursor %s", more));
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "tail",
      description = "Follow the events, one JSON object a line, until interrupted.",
      sortOptions = false)
  static final class Tail extends ClientCommand {
    @Mixin EventOptions events = new EventOptions();

    @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continue an earlier tail.")
    Optional<String> cursor = Optional.empty();

    @Option(names = "--limit", paramLabel = "N", description = "Stop after so many.")
    Optional<Long> limit = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      String path = events.path(ROUTE + "/tail", Map.of("cursor", cursor));
      Optional<String> last = cursor;
      Optional<String> id = cursor;
      try (BufferedReader lines = ExportedLines.reader(api, path, "text/event-stream")) {
        for (long left = limit.orElse(Long.MAX_VALUE); left > 0; ) {
          String line = next(lines, last);
          if (line.startsWith("id: ")) {
            id = Optional.of(line.substring("id: ".length()));
          } else if (line.startsWith("data: ")) {
            String event = line.substring("data: ".length());
            ExportedLines.requireNoError(event);
            out.line(event);
            last = id;
            left--;
          }
        }
      }
      return ExitCodes.OK;
    }

    /** A tail has no end of its own, so its end is a failure. */
    private static String next(BufferedReader lines, Optional<String> last) {
      String cause = "the server has ended the tail";
      try {
        String line = lines.readLine();
        if (line != null) {
          return line;
        }
      } catch (IOException e) {
        cause = "the connection of the tail has failed";
      }
      throw ExportedLines.broken(
          cause + last.map(cursor -> "; continue with --cursor " + cursor).orElse(""));
    }
  }

  @Command(
      name = "export",
      description = "Write events to a file that `audit verify` can check, or to a CSV file.",
      sortOptions = false)
  static final class Export extends ClientCommand {
    @Parameters(
        paramLabel = "FILE",
        description = "JSON lines; CSV if the name ends with .csv; - is standard output.")
    Path file = Path.of("");

    @Mixin EventOptions events = new EventOptions();

    @Option(names = "--to", paramLabel = "TIME", description = TO)
    Optional<String> to = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) throws IOException {
      String path = events.path(ROUTE, Map.of("to", to));
      if (file.toString().equals("-")) {
        ExportedLines.read(api, path, out::line);
        return ExitCodes.OK;
      }
      Path folder = file.toAbsolutePath().getParent();
      if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
        throw new UsageException(file + " is not a file in a directory that exists");
      }
      // An export that fails must not replace an earlier one, or look complete.
      Path part = Files.createTempFile(folder, ".audit-", ".part");
      try {
        long count;
        try (Writer writer = Files.newBufferedWriter(part)) {
          count = ExportedLines.read(api, path, sink(writer));
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        if (connection.json) {
          out.json(RestClient.object().put("events", count).put("file", file.toString()));
        } else {
          out.line("Exported %,d events to %s.", count, file);
        }
      } finally {
        Files.deleteIfExists(part);
      }
      return ExitCodes.OK;
    }

    private ExportedLines.Sink sink(Writer writer) throws IOException {
      if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".csv")) {
        return line -> writer.append(line).append('\n');
      }
      writer.append(EventText.csvHeader()).append("\r\n");
      return line -> {
        if (!line.startsWith(AuditExport.END)) {
          writer.append(EventText.csv((ObjectNode) RestClient.JSON.readTree(line))).append("\r\n");
        }
      };
    }
  }
}
