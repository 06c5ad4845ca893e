package io.vecraft.program.cli.serve;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Threads;
import io.vecraft.journal.api.TextFields;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.journal.CollectionDefinition;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms a process that lingers. Its folder must stay closed, so a server with random records in a
 * temporary directory runs the round of warming. Safe for concurrent use.
 */
public final class Rehearsal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final String PATH = RestClient.path("rehearsal");
  private static final int RECORDS = 3_000;
  private static final int DISTINCT = 2_700;

  /** Larger requests would load the JDK's HTTP client, which no server needs. */
  private static final int BATCH_BYTES = 40_000;

  /** Embeddings vary in few directions, and a search of them ends sooner than one of noise. */
  private static final int DIRECTIONS = 12;

  /**
   * A new server and a new connection take branches that the JVM has left out of its compiled code,
   * which it then discards. After a few starts it has seen them all.
   */
  private static final int STARTS = 8;

  private static final int SEARCHES_OF_START = 3_000;

  private static final int WORDS = 2_000;
  private static final int TEXT_WORDS = 12;
  private static final int DOCUMENTS = 20;
  private static final int DOCUMENT_WORDS = 1_000;
  private static final List<String> ENDINGS =
      List.of(" ", " ", " the ", " of ", "s ", "ing ", ", ", ".\n", "-19 ", "’s ");
  private static final Duration LOOK = Duration.ofMillis(20);

  /** What the random records have in common with those of the folder. */
  public record Shape(int dimension, boolean texts, boolean documents) {
    private static final int DIMENSION_MIN = 32;
    private static final int DIMENSION_MAX = 1_536;

    static Shape of(List<CollectionDefinition> collections) {
      int dimension = collections.stream().mapToInt(c -> c.getDimension()).max().orElse(0);
      return new Shape(
          Math.clamp(dimension, DIMENSION_MIN, DIMENSION_MAX),
          collections.stream().anyMatch(c -> c.getTextFieldsCount() > 0),
          collections.stream().anyMatch(c -> c.containsTextFields(TextFields.FILE_NAMES)));
    }
  }

  private final Thread thread;
  private volatile boolean cancelled;
  private volatile boolean complete;

  /**
   * Starts it.
   *
   * @param budget as {@code --warm-up-s}
   */
  Rehearsal(Duration budget, Shape shape) {
    this.thread = Threads.startOnPlatform("rehearsal", () -> run(budget, shape));
  }

  private void run(Duration budget, Shape shape) {
    try {
      Path directory = Files.createTempDirectory("vecraft-warming");
      try {
        rehearse(directory, budget, shape);
      } finally {
        ScratchDirectory.delete(directory);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.warn("warming up has failed, so the first searches are slower: {}", e.toString());
    }
  }

  private void rehearse(Path directory, Duration budget, Shape shape)
      throws IOException, InterruptedException {
    var config = StandaloneConfig.builder(directory).port(0).requireKeys(true);
    try (Standalone server = Standalone.start(config.build(), /* traced= */ false);
        RestClient api = client(server, directory)) {
      if (shape.documents()) {
        fillWithDocuments(api, PATH, shape, () -> cancelled);
      } else {
        fill(api, PATH, shape, () -> cancelled);
      }
    }
    // A script meets mapped checkpoints, which are read by other code than new records.
    config.warmUp(budget.dividedBy(STARTS));
    int searches = SEARCHES_OF_START * (shape.texts() ? 2 : 1);
    for (int start = 0; start < STARTS && !cancelled; start++) {
      try (Standalone server = Standalone.start(config.build(), /* traced= */ false)) {
        try (RestClient api = client(server, directory)) {
          api.get(PATH);
        }
        while (server.isCold() && server.warmingSearches() < searches && !cancelled) {
          Thread.sleep(LOOK);
        }
      }
      if (!cancelled) {
        // The heap would grow by each closed server, and an idle JVM would keep that memory.
        System.gc();
      }
    }
    complete = !cancelled;
  }

  private static RestClient client(Standalone server, Path directory) throws IOException {
    return new RestClient(
        URI.create("http://127.0.0.1:" + server.port()),
        Optional.of(Files.readString(directory.resolve("admin.key")).strip()),
        Duration.ofSeconds(30),
        Duration.ZERO);
  }

  /** Creates a collection that is searched through its graph. */
  public static void fill(RestClient api, String path, Shape shape, BooleanSupplier cancelled) {
    ObjectNode definition = RestClient.object().put("dimension", shape.dimension());
    // What the default becomes for embeddings, which would take longer to index.
    definition.putObject("index").put("layout", "fast").put("quantization", "lvq8");
    if (shape.texts()) {
      definition.putObject("text_fields").putObject("text");
    }
    api.send(RestClient.Call.of("PUT", path).body(definition));
    Random random = new Random(1);
    double[][] directions = new double[DIRECTIONS][];
    Arrays.setAll(directions, i -> random.doubles(shape.dimension(), -1, 1).toArray());
    int batch = BATCH_BYTES / (shape.dimension() * Float.BYTES + TEXT_WORDS * 10);
    for (int first = 0; first < RECORDS && !cancelled.getAsBoolean(); first += batch) {
      ObjectNode body = RestClient.object();
      ArrayNode records = body.putArray("vectors");
      for (int id = first; id < first + batch; id++) {
        ObjectNode record = records.addObject().put("id", Integer.toString(id));
        // Some vectors are equal, as in most data. Their ties take other code.
        record.put("vector", mixture(directions, new SplittableRandom(id % DISTINCT)));
        if (shape.texts()) {
          var words = random.ints(TEXT_WORDS, 0, WORDS).mapToObj(word -> "word" + word);
          record.putObject("metadata").put("text", words.collect(Collectors.joining(" ")));
        }
      }
      api.post(path + "/vectors", body);
    }
    api.post(path + "/vectors/count", RestClient.object().put("consistency_level", "strong"));
  }

  /** Creates a collection as the sync of a folder does. */
  public static void fillWithDocuments(
      RestClient api, String path, Shape shape, BooleanSupplier cancelled) {
    ObjectNode definition = RestClient.object();
    definition
        .putObject("embedding")
        .put("provider", "hashing")
        .put("dimension", shape.dimension())
        .put("passages", true);
    List.of(TextFields.DEFAULT, TextFields.FILE_NAMES)
        .forEach(definition.putObject("text_fields")::putObject);
    api.send(RestClient.Call.of("PUT", path).body(definition));
    Random random = new Random(1);
    for (int id = 0; id < DOCUMENTS && !cancelled.getAsBoolean(); id++) {
      var text = new StringBuilder();
      for (int word = 0; word < DOCUMENT_WORDS; word++) {
        int number = random.nextInt(1 + random.nextInt(1 + random.nextInt(WORDS * 10)));
        new SplittableRandom(number).ints(3 + number % 7, 'a', 'z').forEach(text::appendCodePoint);
        text.append(ENDINGS.get(random.nextInt(ENDINGS.size())));
      }
      ObjectNode body = RestClient.object();
      body.putArray("vectors")
          .addObject()
          .put("text", text.toString())
          .put("embed_later", id == 0)
          .putObject("metadata")
          .putObject("sync")
          .put("names", "file " + id);
      api.post(path + "/vectors", body);
    }
    api.post(
        path + "/search",
        RestClient.object()
            .put("text", "a question")
            .put("by_passage", true)
            .put("consistency_level", "strong"));
  }

  /** The floats of a vector, which JSON has in Base64. */
  private static byte[] mixture(double[][] directions, SplittableRandom random) {
    double[] weights = random.doubles(directions.length, -1, 1).toArray();
    var floats =
        ByteBuffer.allocate(directions[0].length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < directions[0].length; i++) {
      double sum = 0;
      for (int d = 0; d < directions.length; d++) {
        sum += weights[d] * directions[d][i];
      }
      floats.putFloat((float) sum);
    }
    return floats.array();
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
