package io.vecraft.program.cli.serve;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Threads;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms a process that lingers. Its folder must stay closed, so a server with random records in a
 * temporary directory runs the round of warming. Safe for concurrent use.
 */
public final class Rehearsal implements AutoCloseable {
  public static final int DIMENSION = 32;

  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final int BATCHES = 30;

  /** Larger requests would load the JDK's HTTP client, which no server needs. */
  private static final int BATCH_RECORDS = 100;

  private static final int WORDS = 2_000;
  private static final int TEXT_WORDS = 12;
  private static final Duration LOOK = Duration.ofMillis(20);

  private final Thread thread;
  private volatile boolean cancelled;
  private volatile boolean complete;

  /**
   * Starts it.
   *
   * @param budget as {@code --warm-up-s}
   * @param texts whether to search words too
   */
  Rehearsal(Duration budget, boolean texts) {
    this.thread = Threads.startOnPlatform("rehearsal", () -> run(budget, texts));
  }

  private void run(Duration budget, boolean texts) {
    try {
      Path directory = Files.createTempDirectory("vecraft-warming");
      try {
        rehearse(directory, budget, texts);
      } finally {
        ScratchDirectory.delete(directory);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.warn("warming up has failed, so the first searches are slower: {}", e.toString());
    }
    if (complete) {
      // An idle JVM would keep the memory.
      System.gc();
    }
  }

  private void rehearse(Path directory, Duration budget, boolean texts)
      throws IOException, InterruptedException {
    var config = StandaloneConfig.builder(directory).port(0).requireKeys(true);
    try (Standalone server = Standalone.start(config.build(), /* traced= */ false);
        var api =
            new RestClient(
                URI.create("http://127.0.0.1:" + server.port()),
                Optional.of(Files.readString(directory.resolve("admin.key")).strip()),
                Duration.ofSeconds(30),
                Duration.ZERO)) {
      fill(api, RestClient.path("rehearsal"), texts, () -> cancelled);
    }
    // A script meets mapped checkpoints, which are read by other code than new records.
    if (!cancelled) {
      try (Standalone server =
          Standalone.start(config.warmUp(budget).build(), /* traced= */ false)) {
        while (server.isCold() && !cancelled) {
          Thread.sleep(LOOK);
        }
        complete = !cancelled;
      }
    }
  }

  /** Creates a collection that is searched through its graph. */
  public static void fill(RestClient api, String path, boolean texts, BooleanSupplier cancelled) {
    ObjectNode definition = RestClient.object().put("dimension", DIMENSION);
    // What the default becomes for embeddings, which would take longer to index.
    definition.putObject("index").put("layout", "fast").put("quantization", "lvq8");
    if (texts) {
      definition.putObject("text_fields").putObject("text");
    }
    api.send(RestClient.Call.of("PUT", path).body(definition));
    Random random = new Random(1);
    for (int batch = 0; batch < BATCHES && !cancelled.getAsBoolean(); batch++) {
      ObjectNode body = RestClient.object();
      ArrayNode records = body.putArray("vectors");
      for (int i = 0; i < BATCH_RECORDS; i++) {
        ObjectNode record = records.addObject().put("id", batch + "-" + i);
        ArrayNode vector = record.putArray("vector");
        random.doubles(DIMENSION, -1, 1).forEach(number -> vector.add((float) number));
        if (texts) {
          var words = random.ints(TEXT_WORDS, 0, WORDS).mapToObj(word -> "word" + word);
          record.putObject("metadata").put("text", words.collect(Collectors.joining(" ")));
        }
      }
      api.post(path + "/vectors", body);
    }
    api.post(path + "/vectors/count", RestClient.object().put("consistency_level", "strong"));
  }

  /** Returns at once, with whether the round was complete. */
  boolean cancel() {
    cancelled = true;
    return complete;
  }

  /** Returns when the temporary directory is deleted. */
  @Override
  public void close() throws InterruptedException {
    cancel();
    thread.join();
  }
}
