package io.vecraft.control.plan;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A storage node as it was observed.
 *
 * @param name of the node
 * @param zone what fails together with it
 * @param pool whose collections it has replicas of; empty while that is not known
 * @param presence whether it can be reached
 * @param capacity what it has for replicas
 * @param replicas what it has said of its replicas; none when it has not answered
 */
public record ObservedNode(
    String name,
    String zone,
    Optional<String> pool,
    Presence presence,
    Bytes capacity,
    Map<PlacedShard, ObservedReplica> replicas) {
  public ObservedNode {
    replicas = Map.copyOf(replicas);
  }

  /** Whether a node can be reached. */
  public enum Presence {
    /** It answers. */
    HERE,
    /**
     * It does not answer, but is registered, or was within the grace period: it may be starting.
     */
    AWAY,
    /**
     * It has been neither registered nor answering for longer: its replicas are created elsewhere.
     */
    GONE
  }

  /**
   * A replica, by the word of its node.
   *
   * @param serves whether reads go to it
   * @param caughtUp whether it is whole and about as far as the others
   * @param building whether it is whole, but far behind the present or with its graph
   * @param overloaded whether its graph is far behind, although its replay is not
   * @param size in its smallest layout
   * @param unopened whether it is restored and has yet to be fetched. Its size is then that of its
   *     checkpoint, and 0 without one
   */
  public record ObservedReplica(
      boolean serves,
      boolean caughtUp,
      boolean building,
      boolean overloaded,
      Bytes size,
      Contents contents,
      boolean unopened) {
    /** One that is open. */
    public ObservedReplica(
        boolean serves,
        boolean caughtUp,
        boolean building,
        boolean overloaded,
        Bytes size,
        Contents contents) {
      this(serves, caughtUp, building, overloaded, size, contents, false);
    }

    /** One whose records do not matter. */
    public ObservedReplica(boolean serves, boolean caughtUp, Bytes size) {
      this(serves, caughtUp, false, false, size, new Contents(0, false, 0));
    }
  }

  /**
   * The records of a replica.
   *
   * @param oneTenant whether all have the same tenant
   * @param tenantCut the hash that divides their tenants evenly; 0 if none does
   */
  public record Contents(long records, boolean oneTenant, long tenantCut) {}

  /** The fuller of its memory and its disk, where 1 is full; empty if it has not reported them. */
  public OptionalDouble fill() {
    Bytes used =
        replicas.values().stream().map(ObservedReplica::size).reduce(Bytes.UNKNOWN, Bytes::plus);
    return capacity.equals(Bytes.UNKNOWN)
        ? OptionalDouble.empty()
        : OptionalDouble.of(used.shareOf(capacity));
  }

  boolean isHere() {
    return presence == Presence.HERE;
  }

  boolean isBuilding(PlacedShard shard) {
    return isHere() && replica(shard).map(ObservedReplica::building).orElse(false);
  }

  boolean isUnopened(PlacedShard shard) {
    return isHere() && replica(shard).map(ObservedReplica::unopened).orElse(false);
  }

  boolean isCaughtUp(PlacedShard shard) {
    return isHere() && replica(shard).map(ObservedReplica::caughtUp).orElse(false);
  }

  /** Whether reads of the shard find this node's replica, and it has what they are after. */
  boolean isProven(PlacedShard shard) {
    return isCaughtUp(shard) && replica(shard).map(ObservedReplica::serves).orElse(false);
  }

  Optional<ObservedReplica> replica(PlacedShard shard) {
    return Optional.ofNullable(replicas.get(shard));
  }
}
