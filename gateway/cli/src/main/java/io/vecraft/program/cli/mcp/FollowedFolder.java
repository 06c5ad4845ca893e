package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.vecraft.common.Threads;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.python.SyncPython;
import io.vecraft.program.imports.engine.ImportTarget;
import io.vecraft.program.rest.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a folder of documents in a database of its own, and shows the agent what that lacks. Safe
 * for concurrent use.
 */
final class FollowedFolder implements AutoCloseable {
  private static final String COLLECTION = "files";
  private static final long FIRST_RUN_WAIT_S = 10;
  private static final int FAILURES_SHOWN = 3;

  private final Path folder;
  private final Optional<ModelSource> model;
  private final SyncPython python;
  private final CountDownLatch firstRun = new CountDownLatch(1);
  private volatile String lack =
      "The folder is still being read, so files may be missing or outdated.";
  private volatile Optional<Process> process = Optional.empty();

  FollowedFolder(Path folder, Optional<ModelSource> model, SyncPython python) throws IOException {
    this.folder = folder.toRealPath();
    this.model = model;
    this.python = python;
  }

  /**
   * The data directory for this folder and model. It is a cache, since the folder has all that it
   * has.
   */
  Path database(String home) {
    String cache =
        Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
            .filter(path -> path.startsWith("/"))
            .orElse(home + "/.cache");
    return Path.of(
        cache,
        "vecraft",
        "folders",
        Hashing.sha256()
            .hashUnencodedChars(folder + model.map(m -> "\0" + m.text()).orElse(""))
            .toString()
            .substring(0, 16));
  }

  /** Follows the folder into this server, in place of an earlier one. */
  synchronized void into(RestClient api, String key) throws IOException {
    close();
    var target = new ImportTarget(api, COLLECTION);
    if (target.description().isEmpty()) {
      ObjectNode definition = RestClient.object();
      model.ifPresent(m ->
          definition
              .putObject("embedding")
              .put("provider", "onnx")
              .put("model", ModelSource.chosenFor(m.text()).isPresent() ? m.text() : m.name())
              .put("passages", true));
      target.create(definition);
    }
    ObjectNode options =
        RestClient.object()
            .put("folder", folder.toString())
            .put("collection", COLLECTION)
            .put("dry_run", false);
    List.of("watch", "force", "mirror", "json").forEach(name -> options.put(name, true));
    List.of("tenant", "source", "encoding").forEach(options::putNull);
    options.putArray("exclude");
    options.putObject("connection").put("endpoint", api.endpoint().toString()).put("api_key", key);
    Process started = python.start(options, ProcessBuilder.Redirect.PIPE);
    process = Optional.of(started);
    ExecutorService reader = Threads.executor("sync-results");
    reader.execute(() -> read(started));
    reader.shutdown();
  }

  private void read(Process sync) {
    try (BufferedReader results = sync.inputReader()) {
      for (String line = results.readLine(); line != null; line = results.readLine()) {
        JsonNode failed = new ObjectMapper().readTree(line).path("failed");
        lack =
            failed.isEmpty()
                ? ""
                : "Files that could not be read: %d, such as %s"
                    .formatted(
                        failed.size(), failed.propertyStream().limit(FAILURES_SHOWN).toList());
        firstRun.countDown();
      }
    } catch (IOException _) {
      sync.destroy();
    } finally {
      firstRun.countDown();
    }
  }

  /**
   * A tool waits a little for the first run, so that a small folder is whole from the first search.
   */
  JsonNode answer(byte[] request, StdioBridge.Server server)
      throws IOException, InterruptedException {
    if (new ObjectMapper().readTree(request).path("method").asText().equals("tools/call")
        && !firstRun.await(FIRST_RUN_WAIT_S, TimeUnit.SECONDS)) {
      firstRun.countDown();
    }
    String note =
        process.filter(Process::isAlive).isPresent() && Files.isDirectory(folder)
            ? lack
            : "The folder is not followed any more; the log of vecraft mcp has the cause.";
    JsonNode answer = server.answer(request);
    if (!note.isEmpty() && answer.at("/result/content") instanceof ArrayNode content) {
      content.addObject().put("type", "text").put("text", note);
    }
    return answer;
  }

  @Override
  public void close() {
    process.ifPresent(Process::destroy);
  }
}
