package io.vecraft.operator.control;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings of a hosted controller.
 *
 * @param fixed a change restarts the controller
 * @param internal for the cluster's processes; can change at runtime
 * @param etcd for etcd, if it uses TLS; can change at runtime
 */
public record ControllerSettings(Fixed fixed, Identity internal, Optional<Identity> etcd) {

  /**
   * Settings that cannot change at runtime.
   *
   * @param endpoints client URLs of etcd
   * @param keys prefix of the cluster's keys in etcd
   * @param user of etcd, if it requires one
   * @param internalName DNS name in the certificates of all processes
   * @param shardReplicas replicas of each shard, for collections that do not set them
   * @param repairs shards that get a replica for a lost one at the same time; empty: the default
   * @param moves shards that move at the same time; empty: the default
   * @param splitRecords of a shard at which it is split; empty: the default
   * @param spread whether the children of splits move to further partitions
   * @param dataPool of the journal's data nodes, if there are any
   * @param grace how long a storage node may be unavailable before its replicas are recreated
   *     elsewhere
   * @param maxClockOffset larger differences between machine clocks are logged
   */
  public record Fixed(
      List<URI> endpoints,
      String keys,
      Optional<User> user,
      String internalName,
      int shardReplicas,
      Optional<Integer> repairs,
      Optional<Integer> moves,
      Optional<Integer> splitRecords,
      boolean spread,
      Optional<String> dataPool,
      Duration grace,
      Duration maxClockOffset) {
    public Fixed {
      endpoints = List.copyOf(endpoints);
    }
  }

  /** A user of etcd. {@code toString} omits the password. */
  public record User(String name, String password) {
    @Override
    public String toString() {
      return "User[" + name + "]";
    }
  }

  /** Whether a running controller can continue with other settings. */
  boolean goesOnFor(ControllerSettings other) {
    return fixed.equals(other.fixed) && etcd.isPresent() == other.etcd.isPresent();
  }
}
