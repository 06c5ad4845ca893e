package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Threads;
import io.vecraft.program.cli.connection.ConsistencyOptions;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.imports.engine.ImportWriter;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Shows what Vecraft is for, on real text: the documentation of this project. Every step prints
 * what it does and what came of it.
 */
@Command(
    name = "quickstart",
    mixinStandardHelpOptions = true,
    description =
        "Start a server, index the documentation, and show what Vecraft can do. Downloads a model of 90 MB from Hugging Face if it can.")
final class QuickstartCommand implements Callable<Integer> {
  private static final String CHUNKS = "chunks";
  private static final String NOTES = "notes";
  private static final String QUESTION = "how does a strong read see every write";
  private static final String OTHER_WORDS = "I erased something by accident and want it back";
  private static final int BATCH = 32;

  /** The guide for users. With the references, a model would take a minute on two cores. */
  private static final Pattern PAGES =
      Pattern.compile(
          "README\\.md|docs/[a-z]+/(your-vectors|collections|writing|search|models|consistency|recovery)\\.md");

  /** On a busy machine a model needs several attempts for a batch, each of which gets further. */
  private static final Duration INDEX_PATIENCE = Duration.ofMinutes(10);

  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Path LAUNCHER =
      Path.of(System.getProperty("vecraft.launcher", "vecraft")).toAbsolutePath();

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(names = "--keep", description = "Leave the server running afterwards.")
  boolean keep;

  @Option(
      names = "--no-model",
      description = "Download nothing; searches then find words, but not meanings.")
  boolean noModel;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where the server keeps its data. Default: .vecraft/quickstart.")
  Optional<Path> data = Optional.empty();

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description =
          "Use a server or a cluster that runs already, with VECRAFT_API_KEY where keys are"
              + " required, instead of starting one.")
  Optional<URI> endpoint = Optional.empty();

  private Output out = new Output(new PrintWriter(System.out, true, StandardCharsets.UTF_8));

  @Override
  public Integer call() throws IOException {
    out = new Output(spec.commandLine().getOut());
    Path home = Path.of(System.getProperty("vecraft.home", ".")).toAbsolutePath().normalize();
    Path work = Path.of(System.getProperty("vecraft.work", ".vecraft"));
    Path directory = data.orElse(work.resolve("quickstart")).toAbsolutePath().normalize();
    long began = System.nanoTime();
    if (endpoint.isPresent()) {
      run(endpoint.get(), home, Optional.empty());
      out.line("Done in %.1f s.", (System.nanoTime() - began) / 1e9);
      return ExitCodes.OK;
    }
    step("Start a server with durable data in " + directory);
    DetachedServer server = DetachedServer.findOrStart(LAUNCHER, directory);
    boolean stop = !keep && !server.found();
    Optional<Thread> hook =
        stop ? Optional.of(Threads.atExit(() -> stopQuietly(server))) : Optional.empty();
    out.line(
        "%s at %s (process %d)",
        server.found() ? "Still running" : "Started", server.endpoint(), server.pid());
    run(server.endpoint(), home, Optional.of(DetachedServer.dataIn(directory)));
    end(server, hook);
    out.line("Done in %.1f s.", (System.nanoTime() - began) / 1e9);
    return ExitCodes.OK;
  }

  private void run(URI server, Path home, Optional<Path> ownData) throws IOException {
    Optional<String> key = Optional.ofNullable(System.getenv("VECRAFT_API_KEY"));
    if (key.isPresent() && ownData.isPresent() && !requiresKey(server)) {
      // The key is that of another server, and this one would refuse it.
      key = Optional.empty();
    }
    try (RestClient api = new RestClient(server, key, TIMEOUT, PATIENCE)) {
      step("Create a collection that searches by words and by meaning");
      new QuickstartCollection(api, out, CHUNKS).prepare(!noModel, ownData);
      ObjectNode notes = RestClient.object();
      notes.putObject("embedding").put("provider", "hashing");
      api.send(RestClient.Call.of("PUT", RestClient.path(NOTES)).body(notes));
      Set<String> warnings = ConcurrentHashMap.newKeySet();
      try (RestClient patient = new RestClient(server, key, TIMEOUT, INDEX_PATIENCE)) {
        patient.onWarning(warnings::add);
        index(patient, home);
      }
      warnings.forEach(warning -> out.line("Note: %s.", warning));
      show(api);
    }
  }

  private static boolean requiresKey(URI server) throws IOException {
    try (RestClient api = new RestClient(server, Optional.empty(), TIMEOUT, PATIENCE)) {
      return api.probe("/v1/collections") == 401;
    }
  }

  private void end(DetachedServer server, Optional<Thread> hook) throws IOException {
    if (hook.isPresent()) {
      server.stop();
      Runtime.getRuntime().removeShutdownHook(hook.get());
      out.line("");
      out.line(
          "The server is stopped; its data stays. Run it again with --keep for searches of your"
              + " own.");
      return;
    }
    String at = server.endpoint().getPort() == 8750 ? "" : " --endpoint " + server.endpoint();
    // An installed program is on the PATH, that of a checkout is not.
    String program = LAUNCHER.endsWith("bin/vecraft") ? "vecraft" : "./vecraft";
    step("The server keeps running; try");
    out.line("  %s search %s \"your own question\"%s", program, CHUNKS, at);
    out.line("  %s status%s", program, at);
    out.line("  %s journal%s", program, at);
    out.line("  curl %s/v1/collections", server.endpoint());
    out.line("Stop it with: kill %d", server.pid());
  }

  private void index(RestClient api, Path home) throws IOException {
    List<RepositoryTexts.Piece> pieces =
        RepositoryTexts.read(home).stream().filter(p -> PAGES.matcher(p.path()).matches()).toList();
    step("Index " + pieces.size() + " chunks of the guide for users in " + home);
    long began = System.nanoTime();
    String run = UUID.randomUUID().toString();
    try (Progress progress = Progress.onStandardError("chunks", OptionalLong.of(pieces.size()));
        ImportWriter writer =
            new ImportWriter(
                api,
                CHUNKS,
                2,
                batch -> progress.add(batch.records()),
                (batch, e) -> e,
                (_, warning) -> api.warn(warning))) {
      for (int from = 0; from < pieces.size(); from += BATCH) {
        List<RepositoryTexts.Piece> part =
            pieces.subList(from, Math.min(from + BATCH, pieces.size()));
        writer.send(
            new ImportWriter.Batch(
                run + "-" + from,
                body(part),
                part.size(),
                (long) from + part.size(),
                List.of(),
                List.of()));
      }
      writer.finish();
    }
    // A strong count waits until everything acknowledged so far is visible.
    JsonNode count =
        api.send(
                RestClient.Call.of("POST", RestClient.path(CHUNKS) + "/vectors/count")
                    .body(RestClient.object())
                    .header("X-Consistency-Level", "strong"))
            .body();
    out.line(
        "%d chunks are searchable after %.1f s.",
        count.path("count").asLong(), (System.nanoTime() - began) / 1e9);
  }

  private static byte[] body(List<RepositoryTexts.Piece> pieces) throws IOException {
    ObjectNode body = RestClient.object();
    ArrayNode vectors = body.putArray("vectors");
    for (RepositoryTexts.Piece piece : pieces) {
      ObjectNode record = vectors.addObject().put("id", piece.id()).put("text", piece.text());
      record
          .putObject("metadata")
          .put("path", piece.path())
          .put("line", piece.line())
          .put("text", piece.text());
    }
    return RestClient.JSON.writeValueAsBytes(body);
  }

  private void show(RestClient api) {
    step("Search by words, by vectors, and by both: \"" + OTHER_WORDS + "\"");
    modes(api);

    step("Search at each level: \"" + QUESTION + "\"");
    JsonNode best = levels(api);
    String id = best.path("id").asText();
    String before = best.path("as_of").asText();

    step("Write to two collections at once: mark the best chunk as reviewed, and note why");
    String reviewer = "quickstart-" + Instant.now().toEpochMilli();
    JsonNode written = review(api, id, reviewer);
    String stamp = written.path("hlc").asText();
    out.line(
        "%s at version %s (%s), by request %s",
        written.path("outcome").asText(),
        stamp,
        TextFormatter.time(stamp),
        written.path("request_id").asText());

    step("The history of " + id);
    HistoryCommand.print(HistoryCommand.fetch(api, CHUNKS, id, 3), out);

    step("The same search, only what " + reviewer + " reviewed: now, and as of before that");
    out.line("now:            %s", ids(reviewed(api, reviewer, Optional.empty())));
    out.line("as of before:   %s", ids(reviewed(api, reviewer, Optional.of(before))));
  }

  private void modes(RestClient api) {
    List<List<String>> rows = new ArrayList<>();
    JsonNode hits = RestClient.object();
    for (String mode : List.of("text", "vector", "hybrid")) {
      ObjectNode body = RestClient.object().put("text", OTHER_WORDS).put("mode", mode).put("k", 3);
      hits = api.post(RestClient.path(CHUNKS) + "/search", body).path("results");
      rows.add(List.of(mode, ids(hits)));
    }
    out.table(List.of("MODE", "BEST CHUNKS"), rows);
    out.line("");
    out.line("Hybrid is the default. Its best chunk, %s:", hits.at("/0/id").asText());
    out.line("  %s", Output.brief(hits.at("/0/metadata/text").asText(), 3 * TerminalText.width()));
  }

  /** Searches at each level; the best hit of the last one, with the moment it was read at. */
  private JsonNode levels(RestClient api) {
    List<List<String>> rows = new ArrayList<>();
    ObjectNode best = RestClient.object();
    for (ConsistencyOptions.Level level : ConsistencyOptions.Level.values()) {
      ObjectNode body = RestClient.object().put("text", QUESTION).put("k", 3);
      body.put("consistency_level", level.wireName());
      if (level == ConsistencyOptions.Level.BOUNDED) {
        body.put("max_staleness_ms", 500);
      }
      JsonNode answer = api.post(RestClient.path(CHUNKS) + "/search", body);
      JsonNode info = answer.path("consistency_info");
      JsonNode first = answer.path("results").path(0);
      rows.add(
          List.of(
              level.wireName(),
              info.path("staleness_ms").asText() + " ms",
              info.path("sync_performed").asBoolean() ? "yes" : "no",
              String.format(
                  Locale.ROOT,
                  "%.1f ms",
                  answer.path("search_info").path("took_us").asLong() / 1e3),
              String.format(Locale.ROOT, "%.3f", first.path("score").asDouble()),
              first.path("id").asText()));
      best.put("id", first.path("id").asText());
      best.put("text", first.at("/metadata/text").asText());
      best.put("as_of", info.path("as_of").asText());
    }
    out.table(List.of("LEVEL", "STALENESS", "SYNCED", "TOOK", "SCORE", "BEST"), rows);
    out.line("");
    out.line("%s:", best.path("id").asText());
    out.line("  %s", Output.brief(best.path("text").asText(), 3 * TerminalText.width()));
    return best;
  }

  private static JsonNode review(RestClient api, String id, String reviewer) {
    ObjectNode body = RestClient.object();
    ArrayNode operations = body.putArray("operations");
    ObjectNode patch = operations.addObject().put("collection", CHUNKS).putObject("patch");
    patch.put("id", id).putObject("metadata").put("reviewed_by", reviewer);
    ObjectNode note = operations.addObject().put("collection", NOTES).putObject("upsert");
    note.put("id", reviewer).put("text", "The best answer to: " + QUESTION);
    note.putObject("metadata").put("chunk", id).put("reviewed_by", reviewer);
    return api.post("/v1/transactions", body);
  }

  private static JsonNode reviewed(RestClient api, String reviewer, Optional<String> asOf) {
    ObjectNode body = RestClient.object().put("text", QUESTION).put("k", 3);
    body.putObject("filters").put("reviewed_by", reviewer);
    asOf.ifPresentOrElse(
        stamp -> body.put("as_of", stamp), () -> body.put("consistency_level", "strong"));
    return api.post(RestClient.path(CHUNKS) + "/search", body).path("results");
  }

  private static String ids(JsonNode results) {
    List<String> ids = new ArrayList<>();
    results.forEach(hit -> ids.add(hit.path("id").asText()));
    return ids.isEmpty() ? "(nothing)" : String.join(", ", ids);
  }

  private void step(String title) {
    out.line("");
    out.line("== " + title);
  }

  private static void stopQuietly(DetachedServer server) {
    try {
      server.stop();
    } catch (IOException e) {
      System.err.println(e.getMessage());
    }
  }
}
