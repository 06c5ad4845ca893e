package io.vecraft.control;

import com.google.common.collect.Comparators;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.ReplicaMap;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.storage.AtRequest;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.storage.read.ReplicaSums;
import io.vecraft.storage.read.ShardId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Compares the checksums of the replicas of each shard while this process is in control. A checksum
 * reads every record, so it takes one shard at a time.
 *
 * <p>It repairs nothing: two replicas have no majority, and the journal may be too short to rebuild
 * both.
 */
final class ComparisonLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ComparisonLoop.class);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
  private static final long CHECKSUM_MINUTES = 10;
  private static final long CLOCK_SECONDS = 10;

  private final ControllerContext around;
  private final StampClock clock;
  private final CatalogSource catalogs;
  private final Supplier<OptionalLong> control;
  private final Comparisons comparisons;
  private final AutoCloseable mirror;
  private final BackgroundLoop loop;
  private volatile List<NodeRegistration> storages = List.of();

  /**
   * Starts it.
   *
   * @param control the epoch while this process is in control
   * @param interval between two comparisons of a shard; zero for none
   */
  ComparisonLoop(
      ControllerContext around,
      StampClock clock,
      CatalogSource catalogs,
      Supplier<OptionalLong> control,
      Duration interval) {
    this.around = around;
    this.clock = clock;
    this.catalogs = catalogs;
    this.control = control;
    this.comparisons = new Comparisons(interval);
    this.mirror = around.registry().follow("storage", nodes -> storages = List.copyOf(nodes));
    this.loop = around.loop("control-comparison", Comparators.min(interval, PAUSE_MAX), this::pass);
    if (interval.isPositive()) {
      loop.start();
    }
  }

  /** The shards whose replicas differed at their last comparison; 0 while not in control. */
  int diverged() {
    return control.get().isPresent() ? comparisons.diverged() : 0;
  }

  private void pass() throws InterruptedException {
    Set<ShardId> shards = new LinkedHashSet<>();
    for (CollectionState collection : catalogs.current().collections()) {
      ShardSplits.serving(collection).stream()
          .filter(placement -> serving(placement).size() > 1)
          .forEach(placement -> shards.add(new ShardId(collection.getId(), placement.getShard())));
    }
    comparisons.retain(shards);
    int due = 0;
    int agreed = 0;
    for (ShardId shard : shards) {
      // A pass may take hours, so each shard is looked up again.
      Optional<CollectionState> collection = catalogs.current().collection(shard.collectionId());
      if (control.get().isPresent()
          && collection.isPresent()
          && comparisons.isDue(shard, System.nanoTime())) {
        due++;
        agreed += agree(collection.get(), shard) ? 1 : 0;
      }
    }
    if (due > 0) {
      LOG.atLevel(agreed == due ? Level.INFO : Level.WARN)
          .log("all replicas answered with equal checksums in {} of {} shards", agreed, due);
    }
  }

  private static List<String> serving(ShardPlacement shard) {
    return shard.getReplicasList().stream()
        .filter(ReplicaMap::serves)
        .map(ReplicaPlacement::getNode)
        .toList();
  }

  private boolean agree(CollectionState collection, ShardId shard) throws InterruptedException {
    List<String> replicas = serving(collection.getPlacements(shard.shard()));
    List<NodeRegistration> nodes =
        storages.stream().filter(node -> replicas.contains(node.getName())).toList();
    if (nodes.size() < 2) {
      return false;
    }
    long stamp;
    try {
      // The journal closes its partitions at an adopted stamp without being asked.
      stamp = clock.agreed().get(CLOCK_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
    Map<String, Callable<Long>> questions = new TreeMap<>();
    nodes.forEach(node -> questions.put(node.getName(), () -> checksum(node, shard, stamp)));
    var sums = new ReplicaSums(Questions.ask(questions));
    if (!sums.suspects().isEmpty()) {
      if (catalogs.refresh().cluster().getErasureStamp() > stamp) {
        // An erasure changes the past, and one replica may have been read before it.
        return false;
      }
      LOG.error(
          "the replicas of shard {} of collection {} differ at timestamp {}: {}",
          shard.shard(),
          collection.getDefinition().getName(),
          stamp,
          sums);
    }
    return comparisons.add(shard, sums, replicas.size(), System.nanoTime());
  }

  private long checksum(NodeRegistration node, ShardId shard, long stamp) {
    var request = AtRequest.newBuilder().setStamp(stamp);
    request.getShardBuilder().setCollectionId(shard.collectionId()).setShard(shard.shard());
    return PlacementServiceGrpc.newBlockingStub(
            around.channels().to(HostAndPort.of(node.getAddress())))
        .withDeadlineAfter(CHECKSUM_MINUTES, TimeUnit.MINUTES)
        .checksum(request.build())
        .getNumber();
  }

  @Override
  public void close() throws Exception {
    loop.interrupt(Duration.ZERO);
    mirror.close();
  }
}
