package io.vecraft.program.role;

import io.vecraft.common.Threads;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.client.GrpcJournalApi;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A metadata store that has lost its content, seen by a journal node without data. To that node the
 * cluster looks like one that does not exist yet, but another member that serves the journal has
 * found a record before.
 */
final class LostMetadata {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private LostMetadata() {}

  /**
   * Returns at once when there is a record, or when no other member serves the journal. Else waits
   * until the record has been written again.
   *
   * @param further where the members may be that have joined since the cluster was made
   */
  static void awaitRecord(Node node, JournalMembers members, List<HostAndPort> further) {
    List<HostAndPort> others =
        Stream.concat(members.others(node.settings().name()).stream(), further.stream())
            .distinct()
            .toList();
    boolean go =
        Attempts.until(
            ReplicaSetup.METADATA, () -> Attempts.once(() -> isKnownOrNew(node, others)));
    if (!go) {
      Attempts.until(
          "the cluster's record: the metadata store has lost it, and a controller or a restarted"
              + " journal node writes it again",
          () -> Attempts.once(() -> isKnownOrNew(node, others)).filter(known -> known));
    }
    // A channel to a node that does not exist would try to connect for ever.
    node.channels().retain(Set.of());
  }

  private static boolean isKnownOrNew(Node node, List<HostAndPort> others) {
    return node.registry().cluster().isPresent()
        || !anyServes(node, others)
        // It may have been written while the others were asked.
        || node.registry().cluster().isPresent();
  }

  private static boolean anyServes(Node node, List<HostAndPort> others) {
    try (var threads = Threads.executor("ask-journal")) {
      return others.stream()
          .map(other -> CompletableFuture.supplyAsync(() -> serves(node, other), threads))
          .toList()
          .stream()
          .anyMatch(CompletableFuture::join);
    }
  }

  private static boolean serves(Node node, HostAndPort other) {
    try {
      return !new GrpcJournalApi(node.channels().to(other), TIMEOUT)
          .status()
          .getClusterId()
          .isEmpty();
    } catch (VecraftException e) {
      return false;
    }
  }
}
