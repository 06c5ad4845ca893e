package io.vecraft.e2e.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.e2e.cluster.ClusterSetup;
import io.vecraft.e2e.http.Rest;
import io.vecraft.e2e.program.Program;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every process of a cluster survives a {@link Storm}. */
@Tag("last_tier")
@Tag("etcd")
class ClusterStormTest {
  @TempDir Path directory;

  @Test
  void noAllowedLoadEndsAProcess() throws IOException {
    Storm.Size size = Storm.Size.chosen().inCluster();
    prepared(new ClusterSetup().storages(2), size).run(directory, cluster -> storm(size, cluster));
  }

  @Test
  void noAllowedLoadEndsACompactProcessOrCausesAnElection() throws IOException {
    Storm.Size size = Storm.Size.chosen().inCompactCluster();
    prepared(new ClusterSetup().compact(true).journals(3), size)
        .run(
            directory,
            cluster -> {
              long before = elections(cluster);
              storm(size, cluster);
              assertThat(elections(cluster)).isLessThanOrEqualTo(before);
            });
  }

  private static ClusterSetup prepared(ClusterSetup setup, Storm.Size size) {
    return setup
        .replicas(2)
        .qdrant()
        .program(Program.underLoad(Program.role(size.heap()), Aftermath.OPTIONS));
  }

  /** The terms of all partitions after their first, without those that the controller has begun. */
  private static long elections(LocalCluster cluster) throws IOException {
    List<Path> votes;
    try (Stream<Path> files = Files.walk(cluster.directory().resolve("data/node-1/journal"))) {
      votes = files.filter(file -> file.endsWith("raft-meta")).toList();
    }
    assertThat(votes).isNotEmpty();
    long elections = 0;
    for (Path file : votes) {
      var vote = new Properties();
      vote.load(new StringReader(Files.readString(file)));
      elections += Long.parseLong(vote.getProperty("term")) - 1;
    }
    for (LocalProcess process : cluster.processes()) {
      elections -=
          Files.readAllLines(process.log()).stream()
              .filter(line -> line.contains("is to lead in the place of"))
              .count();
    }
    return elections;
  }

  private static void storm(Storm.Size size, LocalCluster cluster) throws IOException {
    List<LocalProcess> processes =
        cluster.processes().stream().filter(process -> !process.role().equals("etcd")).toList();
    URI endpoint = URI.create(cluster.endpoints().getFirst());
    try (var rest = new Rest(endpoint)) {
      new Storm(size, rest, endpoint, cluster.qdrantPorts().getFirst())
          .run(() -> processes.forEach(ClusterStormTest::check));
    }
  }

  private static void check(LocalProcess process) {
    Aftermath.check(
        process.handle().orElseThrow(() -> new AssertionError(process.name() + " has ended")),
        URI.create(process.health()),
        process.log());
  }
}
