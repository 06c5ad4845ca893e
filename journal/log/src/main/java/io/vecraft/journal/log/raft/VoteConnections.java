package io.vecraft.journal.log.raft;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections on which this node asks for votes, before it needs them.
 *
 * <p>Ratis connects a follower to its peers during its first election, when the old leader has
 * already stepped down. On a busy machine the first handshake outlasts the election timeout, and
 * the partition has no leader for several rounds.
 */
final class VoteConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VoteConnections.class);

  /** A connection ends when it is idle for long, and when the peer restarts. */
  private static final long RENEWAL_MS = 60_000;

  private final RaftServer server;
  private final PeerTerms peers;
  private final Duration pause;
  private final BackgroundLoop loop;
  private final Map<RaftMember, Deadline> renewals = new ConcurrentHashMap<>();

  VoteConnections(
      RaftServer server, PeerTerms peers, Supplier<Collection<RaftLog>> logs, Duration pause) {
    this.server = server;
    this.peers = peers;
    this.pause = pause;
    this.loop = new BackgroundLoop("journal-peers", pause, () -> connect(logs.get())).start();
  }

  /** The peers that have answered lately. */
  Set<RaftMember> connected() {
    return Set.copyOf(renewals.keySet());
  }

  private void connect(Collection<RaftLog> logs) throws InterruptedException {
    renewals.values().removeIf(Deadline::passed);
    Set<String> tried = new HashSet<>(Set.of(server.getId().toString()));
    for (RaftLog log : logs) {
      for (RaftMember member : log.members()) {
        if (!renewals.containsKey(member) && tried.add(member.id())) {
          connect(log, member);
        }
      }
    }
  }

  private void connect(RaftLog log, RaftMember member) throws InterruptedException {
    try {
      // A call to a peer that is down would leave the connection in a backoff of up to minutes.
      if (peers.confirm(log.group(), List.of(member), log.term()).get()) {
        server.getServerRpc().requestVote(ofNoPartition(member));
      }
    } catch (ExecutionException | IOException | RuntimeException e) {
      if (VoteGuard.NOT_OPEN.equals(Status.fromThrowable(e).getDescription())) {
        renewals.put(member, Deadline.afterMillis(RENEWAL_MS));
      } else {
        LOG.debug("{} is not connected yet", member.id(), e);
      }
    }
  }

  /** The peer's {@link VoteGuard} refuses it, so no replica sees it. */
  private RequestVoteRequestProto ofNoPartition(RaftMember member) {
    return RequestVoteRequestProto.newBuilder()
        .setPreVote(true)
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(server.getId().toByteString())
                .setReplyId(RaftPeerId.valueOf(member.id()).toByteString())
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder().setId(RaftGroupId.emptyGroupId().toByteString())))
        .build();
  }

  @Override
  public void close() {
    loop.interrupt(pause);
  }
}
