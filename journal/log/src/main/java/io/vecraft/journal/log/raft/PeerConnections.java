package io.vecraft.journal.log.raft;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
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
 * Keeps Ratis connected to each peer that is up.
 *
 * <p>Ratis connects a follower to its peers during its first election, when the old leader has
 * already stepped down. On a busy machine the first handshake outlasts the election timeout, and
 * the partition has no leader for several rounds. So the connections are opened beforehand.
 *
 * <p>They have no keep-alive, so Ratis would wait for a machine that has vanished until TCP gives
 * up. They are replaced when they fail although the peer answers {@link PeerTerms}, which connects
 * again after every timeout.
 */
final class PeerConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);

  /** How long a connection that has answered is not tried again. */
  private static final long PROBE_EVERY_MS = 5_000;

  /** How long Ratis gets to connect by itself, as it does after a peer has restarted. */
  private static final long GRACE_MS = 2_000;

  private final RaftServer server;
  private final PeerTerms peers;
  private final RaftConfig config;
  private final BackgroundLoop loop;
  private final Map<RaftMember, Deadline> nextProbes = new ConcurrentHashMap<>();

  /** Of the loop: when the connections that are failing will be replaced. */
  private final Map<RaftMember, Deadline> failing = new HashMap<>();

  PeerConnections(
      RaftServer server, PeerTerms peers, Supplier<Collection<RaftLog>> logs, RaftConfig config) {
    this.server = server;
    this.peers = peers;
    this.config = config;
    this.loop =
        new BackgroundLoop(
                "journal-peers", config.electionTimeoutMin(), () -> check(List.copyOf(logs.get())))
            .start();
  }

  /** The peers that have answered lately. */
  Set<RaftMember> connected() {
    return Set.copyOf(nextProbes.keySet());
  }

  private void check(List<RaftLog> logs) throws InterruptedException {
    List<RaftMember> members =
        logs.stream()
            .flatMap(log -> log.members().stream())
            .filter(member -> !member.id().equals(config.self().id()))
            .distinct()
            .toList();
    nextProbes.keySet().retainAll(members);
    failing.keySet().retainAll(members);
    for (RaftMember member : members) {
      Deadline grace = Deadline.afterMillis(GRACE_MS);
      if (!isCutOff(member, logs)) {
        failing.remove(member);
      } else if (failing.computeIfAbsent(member, _ -> grace).passed()) {
        LOG.warn("{} is up, but does not answer on its connection; connecting again", member.id());
        failing.remove(member);
        try {
          RatisInternals.reconnect(server, member);
        } catch (IOException e) {
          LOG.debug("the connections to {} are closed already", member.id(), e);
        }
      }
    }
  }

  /** Whether a peer is up, and Ratis does not reach it. */
  private boolean isCutOff(RaftMember member, List<RaftLog> logs) throws InterruptedException {
    List<RaftLog> unanswered =
        logs.stream().filter(log -> log.isSilent(member, config.electionTimeoutMax())).toList();
    Deadline probe = nextProbes.get(member);
    if (unanswered.isEmpty() && probe != null && !probe.passed()) {
      return false;
    }
    List<RaftLog> shared;
    try {
      shared = peers.runningAt(member, logs).get();
    } catch (ExecutionException e) {
      LOG.debug("{} cannot be asked", member.id(), e);
      shared = List.of();
    }
    if (shared.isEmpty()) {
      // A call to a peer that is down would leave the connection in a backoff of up to minutes.
      nextProbes.remove(member);
      return false;
    }
    // Heartbeats have a connection of their own, which the probe does not use.
    return shared.stream().anyMatch(unanswered::contains) || !answersProbe(member);
  }

  private boolean answersProbe(RaftMember member) {
    try {
      server.getServerRpc().requestVote(ofNoPartition(member));
    } catch (IOException | RuntimeException e) {
      if (!VoteGuard.NOT_OPEN.equals(Status.fromThrowable(e).getDescription())) {
        LOG.debug("{} is not connected yet", member.id(), e);
        nextProbes.remove(member);
        return false;
      }
    }
    nextProbes.put(member, Deadline.afterMillis(PROBE_EVERY_MS));
    return true;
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
    loop.interrupt(config.electionTimeoutMin());
  }
}
