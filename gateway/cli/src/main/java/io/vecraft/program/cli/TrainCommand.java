package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.serve.Rehearsal;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.node.StorageNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Starts a server on throw-away data, uses it for a moment and ends. The launcher runs it once
 * after a build so that the JVM can keep what it loaded and linked for faster starts.
 */
@Command(name = "train", hidden = true)
final class TrainCommand implements Callable<Integer> {
  private static final String FULL = RestClient.path("train-restart");
  private static final Rehearsal.Shape SHAPE =
      new Rehearsal.Shape(32, /* texts= */ true, /* documents= */ false);
  private static final int RESTART_SEARCHES = 10;
  private static final Duration WARM_UP = Duration.ofMillis(300);

  /** Enough of an answer to each command for it to print its table. */
  private static final String ANSWER =
      """
      {"results": [{"id": "a", "score": 0.5, "metadata": {"text": "a"}}],
       "collections": [{"name": "train", "dimension": 2, "records": 1}]}
      """;

  /** The launcher has flags and a cache for each. */
  enum Kind {
    SERVER,
    CLUSTER,
    CLIENT
  }

  @Parameters(arity = "0..1")
  Kind kind = Kind.SERVER;

  @Override
  public Integer call() throws IOException, InterruptedException {
    switch (kind) {
      case CLIENT -> useAsClient();
      case SERVER -> useAsServer();
      case CLUSTER -> {
        // The image has one cache for the roles and for a single node.
        useAsServer();
        useAsCluster();
      }
    }
    return ExitCodes.OK;
  }

  private static void useAsClient() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = ANSWER.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      String endpoint = "--endpoint=http://127.0.0.1:" + server.getAddress().getPort();
      run("status", endpoint);
      run("collection", "list", endpoint);
      run("search", "train", "text", endpoint);
      run("search", "train", "text", endpoint, "--json");
    } finally {
      server.stop(0);
    }
  }

  private static void useAsServer() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("vecraft-train");
    StandaloneConfig.Builder config = StandaloneConfig.builder(directory).port(0);
    try {
      try (Standalone server = Standalone.start(config.build());
          RestClient api = api(server)) {
        use(api);
        Rehearsal.fill(api, FULL, SHAPE, () -> false);
        Rehearsal.fillWithDocuments(api, FULL + "-documents", SHAPE, () -> false);
        server.nodes().forEach(StorageNode::checkpoint);
      }
      // What a restart with data takes: mapped checkpoints, a first walk through their graph.
      try (Standalone server = Standalone.start(config.warmUp(WARM_UP).build());
          RestClient api = api(server)) {
        for (int i = 0; i < RESTART_SEARCHES; i++) {
          api.post(FULL + "/search", search(SHAPE.dimension()).put("k", 10));
        }
        ObjectNode batch = RestClient.object();
        JsonNode query = search(SHAPE.dimension()).required("vector");
        batch.putArray("vectors").addAll(Collections.nCopies(RESTART_SEARCHES, query));
        api.post(FULL + "/search/batch", batch);
        // Its searches are those of the Python client, with a key.
        server.awaitWarm();
      }
      // It ends at once, because no process uses the folder.
      run("standalone", "--data=" + directory, "--port=0", "--require-keys", "--exit-when-unused");
    } finally {
      ScratchDirectory.delete(directory);
    }
  }

  private static void useAsCluster() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("vecraft-train");
    try {
      TrainingCluster.run(
          directory,
          Path.of(System.getenv().getOrDefault("VECRAFT_ETCD", "etcd")),
          TrainingCluster.SHAPE,
          endpoint -> {
            try (RestClient api = api(endpoint)) {
              use(api);
            }
          });
    } finally {
      ScratchDirectory.delete(directory);
    }
  }

  /** The user's variables may name an archive, which must not get the records of a training. */
  private static void run(String... arguments) {
    Vecraft.run(Map.of(), arguments);
  }

  private static RestClient api(Standalone server) {
    return api(URI.create("http://127.0.0.1:" + server.port()));
  }

  private static RestClient api(URI endpoint) {
    return new RestClient(
        endpoint, Optional.empty(), Duration.ofSeconds(30), Duration.ofSeconds(10));
  }

  private static ObjectNode search(int dimension) {
    ObjectNode body = RestClient.object();
    ArrayNode vector = body.putArray("vector");
    for (int d = 0; d < dimension; d++) {
      vector.add(d + 1);
    }
    return body;
  }

  private static void use(RestClient api) {
    String path = RestClient.path("train");
    api.send(RestClient.Call.of("PUT", path).body(RestClient.object().put("dimension", 8)));
    for (int i = 0; i < 20; i++) {
      var body = RestClient.object();
      var vectors = body.putArray("vectors");
      for (int j = 0; j < 10; j++) {
        var record = vectors.addObject().put("id", i + "-" + j);
        var vector = record.putArray("vector");
        for (int d = 0; d < 8; d++) {
          vector.add((float) Math.sin(i * 31 + j * 7 + d));
        }
        record.putObject("metadata").put("n", j);
      }
      api.post(path + "/vectors", body);
    }
    for (String level : List.of("eventual", "bounded", "read_your_writes", "strong")) {
      ObjectNode body = search(8).put("k", 5).put("consistency_level", level);
      if (level.equals("bounded")) {
        body.put("max_staleness_ms", 500);
      }
      body.putObject("filters").put("n", 3);
      api.post(path + "/search", body);
    }
    for (String get : List.of("/v1/collections", "/v1/cluster", "/v1/journal", "/metrics")) {
      api.get(get);
    }
  }
}
