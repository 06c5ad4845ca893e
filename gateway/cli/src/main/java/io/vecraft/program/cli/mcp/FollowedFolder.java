package io.vecraft.program.cli.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.vecraft.common.Threads;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.arguments.FileOptions;
import io.vecraft.program.cli.connection.Connection;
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
  private static final String UNREAD =
      "The folder is still being read, so files may be missing or outdated.";

  private final Place place;
  private final Optional<ModelSource> model;
  private final SyncPython python;
  private final SharedServer server;
  private final Sending sending;
  private final CountDownLatch firstRun = new CountDownLatch(1);
  private volatile boolean hasWaited;
  private volatile String lack = UNREAD;
  private volatile Optional<Process> process = Optional.empty();

  /**
   * A folder, and how it is read.
   *
   * @param home of the user
   */
  record Place(Path folder, FileOptions options, String home) {
    /**
     * The data directory for it and a model. It is a cache, since the folder has all that it has.
     */
    Path database(Optional<ModelSource> model) {
      String cache =
          Optional.ofNullable(System.getenv("XDG_CACHE_HOME"))
              .filter(path -> path.startsWith("/"))
              .orElse(home + "/.cache");
      // Agents with other options would undo each other's writes.
      String name =
          folder
              + model.map(m -> "\0" + m.text()).orElse("")
              + (options.areGiven() ? "\0" + options.addTo(RestClient.object()) : "");
      String hash = Hashing.sha256().hashUnencodedChars(name).toString();
      return Path.of(cache, "vecraft", "folders", hash.substring(0, 16));
    }
  }

  /** Passes a request of the agent on. */
  interface Sending {
    JsonNode send(RestClient api, byte[] request) throws IOException;
  }

  private FollowedFolder(
      Place place,
      Optional<ModelSource> model,
      SyncPython python,
      Connection connection,
      Sending sending)
      throws IOException {
    this.place = place;
    this.model = model;
    this.python = python;
    this.sending = sending;
    this.server = new SharedServer(place.database(model), connection, this::into);
  }

  /** Begins to follow the folder. The model has to be downloaded. */
  static FollowedFolder open(
      Place place,
      Optional<ModelSource> model,
      SyncPython python,
      Connection connection,
      Sending sending)
      throws IOException, InterruptedException {
    var folder = new FollowedFolder(place, model, python, connection, sending);
    try {
      if (model.isPresent()) {
        new AllowedModels(place.database(model)).add(model.get());
      }
      var unused = folder.server.client();
      return folder;
    } catch (IOException | InterruptedException | RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  /** Follows the folder into this server, in place of an earlier one. */
  private void into(RestClient api, String key) throws IOException {
    process.ifPresent(Process::destroy);
    var target = new ImportTarget(api, COLLECTION);
    if (target.description().isEmpty()) {
      ObjectNode definition = RestClient.object();
      model.ifPresent(m ->
          FileOptions.forFiles(
              definition
                  .putObject("embedding")
                  .put("provider", "onnx")
                  .put(
                      "model", ModelSource.chosenFor(m.text()).isPresent() ? m.text() : m.name())));
      target.create(definition);
    }
    ObjectNode options =
        RestClient.object()
            .put("folder", place.folder.toString())
            .put("collection", COLLECTION)
            .put("dry_run", false)
            .put("force", false);
    List.of("watch", "mirror", "json").forEach(name -> options.put(name, true));
    List.of("tenant", "source").forEach(options::putNull);
    place.options.addTo(options);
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
        JsonNode result = new ObjectMapper().readTree(line);
        JsonNode failed = result.path("failed");
        lack =
            !result.path("kept").isEmpty()
                ? "The folder is empty now, or not mounted. The answers are of the %d files that it had."
                    .formatted(result.path("kept").size())
                : failed.isEmpty()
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

  /** Returns whether that run has succeeded. */
  boolean awaitFirstRun() throws InterruptedException {
    firstRun.await();
    return !lack.equals(UNREAD);
  }

  /**
   * A tool waits a little for the first run, so that a small folder is whole from the first search.
   */
  JsonNode answer(byte[] request) throws IOException, InterruptedException {
    if (!hasWaited
        && new ObjectMapper().readTree(request).path("method").asText().equals("tools/call")) {
      hasWaited = !firstRun.await(FIRST_RUN_WAIT_S, TimeUnit.SECONDS);
    }
    RestClient api = server.client();
    String note =
        process.filter(Process::isAlive).isPresent() && Files.isDirectory(place.folder)
            ? lack
            : "The folder is not followed any more; the log of vecraft mcp has the cause.";
    return noted(sending.send(api, request), note);
  }

  /** Adds a note, unless it is empty, to the answer of a tool. */
  static JsonNode noted(JsonNode answer, String note) {
    if (!note.isEmpty() && answer.at("/result/content") instanceof ArrayNode content) {
      content.addObject().put("type", "text").put("text", note);
    }
    return answer;
  }

  @Override
  public void close() throws IOException {
    process.ifPresent(Process::destroy);
    server.close();
  }
}
