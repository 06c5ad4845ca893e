package io.vecraft.program.role;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.edge.call.Health;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a storage node has caught up since it started: every replica that it is to serve has
 * reached a stamp that the clock gave after the start. From then on it counts as caught up; metrics
 * report how far it lags later. Safe for concurrent use.
 */
final class ReplayStatus implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayStatus.class);
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);
  private static final long ANSWER_SECONDS = 2;

  private final StorageNode storage;
  private final StampClock clock;
  private final BackgroundLoop loop;
  private long goal; // of the loop; 0: the clock has not answered
  private volatile Optional<String> problem = Optional.of("the clock has not answered yet");

  private ReplayStatus(StorageNode storage, StampClock clock) {
    this.storage = storage;
    this.clock = clock;
    this.loop = new BackgroundLoop("replay-status", LOOK_EVERY, this::look);
  }

  static ReplayStatus start(StorageNode storage, StampClock clock) {
    storage.catchUpTo(Long.MAX_VALUE);
    var status = new ReplayStatus(storage, clock);
    status.loop.wake();
    status.loop.start();
    return status;
  }

  /** For {@code /readyz}. */
  Health.Check check() {
    return new Health.Check("replay", () -> problem);
  }

  private void look() throws InterruptedException {
    if (goal == 0) {
      goal = ask();
    }
    if (goal != 0) {
      storage.catchUpTo(goal);
      problem = behind(goal);
    }
    if (problem.isEmpty()) {
      LOG.info("every replica has caught up");
      loop.stop();
    }
  }

  private long ask() throws InterruptedException {
    try {
      // A stamp that is adopted: the journal closes its partitions there at once.
      return clock.agreed().get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return 0;
    }
  }

  private Optional<String> behind(long goal) {
    Catalog catalog = storage.catalog();
    long missing = missing(catalog);
    if (missing > 0) {
      return Optional.of(missing + " replicas are being copied");
    }
    long count =
        storage.replicas().stream()
            .filter(replica -> serves(catalog, replica) && replica.frontier() < goal)
            .count();
    return count == 0
        ? Optional.empty()
        : Optional.of(count + " replicas have not caught up since the start");
  }

  /** A shard that is downloaded from the archive has no replica yet. */
  private long missing(Catalog catalog) {
    Map<ShardId, ShardPlacement> shards = ReplicaRegistry.placements(catalog);
    storage.replicas().forEach(replica -> shards.remove(replica.shard()));
    return shards.values().stream()
        .filter(shard -> !ShardSplits.isBuilding(shard) && ReplicaMap.serves(shard, storage.name()))
        .count();
  }

  /** A replica that joins does not serve yet. */
  private boolean serves(Catalog catalog, ShardReader replica) {
    return catalog
        .collection(replica.shard().collectionId())
        .map(c -> c.getPlacements(replica.shard().shard()))
        .map(placement -> ReplicaMap.serves(placement, storage.name()))
        .orElse(false);
  }

  @Override
  public void close() {
    loop.interrupt(Duration.ZERO);
  }
}
