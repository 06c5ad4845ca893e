package io.vecraft.journal.log.raft;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.StoredLog;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.partition.Decision.Accepted;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.partition.PartitionState;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppliedPosition;
import io.vecraft.proto.journal.PartitionSnapshot;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.RememberedRequest;
import io.vecraft.proto.journal.ReplicaAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One replica of a partition: the state and the segments that result from the consensus log, and
 * the records that readers see.
 *
 * <p>Entries are applied exactly once, whatever the process does. State and segments are a function
 * of the entries up to an index, which a <em>checkpoint</em> records ({@link AppliedFile}) after
 * the segments were synced; after a crash the segments are cut back to the checkpoint and the
 * entries after it are applied again. Hence:
 *
 * <ul>
 *   <li>a segment is sealed only at a checkpoint: no sealed record is ever after it
 *   <li>segments are not synced before an acknowledgement: the consensus log is
 *   <li>the consensus log is purged only up to the checkpoint
 * </ul>
 *
 * <p>Ratis applies on one thread, which also takes checkpoints; any thread reads. Applying is
 * total: whatever it throws ends the process, for a replica that skips an entry differs from the
 * others.
 */
final class Replica {
  private final String name;
  private final RaftConfig config;
  private final ReplicaDirectory directory;
  private final StoredLog committed;
  private final FatalError fatal;
  private final boolean fresh;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by the lock.
  private PartitionState state;

  private volatile SegmentStore store;
  private volatile AppliedPosition durable;
  private volatile boolean failed;

  // Of the applying thread.
  private long term;
  private long index;
  private long bytesSince;
  private long entriesSince;
  private volatile List<ReplicaAddress> replicas;
  private final LogBudget budget;
  private final EntryBytes entries;
  private final DiskRoom room;
  private final CopyHolds copies = new CopyHolds();

  /**
   * What an entry led to.
   *
   * @param decisions one for each append
   * @param position after it
   */
  record Applied(List<Decision> decisions, Position position) {}

  private Replica(
      RaftConfig config,
      ReplicaDirectory directory,
      LogBudget budget,
      DiskRoom room,
      FatalError fatal,
      long cacheBytes)
      throws IOException {
    this.name = "journal-" + directory.partition();
    this.config = config;
    this.directory = directory;
    this.fatal = fatal;
    Optional<AppliedPosition> found = directory.checkpoint().read();
    this.fresh = found.isEmpty();
    AppliedPosition start = found.orElseGet(directory::start);
    SegmentStore.Opened opened = directory.open(start);
    this.store = opened.store();
    this.state = opened.state();
    this.durable = start;
    this.term = start.getTerm();
    this.index = start.getIndex();
    this.replicas = start.getReplicasList();
    this.budget = budget;
    this.entries = new EntryBytes(directory.partition(), budget);
    this.room = room;
    this.committed =
        new StoredLog(name, store, cacheBytes, new Position(state.lastOffset(), state.closed()));
  }

  /**
   * Opens the files of a replica, at its checkpoint.
   *
   * @param budget of the consensus logs of this node
   * @param room of its disk
   * @param cacheBytes newest records kept in memory for readers
   * @throws VecraftException {@code data_damaged} if they are not whole, or of another cluster or
   *     replica
   */
  static Replica open(
      RaftConfig config,
      SegmentSettings segments,
      PartitionSettings partition,
      LogBudget budget,
      DiskRoom room,
      long cacheBytes,
      FileAccess files,
      FatalError fatal,
      MachineTime time) {
    var directory = new ReplicaDirectory(config, segments, partition, files, fatal, time);
    try {
      directory.adoptFetched();
      return new Replica(config, directory, budget, room, fatal, cacheBytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + directory.path(), e);
    }
  }

  /** Whether it has never been started: it has neither voted nor acknowledged anything. */
  boolean fresh() {
    return fresh;
  }

  /** Records durably that it exists, if it is fresh. Called before it votes. */
  void begin() throws IOException {
    if (fresh) {
      directory.checkpoint().write(durable);
    }
  }

  /** Applies the entry that follows the last. */
  Applied apply(long entryTerm, long entryIndex, Command command, long bytes) {
    try {
      assert entryIndex > index : "entry %d after entry %d".formatted(entryIndex, index);
      boolean seals = command instanceof Command.Batch batch && batch.proposal().sealsSegment();
      if (seals || store.due() || command instanceof Command.Filler) {
        checkpoint();
      }
      if (seals && store.hasUnsealed()) {
        store.seal(snapshot());
      }
      var decisions = new ArrayList<Decision>();
      Position end = decide(command, decisions);
      write(decisions);
      term = entryTerm;
      index = entryIndex;
      committed.moveTo(end);
      committed.announce();
      bytesSince += bytes;
      entriesSince++;
      if (bytesSince >= budget.checkpointBytes() || entriesSince >= config.checkpointEntries()) {
        checkpoint();
      }
      return new Applied(decisions, end);
    } catch (Throwable e) {
      failed = true;
      fatal.die("%s cannot apply entry %d".formatted(name, entryIndex), e);
      throw new IllegalStateException(name + " has failed", e);
    }
  }

  private Position decide(Command command, List<Decision> decisions) {
    lock.lock();
    try {
      if (failed) {
        throw new IllegalStateException(name + " has failed before");
      }
      switch (command) {
        case Command.Batch(Proposal proposal, int raisable) -> {
          for (Append append : proposal.appends()) {
            decisions.add(state.decide(append, proposal.stamp(), raisable));
          }
        }
        case Command.Close(long stamp) -> state.closeAtLeast(stamp);
        case Command.Filler _ -> {}
      }
      return new Position(state.lastOffset(), state.closed());
    } finally {
      lock.unlock();
    }
  }

  private void write(List<Decision> decisions) {
    List<Accepted> accepted =
        decisions.stream().filter(Accepted.class::isInstance).map(Accepted.class::cast).toList();
    if (!accepted.isEmpty()) {
      List<Record> records = accepted.stream().map(Accepted::record).toList();
      assert records.getFirst().getStamp() > committed.position().closed()
          : name + " gets a record at a stamp that it has reported as closed";
      store.write(records, accepted.stream().flatMap(a -> a.requests().stream()).toList());
      committed.remember(records);
    }
  }

  /** Notes an entry that holds no command of the journal. */
  void skip(long entryTerm, long entryIndex) {
    assert entryIndex >= index : "entry %d after entry %d".formatted(entryIndex, index);
    term = entryTerm;
    index = entryIndex;
    entriesSince++;
  }

  /** Notes the members as of the last entry. */
  void replicas(List<ReplicaAddress> now) {
    replicas = List.copyOf(now);
  }

  /** Makes everything applied durable; returns the index of the last entry in it. */
  long checkpoint() {
    try {
      AppliedPosition now = position();
      if (!now.equals(durable)) {
        store.sync();
        directory.checkpoint().write(now);
        durable = now;
        entries.note(now.getIndex(), bytesSince);
        bytesSince = 0;
        entriesSince = 0;
      }
      if (store.due()) {
        assert store.lastOffset() == durable.getLastOffset() : "sealed beyond the checkpoint";
        store.seal(snapshot());
      }
      return now.getIndex();
    } catch (IOException e) {
      failed = true;
      fatal.die(name + " cannot write a checkpoint", e);
      throw new UncheckedIOException(e);
    }
  }

  private AppliedPosition position() {
    lock.lock();
    try {
      return directory.start().toBuilder()
          .setTerm(term)
          .setIndex(index)
          .setLastOffset(state.lastOffset())
          .setLastStamp(state.lastStamp())
          .setClosed(state.closed())
          .addAllReplicas(replicas)
          .build();
    } finally {
      lock.unlock();
    }
  }

  /** The files to send to another replica now; any thread. */
  ReplicaDirectory.Copy copy() throws IOException {
    return ReplicaDirectory.copy(store, () -> durable);
  }

  /**
   * Copies the files of another replica for {@link #reload} or the next start. Any thread, one at a
   * time.
   */
  AppliedPosition fetch(RaftMember from) throws IOException {
    return directory.fetch(from, this::makeRoom);
  }

  /**
   * Frees space for files that are fetched: removes segments of this replica, the oldest first. The
   * entries that it lacks were committed by a majority without it, which has all earlier ones too.
   */
  private void makeRoom(long bytes) throws IOException {
    while (!room.has(bytes)) {
      if (!store.truncateOne(Long.MAX_VALUE, Long.MAX_VALUE)) {
        throw new IOException(
            "%s: there is no room on the disk for %d bytes of another replica"
                .formatted(name, bytes));
      }
    }
  }

  /** Continues with the fetched files; on the applying thread. */
  void reload() {
    try {
      store.close();
      directory.adoptFetched();
      AppliedPosition start = directory.checkpoint().read().orElseThrow();
      SegmentStore.Opened opened = directory.open(start);
      Position end;
      lock.lock();
      try {
        state = opened.state();
        end = new Position(state.lastOffset(), state.closed());
      } finally {
        lock.unlock();
      }
      store = opened.store();
      durable = start;
      term = start.getTerm();
      index = start.getIndex();
      replicas = start.getReplicasList();
      committed.moveTo(opened.store(), end);
      committed.announce();
    } catch (IOException | RuntimeException e) {
      failed = true;
      fatal.die(name + " cannot continue with the fetched files", e);
      throw new IllegalStateException(name + " has failed", e);
    }
  }

  private PartitionSnapshot snapshot() {
    lock.lock();
    try {
      return state.snapshot();
    } finally {
      lock.unlock();
    }
  }

  /** Entries up to here need not be kept for members that lag. On the applying thread. */
  long purgeableTo() {
    return room.isAmple() ? Math.min(entries.behind(), copies.first()) : entries.behind();
  }

  /** Copies of {@link #copy()} that others make. */
  CopyHolds copies() {
    return copies;
  }

  /** The newest checkpoint. */
  AppliedPosition durable() {
    return durable;
  }

  boolean isReused(String requestId, String principal, ByteString digest) {
    lock.lock();
    try {
      return state.isReused(requestId, principal, digest);
    } finally {
      lock.unlock();
    }
  }

  int featureLevel() {
    lock.lock();
    try {
      return state.featureLevel();
    } finally {
      lock.unlock();
    }
  }

  long lastStamp() {
    lock.lock();
    try {
      return state.lastStamp();
    } finally {
      lock.unlock();
    }
  }

  int rememberedRequests() {
    lock.lock();
    try {
      return state.rememberedRequests();
    } finally {
      lock.unlock();
    }
  }

  List<RememberedRequest> unknown(List<RememberedRequest> requests) {
    lock.lock();
    try {
      return state.unknown(requests);
    } finally {
      lock.unlock();
    }
  }

  StoredLog committed() {
    return committed;
  }

  SegmentStore store() {
    return store;
  }

  String name() {
    return name;
  }

  int partition() {
    return directory.partition();
  }
}
