package io.vecraft.journal.log.raft;

import io.vecraft.common.Threads;
import io.vecraft.journal.log.raft.Replica.Applied;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.proto.journal.AppliedPosition;
import io.vecraft.proto.journal.ReplicaAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Replica} as Ratis sees it. What Ratis calls a snapshot is the replica's checkpoint.
 *
 * <p>Everything that Ratis would only log (a failed log, a failed application, a replica that it
 * gives up) ends the process.
 */
final class ReplicaMachine extends BaseStateMachine {
  private static final Logger log = LoggerFactory.getLogger(ReplicaMachine.class);

  /**
   * Entries that stay before those that a member lacks: Ratis sends an entry together with the
   * position of the one before it, and takes a member for one that needs files without that.
   */
  private static final int ENTRIES_BEFORE = 2;

  private final Replica replica;
  private final LogMark mark;
  private final FileAccess files;
  private final FatalError fatal;
  private final Runnable onLeading;
  private volatile Optional<DirectorySync> directory = Optional.empty();
  private volatile Optional<RaftServer.Division> division = Optional.empty();
  private volatile boolean closing;
  private volatile long nextWarningNanos = System.nanoTime();

  /** Of the applying thread: how far Ratis may purge, as it knows. */
  private long reported;

  private volatile boolean ended;
  private volatile EntryPosition last = EntryPosition.NONE; // once it has ended
  private volatile long flushed = -1;
  private volatile boolean truncating;
  private volatile Optional<Copy> copied = Optional.empty();

  /**
   * A state machine for a replica.
   *
   * @param mark is closed with this machine
   * @param onLeading called on Ratis's thread when this replica leads and has applied everything
   *     that was committed before
   */
  ReplicaMachine(
      Replica replica, LogMark mark, FileAccess files, FatalError fatal, Runnable onLeading) {
    this.replica = replica;
    this.mark = mark;
    this.files = files;
    this.fatal = fatal;
    this.onLeading = onLeading;
    AppliedPosition start = replica.durable();
    this.reported = start.getIndex();
    if (start.getIndex() >= 0) {
      setLastAppliedTermIndex(TermIndex.valueOf(start.getTerm(), start.getIndex()));
    }
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    super.initialize(server, groupId, storage);
    var sync = new DirectorySync(files, fatal, storage.getStorageDir().getRoot().toPath());
    sync.syncAll();
    directory = Optional.of(sync);
    replica.begin();
    getLifeCycle().startAndTransition(() -> {});
  }

  /** The server knows the replica from now on. */
  void started() {
    division();
  }

  /** Ratis has refused the group, and will not close this machine. */
  void notStarted() {
    closing = true;
    mark.close();
  }

  Replica replica() {
    return replica;
  }

  /**
   * The leader has purged what comes next here, or this replica is new: it gets what the leader
   * has. Only what is whole and durable is reported.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstAvailable) {
    if (firstAvailable.getIndex() <= replica.durable().getIndex() + 1) {
      // Nothing is missing: the log itself is enough.
      return CompletableFuture.completedFuture(null);
    }
    RaftPeerProto leader = role.getFollowerInfo().getLeaderInfo().getId();
    var fetched = new CompletableFuture<TermIndex>();
    var copy = new Copy(division().getInfo().getCurrentTerm(), firstAvailable);
    // Whatever fails there: an exception from here would leave Ratis waiting for good.
    Threads.start(
        "journal-fetch",
        () -> {
          try {
            TermIndex end = fetch(leader, firstAvailable);
            copied = Optional.of(copy);
            fetched.complete(end);
          } catch (Throwable e) {
            warnOfFailedFetch(leader, e);
            fetched.completeExceptionally(e);
          }
        });
    return fetched;
  }

  /** Once a minute: the leader asks again several times a second. */
  private void warnOfFailedFetch(RaftPeerProto leader, Throwable cause) {
    long now = System.nanoTime();
    if (now - nextWarningNanos >= 0) {
      nextWarningNanos = now + TimeUnit.MINUTES.toNanos(1);
      log.warn(
          "{}: cannot copy the files of {}; this replica stays out of service until a retry succeeds",
          replica.name(),
          leader.getId().toStringUtf8(),
          cause);
    }
  }

  private TermIndex fetch(RaftPeerProto leader, TermIndex firstAvailable) throws IOException {
    RaftMember from = RaftMember.of(leader.getId().toStringUtf8(), leader.getAddress());
    if (System.nanoTime() - nextWarningNanos >= 0) {
      log.info(
          "{}: entries before {} are purged at {}; copying its files",
          replica.name(),
          firstAvailable.getIndex(),
          from.id());
    }
    AppliedPosition position = replica.fetch(from);
    // CopyBound may have added an entry.
    if (position.getIndex() + 2 < firstAvailable.getIndex()) {
      throw new IOException("the copied files end at entry " + position.getIndex());
    }
    return TermIndex.valueOf(position.getTerm(), position.getIndex());
  }

  /**
   * Ratis installs a finished copy only at a further notification, and refuses entries until then.
   * A new leader whose log begins earlier sends none, so this repeats the last one in its name.
   */
  void installAbandonedCopy() throws IOException {
    Copy copy = copied.orElse(null);
    if (copy == null) {
      return;
    }
    DivisionInfo info = division().getInfo();
    long term = info.getCurrentTerm();
    RaftPeerId leader = info.getLeaderId();
    if (term == copy.term() || leader == null || term != info.getCurrentTerm()) {
      return;
    }
    getServer()
        .join()
        .installSnapshot(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(
                    RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(division().getId().toByteString())
                        .setRaftGroupId(
                            RaftGroupIdProto.newBuilder().setId(getGroupId().toByteString())))
                .setLeaderTerm(term)
                .setNotification(
                    InstallSnapshotRequestProto.NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(copy.firstAvailable().toProto()))
                .build());
  }

  /** Ratis installs the copy. */
  @Override
  public void pause() {
    copied = Optional.empty();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /** On the applying thread: continues with the fetched files. */
  @Override
  public void reinitialize() {
    replica.reload();
    AppliedPosition now = replica.durable();
    setLastAppliedTermIndex(TermIndex.valueOf(now.getTerm(), now.getIndex()));
    reported = now.getIndex();
    getLifeCycle().startAndTransition(() -> {});
  }

  /** Says that the end that follows is wanted. */
  void closing() {
    closing = true;
  }

  /** Whether Ratis has ended it. */
  boolean ended() {
    return ended;
  }

  /** Makes what Ratis has written about terms and votes durable. */
  void syncDirectory() {
    directory.ifPresent(DirectorySync::sync);
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    AppliedPosition p = replica.durable();
    return p.getIndex() < 0 ? null : new Checkpoint(TermIndex.valueOf(p.getTerm(), p.getIndex()));
  }

  /**
   * The replica takes checkpoints when they are due, in bytes too, which Ratis does not count; what
   * Ratis learns here is how far it may purge: as far as every member has got, and further only to
   * keep the log within its limit. The last checkpoint is taken here.
   */
  @Override
  public long takeSnapshot() throws IOException {
    long checkpoint = closing ? replica.checkpoint() : replica.durable().getIndex();
    long behindAll =
        division().getCommitInfos().stream()
            .mapToLong(CommitInfoProto::getCommitIndex)
            .min()
            .orElse(-1);
    long purgeable =
        Math.min(checkpoint, Math.max(behindAll, replica.purgeableTo())) - ENTRIES_BEFORE;
    if (purgeable <= reported) {
      // A lower index is an error for Ratis; -1 reports none.
      return -1;
    }
    reported = purgeable;
    return purgeable;
  }

  /** Only this process proposes entries. */
  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    boolean ours = request.getMessage() instanceof PendingEntry;
    TransactionContext context =
        TransactionContext.newBuilder()
            .setStateMachine(this)
            .setClientRequest(request)
            .setStateMachineContext(ours ? request.getMessage() : null)
            .build();
    if (!ours) {
      context.setException(new IOException("entries are proposed by the journal only"));
    }
    return context;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext context) throws IOException {
    if (context.getStateMachineContext() instanceof PendingEntry call) {
      // Only here does Ratis hold the lock under which terms change.
      if (!call.belongsIn(division().getInfo().getCurrentTerm())) {
        throw new IOException("the batch was stamped in an earlier term");
      }
      call.propose();
    }
    return context;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    LogEntryProto entry = context.getLogEntry();
    var data = entry.getStateMachineLogEntry().getLogData();
    markSynced(entry.getIndex());
    Applied applied;
    if (context.getStateMachineContext() instanceof PendingEntry call) {
      applied = replica.apply(entry.getTerm(), entry.getIndex(), call.command(), data.size());
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      call.answer().complete(applied);
    } else {
      replica.apply(entry.getTerm(), entry.getIndex(), decode(entry), data.size());
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    }
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /** Ratis applies only what it counts as flushed, which is too much during a truncation. */
  private void markSynced(long index) {
    try {
      if (!truncating && division().getRaftLog().getFlushIndex() >= index) {
        mark.raise(index);
      }
    } catch (IOException e) {
      fatal.die(replica.name() + " cannot write the mark of its consensus log", e);
    }
  }

  private Command decode(LogEntryProto entry) {
    try {
      return Command.decode(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    } catch (IllegalArgumentException e) {
      fatal.die("%s cannot read entry %d".formatted(replica.name(), entry.getIndex()), e);
      throw e;
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    markSynced(index);
    replica.skip(term, index);
    super.notifyTermIndexUpdated(term, index);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    List<ReplicaAddress> members =
        configuration.getPeersList().stream()
            .map(p ->
                ReplicaAddress.newBuilder()
                    .setId(p.getId().toStringUtf8())
                    .setAddress(p.getAddress())
                    .build())
            .toList();
    replica.replicas(members);
    syncDirectory();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    syncDirectory();
  }

  @Override
  public void notifyLeaderReady() {
    onLeading.run();
  }

  /** Called before the log's writer truncates the files and lowers its flush index. */
  @Override
  public CompletableFuture<Void> truncate(long index) {
    truncating = true;
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Whether the log's flush index may still count entries that were replaced. {@link AppendGate}
   * lets entries be replaced only in a flushed log, so the next flush follows the truncation.
   */
  boolean truncating() {
    return truncating;
  }

  /** Before the log takes what it has written as flushed. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    flushed = Math.max(flushed, index);
    truncating = false;
    directory.ifPresent(DirectorySync::syncNewNames);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    if (closing) {
      log.warn("{}: the consensus log failed while it was being closed", replica.name(), cause);
    } else {
      fatal.die(replica.name() + " cannot write its consensus log", cause);
    }
  }

  @Override
  public void close() {
    // Nothing is acknowledged from here on but what is being written now, and the log is closed
    // next.
    last = lastNow();
    ended = true;
    try {
      if (!closing && wasRemoved()) {
        log.warn("{}: this replica is no member any more, and has ended", replica.name());
      } else if (!closing) {
        // The next start opens it again, or finds the damage.
        fatal.die(
            replica.name() + " has failed",
            new IOException("Raft has ended this replica after the error that it has logged"));
      }
    } finally {
      mark.close();
      try {
        replica.store().close();
      } finally {
        RatisInternals.stopCacheEviction(division());
      }
    }
  }

  /**
   * A replica learns of its removal from its log, or as a candidate from the reply of a peer. Ratis
   * then applies all that is committed before it ends the replica.
   */
  private boolean wasRemoved() {
    RaftServer.Division self = division();
    return (self.getInfo().isCandidate() || self.getRaftConf().getPeer(self.getId()) == null)
        && self.getInfo().getLastAppliedIndex() >= self.getRaftLog().getLastCommittedIndex();
  }

  /** The last entry that this replica has, and may have acknowledged; not before the true one. */
  EntryPosition last() {
    EntryPosition now = ended ? last : lastNow();
    return flushed <= now.index()
        ? now
        : new EntryPosition(Math.max(now.term(), division().getInfo().getCurrentTerm()), flushed);
  }

  private EntryPosition lastNow() {
    AppliedPosition durable = replica.durable();
    EntryPosition last =
        durable.getIndex() < 0
            ? EntryPosition.NONE
            : new EntryPosition(durable.getTerm(), durable.getIndex());
    TermIndex entry = division().getRaftLog().getLastEntryTermIndex();
    return entry == null ? last : last.max(new EntryPosition(entry.getTerm(), entry.getIndex()));
  }

  /** Cached: the server does not find it any more if it is deleted while it is being closed. */
  private RaftServer.Division division() {
    return division.orElseGet(() -> {
      try {
        RaftServer.Division found = getServer().join().getDivision(getGroupId());
        division = Optional.of(found);
        return found;
      } catch (IOException e) {
        throw new UncheckedIOException(replica.name() + " is not known to its server", e);
      }
    });
  }

  /** The notification for which files were fetched, and the term in which it came. */
  private record Copy(long term, TermIndex firstAvailable) {}

  /** The checkpoint that is Ratis's snapshot; its files are the replica's own affair. */
  private record Checkpoint(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }
}
