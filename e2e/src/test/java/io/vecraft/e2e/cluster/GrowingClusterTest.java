package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sixth storage node brings a third data partition, and no request fails because of it. */
@Tag("last_tier")
@Tag("etcd")
class GrowingClusterTest {
  private static final String JOURNAL = "/v1/journal";

  @TempDir Path directory;

  @Test
  void dataPartitionsFollowTheStorageNodes() throws IOException {
    new ClusterSetup().journals(3).storages(5).dataPartitions(2).run(directory, this::grow);
  }

  private void grow(LocalCluster cluster) throws IOException {
    try (Rest rest = ClusterCalls.connect(cluster)) {
      assertThat(partitionsOfNew(rest, "before")).containsExactlyInAnyOrder(3, 4);

      cluster.start(cluster.addStorage(NodePool.SHARED));
      await()
          .atMost(ClusterSetup.TIMEOUT)
          .until(() -> rest.get(JOURNAL).ok().path("data_partitions").asInt() == 3);

      assertThat(partitionsOfNew(rest, "after")).containsExactlyInAnyOrder(3, 4, 5);
      JsonNode declared = rest.send("PUT", JOURNAL, "", "{\"data_partitions\":2}").ok();
      assertThat(declared.path("data_partitions_wanted").asInt()).isEqualTo(3);
      assertThat(rest.send("PUT", JOURNAL, "", "{\"data_partitions\":1}").code())
          .isEqualTo("conflict");
    }
  }

  private static Set<Integer> partitionsOfNew(Rest rest, String name) throws IOException {
    String path = "/v1/collections/" + name;
    ClusterCalls.send(rest, "PUT", path, "{\"dimension\":1,\"shards\":6}");
    return ClusterCalls.send(rest, "GET", path, "")
        .path("shard_states")
        .valueStream()
        .map(shard -> shard.path("partition").asInt())
        .collect(Collectors.toSet());
  }
}
