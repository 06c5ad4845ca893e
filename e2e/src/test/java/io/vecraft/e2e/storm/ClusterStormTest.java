package io.vecraft.e2e.storm;

import io.vecraft.e2e.cluster.ClusterSetup;
import io.vecraft.e2e.http.Rest;
import io.vecraft.e2e.program.Program;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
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
    new ClusterSetup()
        .storages(2)
        .replicas(2)
        .qdrant()
        .program(Program.underLoad(Program.role(size.heap()), Aftermath.OPTIONS))
        .run(directory, cluster -> storm(size, cluster));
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
