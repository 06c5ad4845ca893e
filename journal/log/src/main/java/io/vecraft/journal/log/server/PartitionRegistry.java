package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.raft.RaftMember;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of a journal node. In a replicated journal they come and go while it runs, one
 * change at a time. Safe for concurrent use.
 */
final class PartitionRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionRegistry.class);

  private final JournalOpener opener;
  private final ClusterIdentity identity;
  private final LogOpener logs;
  private final Listener listener;
  private final ConcurrentSkipListMap<Integer, Partition> partitions =
      new ConcurrentSkipListMap<>();
  private final ReentrantLock changing = new ReentrantLock();

  // Guarded by changing.
  private boolean closed;

  /** Is notified of changes, before a partition accepts calls and before it is closed. */
  interface Listener {
    void added(Partition partition);

    void removed(Partition partition);
  }

  PartitionRegistry(JournalOpener opener, JournalOpener.Opened opened, Listener listener) {
    this.opener = opener;
    this.identity = opened.identity();
    this.logs = opened.logs();
    this.listener = listener;
    opened.partitions().forEach(this::put);
  }

  private void put(Partition partition) {
    listener.added(partition);
    partitions.put(partition.number(), partition);
  }

  /** All partitions, by ascending number. */
  Collection<Partition> all() {
    return Collections.unmodifiableCollection(partitions.values());
  }

  /** Those with the writes of clients: all but AUDIT. */
  List<Partition> ofWrites() {
    return all().stream().filter(partition -> partition.number() != Partitions.AUDIT).toList();
  }

  Set<Integer> numbers() {
    return Set.copyOf(partitions.keySet());
  }

  /** Empty if this node has no replica of it. */
  Optional<Partition> find(int number) {
    return Optional.ofNullable(partitions.get(number));
  }

  /** Whether the partition is still one of this node. */
  boolean has(Partition partition) {
    return partitions.get(partition.number()) == partition;
  }

  /**
   * The partition of that number.
   *
   * @throws VecraftException {@code not_ready} if another node may have it, {@code
   *     invalid_argument} if none does
   */
  Partition get(int number) {
    Partition partition = partitions.get(number);
    if (partition == null && logs instanceof RaftLogs && Partitions.isNumber(number)) {
      throw notHere(number);
    }
    if (partition == null
        && number == Partitions.AUDIT
        && get(Partitions.SYSTEM).log().featureLevel() >= FeatureLevels.ACCESS) {
      return createAudit();
    }
    if (partition == null) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "partition %s is not one of %s"
              .formatted(Integer.toUnsignedString(number), partitions.keySet()),
          "partition");
    }
    return partition;
  }

  /** A journal with one replica has no members to agree on, so the first use creates it. */
  private Partition createAudit() {
    whileOpen(() -> {
      if (!partitions.containsKey(Partitions.AUDIT)) {
        put(opener.partition(Partitions.AUDIT, identity, logs));
      }
    });
    return get(Partitions.AUDIT);
  }

  static VecraftException notHere(int partition) {
    return new VecraftException(
        ErrorCode.NOT_READY, "this node has no replica of partition " + partition);
  }

  /** See {@link JournalServer#addPartition}. */
  void add(int number, List<RaftMember> first) {
    change(replicated -> {
      if (!partitions.containsKey(number) && replicated.epoch(number) == 0) {
        replicated.add(number, first);
        put(opener.partition(number, identity, logs));
        LOG.info("partition {} is added, created with {}", number, first);
      }
    });
  }

  /** See {@link JournalServer#joinPartition}. */
  void join(int number, long epoch) {
    change(replicated -> {
      if (partitions.containsKey(number)) {
        return;
      }
      boolean held = replicated.held(identity.partitions().all()).contains(number);
      if (!held && epoch > replicated.epoch(number)) {
        // Nothing of an earlier replica may be taken for the new one.
        opener.delete(replicated, number, identity);
        replicated.join(number, epoch);
        held = true;
      }
      if (held) {
        put(opener.partition(number, identity, logs));
        LOG.info("partition {} joins, in epoch {} of its nodes", number, epoch);
      }
    });
  }

  /** See {@link JournalServer#leavePartition}. */
  void leave(int number, long epoch) {
    change(replicated -> {
      if (epoch > replicated.epoch(number)) {
        // Closed first: it acknowledges nothing more, and its last position is remembered.
        Optional.ofNullable(partitions.remove(number))
            .ifPresent(partition -> {
              listener.removed(partition);
              partition.log().close();
            });
        replicated.leave(number, epoch);
        LOG.info("partition {} leaves, in epoch {} of its nodes", number, epoch);
      }
      if (replicated.left().contains(number)) {
        opener.delete(replicated, number, identity);
      }
    });
  }

  private void change(Consumer<RaftLogs> change) {
    if (!(logs instanceof RaftLogs replicated)) {
      throw new VecraftException(ErrorCode.INVALID_ARGUMENT, "this journal has one replica");
    }
    whileOpen(() -> change.accept(replicated));
  }

  private void whileOpen(Runnable change) {
    changing.lock();
    try {
      if (closed) {
        throw new VecraftException(ErrorCode.UNAVAILABLE, "the journal is closed");
      }
      change.run();
    } finally {
      changing.unlock();
    }
  }

  /** Refuses further changes; returns once a change in progress is complete. */
  void freeze() {
    changing.lock();
    try {
      closed = true;
    } finally {
      changing.unlock();
    }
  }
}
