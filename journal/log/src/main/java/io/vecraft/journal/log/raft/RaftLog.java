package io.vecraft.journal.log.raft;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.CommittedLog;
import io.vecraft.journal.log.MemoryCloses;
import io.vecraft.journal.log.PartitionLog;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.raft.Replica.Applied;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.RememberedRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * A partition whose log is replicated by Raft; this is the replica of one node.
 *
 * <p>Entries go straight into the Raft server of this process. A replica that does not lead refuses
 * them at once with the leader's name. Reads never go through Raft: what is committed is read from
 * the replica's own segments, and what must be up to date asks for a barrier.
 *
 * <p>Safe for concurrent use.
 */
public final class RaftLog implements PartitionLog {
  private final RaftServer.Division division;
  private final Replica replica;
  private final ReplicaMachine machine;
  private final Proposals proposals;
  private final BarrierQueue barriers;
  private final Membership membership;
  private final PeerTerms peers;
  private final RaftConfig config;
  private final MemoryCloses closes = new MemoryCloses(new Leadership());
  private volatile boolean closed;

  RaftLog(
      RaftServer.Division division,
      Replica replica,
      ReplicaMachine machine,
      RaftConfig config,
      PeerTerms peers) {
    this.peers = peers;
    this.config = config;
    this.division = division;
    this.replica = replica;
    this.machine = machine;
    this.proposals = new Proposals(division, config);
    this.barriers = new BarrierQueue(close -> propose(close, term()));
    this.membership = new Membership(division, config.electionTimeoutMax());
  }

  @Override
  public CompletableFuture<List<Decision>> append(Proposal batch) {
    return inThisTerm().apply(batch);
  }

  @Override
  public Function<Proposal, CompletableFuture<List<Decision>>> inThisTerm() {
    long term = termWhile(division.getInfo()::isLeader);
    return batch ->
        closes
            .propose(batch, term, above -> propose(new Command.Batch(above), term))
            .thenApply(Applied::decisions);
  }

  /** The term in which this replica has a role, or 0. Ratis does not return both at once. */
  private long termWhile(BooleanSupplier role) {
    long term = term();
    return role.getAsBoolean() && term() == term ? term : 0;
  }

  @Override
  public CompletableFuture<Position> barrier(long closeAtLeast) {
    return barriers.add(closeAtLeast);
  }

  @Override
  public CompletableFuture<Position> closeInMemory(long stored) {
    return closes.close(stored);
  }

  private final class Leadership implements MemoryCloses.Consensus {
    @Override
    public long readyTerm() {
      return termWhile(RaftLog.this::leads);
    }

    @Override
    public CompletableFuture<Boolean> confirm(long term) {
      // A deposed leader may have read the members of a later term.
      return membership
          .agreed()
          .filter(_ -> readyTerm() == term)
          .map(members -> peers.confirm(group(), members, term))
          .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public Position publish(long stamp) {
      Position end = replica.committed().closeInMemory(stamp);
      replica.committed().announce();
      return end;
    }

    @Override
    public CompletableFuture<Position> log(long stamp) {
      return barrier(stamp);
    }
  }

  CompletableFuture<Applied> propose(Command command, long term) {
    return refusal()
        .map(CompletableFuture::<Applied>failedFuture)
        .orElseGet(() -> proposals.propose(command, term));
  }

  @Override
  public Optional<VecraftException> refusal() {
    if (closed || machine.ended()) {
      return Optional.of(
          new VecraftException(ErrorCode.UNAVAILABLE, replica.name() + " is closed"));
    }
    return division.getInfo().isLeader()
        ? Optional.empty()
        : Optional.of(
            new VecraftException(
                ErrorCode.NOT_LEADER,
                leaderHint().filter(hint -> !hint.equals(self())).orElse("")));
  }

  private String self() {
    return RaftMember.nameOf(division.getId().toString());
  }

  @Override
  public boolean isReused(String requestId, String principal, ByteString digest) {
    return replica.isReused(requestId, principal, digest);
  }

  @Override
  public CommittedLog committed() {
    return replica.committed();
  }

  @Override
  public List<String> replicas() {
    return division.getRaftConf().getAllPeers().stream()
        .map(peer -> RaftMember.nameOf(peer.getId().toString()))
        .sorted()
        .toList();
  }

  @Override
  public Optional<String> leaderHint() {
    return closed
        ? Optional.empty()
        : Optional.ofNullable(division.getInfo().getLeaderId())
            .map(RaftPeerId::toString)
            .map(RaftMember::nameOf);
  }

  /** Whether this replica believes to lead; another may, with a newer term. */
  @Override
  public boolean leads() {
    return !closed && division.getInfo().isLeaderReady();
  }

  /**
   * Whether this replica has applied all that its leader has last told to be committed, or leads.
   */
  public boolean isCaughtUp() {
    if (closed || machine.ended()) {
      return false;
    }
    if (division.getInfo().isLeader()) {
      return division.getInfo().isLeaderReady();
    }
    RaftPeerId leader = division.getInfo().getLeaderId();
    long applied = division.getInfo().getLastAppliedIndex();
    return leader != null
        && division.getCommitInfos().stream()
            .filter(info -> leader.toByteString().equals(info.getServer().getId()))
            .anyMatch(info -> applied >= info.getCommitIndex());
  }

  /** How far this replica has got, for a person who asks why it is behind. */
  public String progress() {
    if (closed || machine.ended()) {
      return "closed";
    }
    var info = division.getInfo();
    EntryPosition last = last();
    return "leader %s in term %d, last entry %d of term %d, committed %d, applied %d"
        .formatted(
            leaderHint().orElse("unknown"),
            info.getCurrentTerm(),
            last.index(),
            last.term(),
            division.getRaftLog().getLastCommittedIndex(),
            info.getLastAppliedIndex());
  }

  /** The replicas, as far as this one knows. */
  public List<RaftMember> members() {
    return membership.members();
  }

  /**
   * Ids of the members, where this replica leads and they have committed that it is they: whoever
   * is none of them does not count any more. Else empty.
   */
  public Optional<Set<String>> agreed() {
    return leads()
        ? membership
            .agreed()
            .map(members -> members.stream().map(RaftMember::id).collect(Collectors.toSet()))
        : Optional.empty();
  }

  /**
   * Lets another replica lead; only where this one does. Entries that come meanwhile are refused
   * with {@code not_leader}.
   *
   * @param to name of the other node; empty: any
   */
  public CompletableFuture<Void> transferLeadership(Optional<String> to) {
    return refusal()
        .map(CompletableFuture::<Void>failedFuture)
        .orElseGet(() -> membership.transfer(to));
  }

  /**
   * Adds a replica, which must run without members of its own; completes once it has caught up and
   * counts. Only at the leader. Fails with {@code conflict} while another change is under way, with
   * {@code unavailable} if the new one does not answer.
   */
  public CompletableFuture<Void> addMember(RaftMember member) {
    return change(now -> {
      if (now.stream().anyMatch(m -> m.id().equals(member.id()))) {
        return now;
      }
      var with = new ArrayList<RaftMember>(now);
      with.add(member);
      return with;
    });
  }

  /** Removes a replica, which must not be the leader; it stops by itself. Only at the leader. */
  public CompletableFuture<Void> removeMember(String id) {
    return change(now -> without(now, id));
  }

  /**
   * Puts a replica in the place of another, which need not answer any more, in one step. As {@link
   * #addMember}. {@code conflict} when the place is not there any more: somebody else has got it.
   *
   * @param id of the one that goes; empty: nobody goes
   */
  public CompletableFuture<Void> replaceMember(String id, RaftMember by) {
    return change(now -> {
      boolean there = now.stream().anyMatch(m -> m.id().equals(id) || m.id().equals(by.id()));
      if (!id.isEmpty() && !there) {
        throw new VecraftException(
            ErrorCode.CONFLICT, id + " has no place here that " + by.id() + " could get");
      }
      var with = new ArrayList<RaftMember>(without(now, id));
      if (with.stream().noneMatch(m -> m.id().equals(by.id()))) {
        with.add(by);
      }
      return with;
    });
  }

  private List<RaftMember> without(List<RaftMember> now, String id) {
    if (id.equals(division.getId().toString())) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, id + " leads; let another lead before it is removed", "id");
    }
    return now.stream().filter(m -> !m.id().equals(id)).toList();
  }

  private CompletableFuture<Void> change(UnaryOperator<List<RaftMember>> how) {
    return refusal()
        .map(CompletableFuture::<Void>failedFuture)
        .orElseGet(() -> membership.change(how));
  }

  /**
   * Ids of the members to which this replica sends nothing though it leads; see {@link StallWatch}.
   */
  Set<String> unattended() {
    return leads() ? membership.unattended() : Set.of();
  }

  /** Whether this replica leads, and has had no reply from a member for so long. */
  boolean isSilent(RaftMember member, Duration time) {
    return !closed && division.getInfo().isLeader() && membership.isSilent(member, time);
  }

  /** Whether Raft has ended this replica: others have its place. */
  public boolean hasEnded() {
    return machine.ended();
  }

  /** The files of its consensus log. */
  public LogPurge files() {
    return new LogPurge(this, config);
  }

  /** The replica as Ratis has it. */
  RaftServer.Division division() {
    return division;
  }

  ReplicaMachine machine() {
    return machine;
  }

  /** The Raft group that it is a replica of. */
  RaftGroupId group() {
    return division.getMemberId().getGroupId();
  }

  /** The last entry that this replica has, and may have acknowledged. */
  public EntryPosition last() {
    return machine.last();
  }

  /** The newest term that this replica has heard of. */
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public SegmentStore store() {
    return replica.store();
  }

  @Override
  public long entries() {
    return division.getInfo().getLastAppliedIndex() + 1;
  }

  @Override
  public int featureLevel() {
    return replica.featureLevel();
  }

  @Override
  public long lastStamp() {
    return replica.lastStamp();
  }

  @Override
  public int rememberedRequests() {
    return replica.rememberedRequests();
  }

  @Override
  public List<RememberedRequest> unknown(List<RememberedRequest> requests) {
    return replica.unknown(requests);
  }

  @Override
  public String toString() {
    return replica.name();
  }

  /** Ends the replica after a checkpoint; idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      machine.closing();
      division.close();
    }
  }
}
