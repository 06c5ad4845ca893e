package io.vecraft.bench.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A single server or a local cluster, started through the launcher as its users do. */
record VecraftContestant(int port, Map<Long, String> processes, int replicas, Closeable stop)
    implements Contestant {

  /** A local cluster would otherwise do without the optimizing compiler on few cores. */
  private static final List<String> LAUNCHER =
      List.of(
          "env",
          "VECRAFT_MAX_CACHE_BYTES=0",
          "VECRAFT_JAVA_OPTS=-XX:TieredStopAtLevel=4 "
              + ClusterBench.STEADY_COMPILERS
              + " "
              + System.getenv().getOrDefault("VECRAFT_JAVA_OPTS", ""),
          System.getProperty("vecraft.launcher", "vecraft"));

  static Contestant single(Harness harness) throws IOException {
    var server =
        new MeasuredServer(
            harness,
            false,
            Programs.words(LAUNCHER, "standalone", "--port=0", "--data", harness.scratch("one")));
    return new VecraftContestant(server.port(), Map.of(server.pid(), "server"), 1, server::close);
  }

  /**
   * @param replicas that each shard gets
   * @param options of {@code cluster up}
   */
  static Contestant cluster(Harness harness, int replicas, String... options) throws IOException {
    Path directory = harness.scratch("cluster");
    Closeable stop = () -> run("down", "--delete", "--directory", directory);
    try {
      run("up", "--port=0", "--directory", directory, List.of(options));
      JsonNode saved = Harness.JSON.readTree(directory.resolve("cluster.json").toFile());
      var processes = new HashMap<Long, String>();
      saved
          .path("processes")
          .forEach(one -> processes.put(one.path("pid").asLong(), one.path("role").asText()));
      int port = URI.create(saved.at("/endpoints/0").asText()).getPort();
      return new VecraftContestant(port, processes, replicas, stop);
    } catch (IOException e) {
      try (stop) {
        throw e;
      }
    }
  }

  private static void run(Object... arguments) throws IOException {
    Process process =
        new ProcessBuilder(Programs.words(LAUNCHER, "cluster", Programs.words(arguments)))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (Programs.exitCode(process) != 0) {
      throw new IOException(output.strip());
    }
  }

  @Override
  public void load(DataSet set) {
    try (var api = new Api(port)) {
      api.define("{\"dimension\":%d,\"metric\":\"%s\"}", set.dimension(), set.metricName());
      Waits.until(
          () -> api.describe().at("/shard_states/0/replicas").size() == replicas, "the replicas");
      api.write(row -> set.base()[row], 0, set.base().length);
      api.awaitCount(set.base().length).awaitGraph();
    }
  }

  @Override
  public List<byte[]> requests(Call call, float[][] vectors) {
    return IntStream.range(0, vectors.length)
        .mapToObj(i -> {
          String vector = Requests.vector(vectors[i]);
          String search = "{\"vector\":%s,\"k\":%d".formatted(vector, DataSet.K);
          return switch (call) {
            case SEARCH -> Requests.post(Requests.SEARCH, search + "}");
            case STRONG ->
                Requests.post(Requests.SEARCH, search + ",\"consistency_level\":\"strong\"}");
            case WRITE ->
                Requests.post(
                    Requests.VECTORS,
                    "{\"vectors\":[{\"id\":\"w" + i + "\",\"vector\":" + vector + "}]}");
          };
        })
        .toList();
  }

  @Override
  public IntStream rows(JsonNode answer) {
    return answer.path("results").valueStream().mapToInt(hit -> hit.path("id").asInt());
  }

  @Override
  public void close() throws IOException {
    stop.close();
  }
}
