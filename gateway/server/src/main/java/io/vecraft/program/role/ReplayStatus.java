package io.vecraft.program.role;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.edge.admin.Health;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.StorageNodeView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a storage node has caught up since it started: every replica that it is to serve has
 * reached a stamp that the clock gave after the start. From then on it counts as caught up; metrics
 * report how far it lags later.
 *
 * <p>It then warms up, as long as other nodes serve all its shards. Its replicas are not current
 * meanwhile, so reads prefer those nodes. If one shard needs it earlier, the replicas of the others
 * are held back until the indexes are read. A replica whose graph lacks many vectors, as after a
 * crash during an import, is cold too while another node has a whole one. Safe for concurrent use.
 */
final class ReplayStatus implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayStatus.class);
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);
  private static final long ANSWER_SECONDS = 2;

  /** How long after the start a registered node may take to report its replicas. */
  private static final long HEARING_MS = 1_000;

  /** A scan of more vectors takes longer than a walk of the graph. */
  static final int WAITING_VECTORS_MAX = 16_384;

  private final StorageNode storage;
  private final StorageWarming.Plan plan;
  private final StampClock clock;
  private final Supplier<List<StorageNodeView>> others;
  private final boolean skipsDamaged;
  private final Deadline othersHeard = Deadline.afterMillis(HEARING_MS);
  private final BackgroundLoop loop;
  private volatile Optional<StorageWarming> warming = Optional.empty();

  /** The shards that are not warm yet and that other nodes serve; of the loop. */
  private final Set<ShardId> cold = new HashSet<>();

  private boolean mayWarm; // of the loop
  private long goal; // of the loop; 0: the clock has not answered
  private volatile Optional<String> problem = Optional.of("the clock has not answered yet");

  private ReplayStatus(
      StorageNode storage,
      StorageWarming.Plan plan,
      StampClock clock,
      Supplier<List<StorageNodeView>> others,
      boolean skipsDamaged) {
    this.skipsDamaged = skipsDamaged;
    this.others = others;
    this.mayWarm = plan.searches().isPositive();
    this.storage = storage;
    this.plan = plan;
    this.clock = clock;
    if (mayWarm) {
      storage.readers().forEach(replica -> cold.add(replica.shard()));
    }
    this.loop = new BackgroundLoop("replay-status", LOOK_EVERY, this::look);
  }

  /**
   * @param skipsDamaged whether a damaged replica need not catch up, since other roles are waiting
   */
  static ReplayStatus start(
      StorageNode storage,
      StorageWarming.Plan plan,
      StampClock clock,
      Supplier<List<StorageNodeView>> others,
      boolean skipsDamaged) {
    storage.catchUpTo(Long.MAX_VALUE);
    var status = new ReplayStatus(storage, plan, clock, others, skipsDamaged);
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
      Optional<String> behind = behind(goal);
      List<StorageNodeView> nodes = mayWarm || !cold.isEmpty() ? others.get() : List.of();
      boolean isNeeded = releaseNeeded(nodes);
      Set<ShardId> linking = isOverdue() ? Set.of() : linking(storage.readers(), nodes);
      boolean isWarm = linking.isEmpty() && warming.filter(StorageWarming::isOver).isPresent();
      mayWarm = mayWarm && !isNeeded && !isWarm;
      if (plan.searches().isPositive() && warming.isEmpty() && (behind.isEmpty() || !mayWarm)) {
        warming = Optional.of(new StorageWarming(storage, plan));
      }
      if (mayWarm) {
        // A replica that is held back does not postpone its graph.
        storage.holdBack(linking);
      } else {
        serve(linking);
      }
      problem = mayWarm && behind.isEmpty() ? Optional.of("the node is warming up") : behind;
    }
    if (problem.isEmpty() && cold.isEmpty()) {
      LOG.info("every replica has caught up");
      loop.stop();
    }
  }

  /** Ceases to hold back shards without a current replica elsewhere; false if there are none. */
  private boolean releaseNeeded(List<StorageNodeView> nodes) {
    List<ShardId> needed =
        storage.readers().stream()
            .map(ShardReader::shard)
            .filter(shard -> othersHeard.passed() && current(nodes, shard).findAny().isEmpty())
            .toList();
    needed.forEach(cold::remove);
    return !needed.isEmpty();
  }

  private static Stream<ShardReader> current(List<StorageNodeView> nodes, ShardId shard) {
    return nodes.stream()
        .flatMap(node -> node.reader(shard).stream())
        .filter(ShardReader::isCurrent);
  }

  /**
   * The shards whose searches would scan here, but not on another node. Whether that node is
   * overloaded does not count, because a replica that sets the pace of an import often is.
   */
  static Set<ShardId> linking(List<ShardReader> here, List<StorageNodeView> nodes) {
    return here.stream()
        .filter(replica -> replica.unlinkedVectors() > WAITING_VECTORS_MAX)
        .map(ShardReader::shard)
        .filter(shard -> current(nodes, shard).anyMatch(other -> !other.isGraphPostponed()))
        .collect(Collectors.toSet());
  }

  private boolean isOverdue() {
    return warming.filter(StorageWarming::isOverdue).isPresent();
  }

  /** Ends the warm-up searches, and lets replicas be current unless they are still cold. */
  private void serve(Set<ShardId> linking) throws InterruptedException {
    warming.ifPresent(StorageWarming::stop);
    if (warming.isEmpty() || isOverdue() || warming.get().hasReadIndexes(LOOK_EVERY)) {
      cold.retainAll(linking);
    }
    storage.holdBack(cold);
    storage.catchUpTo(goal);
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
            .filter(replica -> !skipsDamaged || replica.stats().damage().isEmpty())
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
  public void close() throws InterruptedException {
    loop.interrupt(Duration.ofSeconds(ANSWER_SECONDS));
    if (warming.isPresent()) {
      warming.get().close();
    }
  }
}
