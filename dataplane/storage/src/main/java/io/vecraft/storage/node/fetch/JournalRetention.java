package io.vecraft.storage.node.fetch;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardHome;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.node.life.Refusal;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.read.ShardId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * What a node still needs of the journal; records below may be cut. Safe for concurrent use.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Were the last checkpoint of any replica here lost, the replica could be rebuilt from its
 *       previous checkpoint and the records from {@link #neededOffset} on. A replica without a
 *       previous checkpoint needs the whole log; one that has no state needs nothing: it starts
 *       from another node.
 *   <li>Nothing is cut while a restored shard is unopened: no archive may have those records.
 *   <li>A checkpoint that another node copies can be continued from there.
 * </ul>
 */
public final class JournalRetention {
  private static final long WHOLE_LOG = 1;
  private static final long NOTHING = Long.MAX_VALUE;

  /**
   * The receiver has verified and opened a checkpoint by then, and reports what it needs. Tests
   * with tiny shards shorten it.
   */
  private static final long TAKEN_OVER_NANOS =
      TimeUnit.SECONDS.toNanos(Long.getLong("vecraft.loan.seconds", 300));

  private final ReplicaRegistry registry;
  private final Supplier<LongStream> undecided;
  private final BooleanSupplier isRestoring;

  /** Checkpoints that other nodes copy or have just copied. */
  private final Set<Loan> loans = ConcurrentHashMap.newKeySet();

  /** A checkpoint being copied; compared by identity. */
  private static final class Loan {
    final Manifest manifest;

    Loan(Manifest manifest) {
      this.manifest = manifest;
    }

    /** Monotonic; set when the copy has ended. */
    volatile OptionalLong endedNanos = OptionalLong.empty();

    boolean isOver() {
      OptionalLong ended = endedNanos;
      return ended.isPresent() && System.nanoTime() - ended.getAsLong() > TAKEN_OVER_NANOS;
    }
  }

  /**
   * What a node needs.
   *
   * @param undecided offsets in TRANSACTION of transactions without an outcome that it has met
   */
  public JournalRetention(
      ReplicaRegistry registry, Supplier<LongStream> undecided, BooleanSupplier isRestoring) {
    this.isRestoring = isRestoring;
    this.registry = registry;
    this.undecided = undecided;
  }

  /** The first offset of a partition that a replica may need; the maximum if none needs any. */
  public long neededOffset(int partition) {
    if (partition == Partitions.SYSTEM || isRestoring.getAsBoolean()) {
      return WHOLE_LOG;
    }
    loans.removeIf(Loan::isOver);
    LongStream own =
        registry.all().stream()
            .filter(
                replica -> replica.refusal().filter(r -> r.kind() == Refusal.Kind.LOST).isEmpty())
            .mapToLong(
                replica -> neededOffset(partition, replica.shard(), replica.files().fallback()));
    LongStream lent =
        loans.stream()
            .mapToLong(
                loan -> neededOffset(partition, loan.manifest.shard(), Optional.of(loan.manifest)));
    LongStream open = partition == Partitions.TRANSACTION ? undecided.get() : LongStream.empty();
    return LongStream.concat(open, LongStream.concat(own, lent)).min().orElse(NOTHING);
  }

  /**
   * Keeps what follows a checkpoint while another node copies it.
   *
   * @return what ends that, a while later
   */
  public Runnable lend(Manifest manifest) {
    var loan = new Loan(manifest);
    loans.add(loan);
    return () -> loan.endedNanos = OptionalLong.of(System.nanoTime());
  }

  private long neededOffset(int partition, ShardId shard, Optional<Manifest> from) {
    if (partition == Partitions.TRANSACTION) {
      return from.map(m -> m.offsets().transaction()).orElse(WHOLE_LOG);
    }
    Optional<CollectionState> collection = registry.catalog().collection(shard.collectionId());
    if (collection.isEmpty()) {
      return from.isEmpty() || from.get().partition() == partition ? WHOLE_LOG : NOTHING;
    }
    ShardPlacement placement = collection.get().getPlacements(shard.shard());
    int first =
        from.map(m -> ShardOpener.partition(collection.get(), m))
            .orElse(ShardHomes.first(placement));
    if (first == partition) {
      return from.map(m -> m.offsets().data()).orElse(WHOLE_LOG);
    }
    // The replay reaches this partition later, if the shard has moved here since the checkpoint.
    return ShardHomes.all(placement).stream()
        .filter(home -> home.getPartition() == partition)
        .filter(home -> home.getSinceStamp() > from.map(Manifest::stamp).orElse(0L))
        .mapToLong(ShardHome::getFromOffset)
        .min()
        .orElse(NOTHING);
  }
}
