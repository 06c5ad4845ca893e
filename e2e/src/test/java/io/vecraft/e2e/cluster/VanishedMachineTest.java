package io.vecraft.e2e.cluster;

import static io.vecraft.e2e.cluster.BreakableCluster.PATIENCE;
import static io.vecraft.e2e.cluster.ClusterCalls.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.vecraft.e2e.history.AgreeingReplicas;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One machine after the other vanishes, and returns with another address. While the next of its
 * role is away, the cluster depends on the one that has returned. It prints how long each took.
 */
@Tag("last_tier")
@Tag("etcd")
class VanishedMachineTest {
  private static final int REPLICAS = 2;
  private static final String PATH = "/v1/collections/kept";
  private static final List<String> VICTIMS =
      List.of(
          "etcd",
          "journal-1",
          "journal-2",
          "journal-3",
          "storage-1",
          "storage-2",
          "query-1",
          "query-2",
          "gateway-1",
          "control-1");

  private int written;

  @Test
  void theClusterServesWithoutEachMachineAndFindsItAgain(@TempDir Path directory)
      throws IOException {
    LocalCluster.networksProblem().ifPresent(why -> abort(why));
    var setup = new ClusterSetup().journals(3).storages(2).queries(2).gateways(2);
    try (var machines = new NamedMachines(directory, setup.replicas(REPLICAS))) {
      try {
        machines.processes().start();
        ClusterSetup.awaitReady(machines.processes());
        vanishInTurn(machines);
      } catch (IOException | RuntimeException | Error e) {
        ClusterSetup.keepLogs(machines.processes());
        throw e;
      }
    }
  }

  private void vanishInTurn(NamedMachines machines) throws IOException {
    URI gateway = URI.create(machines.processes().endpoints().getLast());
    String key = Files.readString(machines.processes().adminKey().orElseThrow());
    try (var rest = new Rest(gateway, Optional.of(key), Duration.ofSeconds(2), PATIENCE)) {
      send(rest, "PUT", PATH, "{\"dimension\":2}");
      for (String victim : VICTIMS) {
        awaitReplicas(rest, "kept");
        machines.vanish(victim);
        long vanished = System.nanoTime();
        write(rest);
        System.out.printf("%s has vanished: a write took %d ms%n", victim, since(vanished));
        String strong = "{\"consistency_level\":\"strong\"}";
        assertThat(send(rest, "POST", PATH + "/vectors/count", strong).path("count").asInt())
            .isEqualTo(written);

        machines.bringBack(victim);
        long started = System.nanoTime();
        machines.processes().awaitReady(victim, PATIENCE);
        System.out.printf("%s has returned: it was ready after %d ms%n", victim, since(started));
      }
      // Only a controller gives a new collection its second replica.
      send(rest, "PUT", "/v1/collections/later", "{\"dimension\":2}");
      awaitReplicas(rest, "later");
    }
  }

  private static void awaitReplicas(Rest rest, String collection) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> AgreeingReplicas.check(rest, collection, REPLICAS));
  }

  private void write(Rest rest) {
    String body = "{\"vectors\":[{\"id\":\"r%d\",\"vector\":[1,1]}]}".formatted(++written);
    send(rest, "POST", PATH + "/vectors", body);
  }

  private static long since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }
}
