package io.vecraft.journal.log.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.PeerProxyMap;

/**
 * All that reaches behind the interfaces of Ratis 3.3.0. Each method names the test that fails when
 * another version works differently.
 */
final class RatisInternals {
  private RatisInternals() {}

  /**
   * Ends the thread that evicts entries from the cache of a log. It must be called before the log
   * is closed, and without its lock ({@code CacheEvictionTest}).
   *
   * <p>Ratis joins that thread while it holds the lock of the log, which the thread needs for an
   * eviction. So a log that is closed during an eviction never closes. Each new term can cause one,
   * and a node hands over its leadership just before it stops.
   */
  static void stopCacheEviction(RaftServer.Division division) {
    ((AwaitToRun) field(division.getRaftLog(), "cacheEviction")).close();
  }

  /**
   * Makes a candidate a follower again if its election has failed, so that it starts another after
   * the usual timeout. Ratis gives up when it cannot store its vote ({@code StalledReplicaTest}).
   *
   * @return whether the election had failed
   */
  static boolean leaveFailedElection(RaftServer.Division division) {
    // Ratis changes roles under this monitor.
    synchronized (division) {
      if (!division.getInfo().isAlive() || !division.getInfo().isCandidate()) {
        return false;
      }
      Object election =
          ((AtomicReference<?>) field(field(division, "role"), "leaderElection")).get();
      if (election != null
          && !((LifeCycle) field(election, "lifeCycle")).getCurrentState().isClosingOrClosed()) {
        return false;
      }
      try {
        Method follow =
            division
                .getClass()
                .getDeclaredMethod(
                    "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
        follow.setAccessible(true);
        follow.invoke(division, division.getInfo().getCurrentTerm(), false, "a failed election");
        return true;
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this version of Ratis changes roles in another way", e);
      }
    }
  }

  /**
   * Lets a replica vote that has started while it was being added ({@code JoiningReplicaTest}).
   *
   * <p>Ratis would have it wait for a leader. But the others may have the final members already,
   * and if these are two, no leader is elected without its vote. Raft allows any durable vote.
   */
  static void resumeJoining(RaftServer.Division division) {
    synchronized (division) {
      if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
          || division.getRaftConf().getCurrentPeers().stream()
              .noneMatch(peer -> peer.getId().equals(division.getId()))) {
        return;
      }
      try {
        Method start = division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
        start.setAccessible(true);
        start.invoke(division, RaftPeerRole.FOLLOWER);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this version of Ratis starts a follower in another way", e);
      }
    }
  }

  /**
   * Closes the connections to a peer. Ratis opens new ones, and resolves the name again ({@code
   * PeerConnectionsTest}).
   */
  static void reconnect(RaftServer server, RaftMember peer) throws IOException {
    PeerProxyMap<?> proxies = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    RaftPeerId id = RaftPeerId.valueOf(peer.id());
    Object old = proxies.getProxy(id);
    // Ratis would first wait three seconds for the calls on each, which never end.
    for (String channel : List.of("channel", "hbChannel")) {
      ((ManagedChannel) field(old, channel)).shutdownNow();
    }
    proxies.resetProxy(id);
  }

  private static Object field(Object of, String name) {
    try {
      Field field = of.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(of);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis has no field " + name, e);
    }
  }
}
