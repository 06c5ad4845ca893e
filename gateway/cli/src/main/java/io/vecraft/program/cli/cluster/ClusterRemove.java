package io.vecraft.program.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalDataNodes;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Takes a storage node or a data node out of the local cluster, once nothing is on it any more. */
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description =
        "Drain a storage node or a data node, wait until it is empty, and end its process.")
final class ClusterRemove extends ClusterCommand.OneAction {
  private static final Duration TRY = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long LOOK_EVERY_MS = 500;

  @Option(names = "--force", description = "Leave even though fewer replicas than wanted remain.")
  boolean force;

  @Option(
      names = "--timeout-s",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long to wait; the node continues to leave after that. Default: 600.")
  int timeoutSeconds = 600;

  @Override
  void run(LocalCluster cluster, Output out) throws IOException {
    List<String> dataNodes = LocalDataNodes.names(cluster);
    if (!dataNodes.contains(name) && !cluster.process(name).role().equals("storage")) {
      throw new UsageException(name + " is not a storage node or a data node");
    }
    try (RestClient api = api(cluster)) {
      if (dataNodes.contains(name)) {
        requireEnough(api, dataNodes.size() - 1);
      }
      if (drain(api, dataNodes.contains(name))) {
        out.line("%s leaves", name);
        awaitEmpty(api);
      }
      cluster.stop(name, Duration.ofMinutes(1));
      // The next one of that name is somebody else.
      NodeCommand.stay(api, name);
    }
    cluster.forget(name);
    out.line("%s has left", name);
  }

  /** False for a data node without a partition, which the gateways do not know. */
  private boolean drain(RestClient api, boolean dataNode) {
    try {
      NodeCommand.drain(api, name, force);
      return true;
    } catch (ApiException e) {
      if (dataNode && e.code().equals("not_found")) {
        return false;
      }
      throw e;
    }
  }

  /** Refuses a drain that could never end. */
  private static void requireEnough(RestClient api, int remaining) {
    for (JsonNode partition : api.get("/v1/journal").findParents("replicas_wanted")) {
      boolean inPool = partition.path("pool").asText().equals(LocalDataNodes.POOL);
      int wanted = partition.path("replicas_wanted").asInt();
      if (inPool && wanted > remaining) {
        throw new UsageException(
            "partition %s has %d replicas, and %d data nodes would stay: add one, or place it in another pool"
                .formatted(partition.path("id"), wanted, remaining));
      }
    }
  }

  private static RestClient api(LocalCluster cluster) throws IOException {
    Optional<String> key =
        cluster.adminKey().isPresent()
            ? Optional.of(Files.readString(cluster.adminKey().get()).strip())
            : Optional.empty();
    return new RestClient(URI.create(cluster.endpoints().getFirst()), key, TRY, PATIENCE);
  }

  private void awaitEmpty(RestClient api) throws IOException {
    long until = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
    while (left(api) > 0) {
      if (System.nanoTime() - until > 0) {
        throw new IOException(name + " still has replicas after " + timeoutSeconds + " s");
      }
      try {
        Thread.sleep(LOOK_EVERY_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
  }

  private int left(RestClient api) {
    for (JsonNode node : api.get("/v1/cluster").path("leaving")) {
      if (node.path("node").asText().equals(name)) {
        return node.path("replicas_left").asInt();
      }
    }
    throw new UsageException(name + " was kept in the cluster meanwhile (node stay)");
  }
}
