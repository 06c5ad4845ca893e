package io.vecraft.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Requests;
import io.vecraft.common.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of OpenSearch with Lucene's graph, which run from a copy of an installation. */
final class OpenSearch implements Contestant {
  private static final int NODES = 3;
  private static final int EF = 64;

  private final Path home;
  private final List<Integer> ports = FreePorts.next(2 * NODES);
  private final List<Process> nodes = new ArrayList<>();

  private OpenSearch(Path home) {
    this.home = home;
  }

  static Contestant start(Path installation) throws IOException {
    // Its user must reach the copy, which a home directory may not allow.
    Path home = Files.createTempDirectory("opensearch-");
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
    var started = new OpenSearch(home);
    try {
      started.startNodes(installation);
      return started;
    } catch (IOException | RuntimeException e) {
      try (started) {
        throw e;
      }
    }
  }

  private void startNodes(Path installation) throws IOException {
    finish(process("copy", "cp", "-RL", installation.toAbsolutePath() + "/.", "."));
    // The three nodes would race to create it.
    finish(process("keystore", "bin/opensearch-keystore", "create"));
    List<String> user = List.of();
    if (System.getProperty("user.name").equals("root")) {
      finish(process("owner", "chown", "-R", "nobody", "."));
      user = List.of("setpriv", "--reuid=nobody");
    }
    String seeds =
        ports.stream()
            .skip(NODES)
            .map(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(","));
    for (int n = 0; n < NODES; n++) {
      nodes.add(
          process(
              "n" + n,
              user,
              "bin/opensearch",
              "-Enode.name=n" + n,
              "-Enetwork.host=127.0.0.1",
              "-Ehttp.port=" + ports.get(n),
              "-Etransport.port=" + ports.get(NODES + n),
              "-Epath.data=" + home.resolve("data" + n),
              "-Epath.logs=" + home.resolve("logs/" + n),
              "-Ecluster.initial_cluster_manager_nodes=n0,n1,n2",
              "-Ediscovery.seed_hosts=" + seeds));
    }
    Waits.until(() -> !nodes.stream().allMatch(Process::isAlive) || hasAllNodes(), "OpenSearch");
    for (int n = 0; n < NODES; n++) {
      if (!nodes.get(n).isAlive()) {
        throw new IOException("a node has ended: " + Files.readString(log("n" + n)));
      }
    }
  }

  private Process process(String name, Object... command) throws IOException {
    var builder =
        new ProcessBuilder(Programs.words(command))
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log(name).toFile());
    builder.environment().put("OPENSEARCH_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("OPENSEARCH_JAVA_OPTS", ClusterBench.STEADY_COMPILERS);
    return builder.start();
  }

  private Path log(String name) {
    return home.resolve(name + ".out");
  }

  private static void finish(Process process) throws IOException {
    if (Programs.exitCode(process) != 0) {
      throw new IOException("its installation cannot be copied and prepared");
    }
  }

  private boolean hasAllNodes() {
    try (var api = new Api(port())) {
      return api.call("GET", "/_cluster/health", "").path("number_of_nodes").asInt() == NODES;
    } catch (UncheckedIOException _) {
      return false;
    }
  }

  @Override
  public int port() {
    return ports.getFirst();
  }

  @Override
  public Map<Long, String> processes() {
    return nodes.stream().collect(Collectors.toMap(Process::pid, _ -> "node"));
  }

  /** The vectors have the length 1, so their inner product is their cosine. */
  @Override
  public void load(DataSet set) throws IOException {
    try (var api = new Api(port())) {
      api.call(
          "PUT",
          "/c?wait_for_active_shards=all",
          """
          {"settings": {"index.knn": true, "number_of_shards": 1, "number_of_replicas": 1},
           "mappings": {"properties": {"n": {"type": "integer"},
             "v": {"type": "knn_vector", "dimension": %d, "space_type": "innerproduct",
                   "method": {"name": "hnsw", "engine": "lucene"}}}}}\
          """
              .formatted(set.dimension()));
      for (int from = 0; from < set.base().length; from += Api.BATCH) {
        String lines =
            IntStream.range(from, Math.min(set.base().length, from + Api.BATCH))
                .mapToObj(n ->
                    "{\"index\":{\"_id\":%1$d}}\n{\"n\":%1$d,\"v\":%2$s}\n"
                        .formatted(n, Requests.vector(set.base()[n])))
                .collect(Collectors.joining());
        if (api.call("POST", "/c/_bulk", lines).path("errors").asBoolean()) {
          throw new IOException("it has refused vectors");
        }
      }
      for (String step : List.of("_refresh", "_forcemerge?max_num_segments=1", "_refresh")) {
        api.call("POST", "/c/" + step, "");
      }
    }
  }

  /**
   * The rows come from doc values, as its manual advises for speed. A write is synced on both
   * copies, but cannot be found yet.
   */
  @Override
  public List<byte[]> requests(Call call, float[][] vectors) {
    String search =
        """
        {"size":%1$d,"_source":false,"stored_fields":"_none_","docvalue_fields":["n"],"query":\
        {"knn":{"v":{"vector":%2$s,"k":%1$d,"method_parameters":{"ef_search":%3$d}}}}}\
        """;
    return IntStream.range(0, call == Call.STRONG ? 0 : vectors.length)
        .mapToObj(i -> {
          String vector = Requests.vector(vectors[i]);
          return call == Call.WRITE
              ? Requests.post("/c/_doc/w" + i, "{\"v\":" + vector + "}")
              : Requests.post("/c/_search", search.formatted(DataSet.K, vector, EF));
        })
        .toList();
  }

  @Override
  public IntStream rows(JsonNode answer) {
    return answer.at("/hits/hits").valueStream().mapToInt(hit -> hit.at("/fields/n/0").asInt());
  }

  @Override
  public void close() throws IOException {
    for (Process node : nodes) {
      Programs.exitCode(node.destroyForcibly());
    }
    Harness.delete(home);
  }
}
