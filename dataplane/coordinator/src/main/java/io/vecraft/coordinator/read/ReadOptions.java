package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.AliasGuard;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How a read is to be done.
 *
 * @param level what the read promises
 * @param maxStalenessMs the bound of {@link ConsistencyLevel#BOUNDED}, milliseconds, 0 or more;
 *     ignored at the other levels
 * @param minRequiredStamp the answer includes everything up to this stamp; 0 for no such demand
 * @param sessionStamp the stamp of the session's token, 0 without one: the answer is never older
 * @param asOf read at exactly this stamp; the other demands on freshness are then ignored
 * @param allowPartial answer from the shards that could be read instead of failing
 * @param deadline when the answer is due
 * @param aliases what must hold if the collection is named by an alias
 * @param tenant whose records are read; present exactly if the collection has tenancy
 * @param standby whether the default vector is that of the standby embedding
 */
public record ReadOptions(
    ConsistencyLevel level,
    long maxStalenessMs,
    long minRequiredStamp,
    long sessionStamp,
    OptionalLong asOf,
    boolean allowPartial,
    Deadline deadline,
    AliasGuard aliases,
    Optional<String> tenant,
    boolean standby) {

  /** With the serving embedding. */
  public ReadOptions(
      ConsistencyLevel level,
      long maxStalenessMs,
      long minRequiredStamp,
      long sessionStamp,
      OptionalLong asOf,
      boolean allowPartial,
      Deadline deadline,
      AliasGuard aliases,
      Optional<String> tenant) {
    this(
        level,
        maxStalenessMs,
        minRequiredStamp,
        sessionStamp,
        asOf,
        allowPartial,
        deadline,
        aliases,
        tenant,
        false);
  }

  /** For a caller that may read every collection. */
  public ReadOptions(
      ConsistencyLevel level,
      long maxStalenessMs,
      long minRequiredStamp,
      long sessionStamp,
      OptionalLong asOf,
      boolean allowPartial,
      Deadline deadline) {
    this(
        level,
        maxStalenessMs,
        minRequiredStamp,
        sessionStamp,
        asOf,
        allowPartial,
        deadline,
        AliasGuard.NONE,
        Optional.empty());
  }

  /** The same for the records of a tenant. */
  public ReadOptions ofTenant(Optional<String> other) {
    return new ReadOptions(
        level,
        maxStalenessMs,
        minRequiredStamp,
        sessionStamp,
        asOf,
        allowPartial,
        deadline,
        aliases,
        other,
        standby);
  }

  /** A read at the level with no further demands. */
  public static ReadOptions of(ConsistencyLevel level, Deadline deadline) {
    return new ReadOptions(level, 0, 0, 0, OptionalLong.empty(), false, deadline);
  }

  /** A read at exactly that stamp. */
  public static ReadOptions asOf(long stamp, Deadline deadline) {
    return new ReadOptions(
        ConsistencyLevel.EVENTUAL, 0, 0, 0, OptionalLong.of(stamp), false, deadline);
  }

  /** A further part of the same caller's read, at exactly that stamp. */
  public ReadOptions at(long stamp) {
    return new ReadOptions(
        ConsistencyLevel.EVENTUAL,
        0,
        0,
        0,
        OptionalLong.of(stamp),
        allowPartial,
        deadline,
        aliases,
        tenant,
        standby);
  }

  /** The same within a session. */
  public ReadOptions inSession(long stamp) {
    return new ReadOptions(
        level,
        maxStalenessMs,
        minRequiredStamp,
        stamp,
        asOf,
        allowPartial,
        deadline,
        aliases,
        tenant,
        standby);
  }

  /** The same with another deadline. */
  ReadOptions until(Deadline other) {
    return new ReadOptions(
        level,
        maxStalenessMs,
        minRequiredStamp,
        sessionStamp,
        asOf,
        allowPartial,
        other,
        aliases,
        tenant,
        standby);
  }

  /**
   * The same, failing when a shard cannot be read. A scroll is never partial, because a missing
   * shard would go unnoticed on later pages; nor is a comparison of replicas.
   */
  ReadOptions withAllShards() {
    return new ReadOptions(
        level,
        maxStalenessMs,
        minRequiredStamp,
        sessionStamp,
        asOf,
        false,
        deadline,
        aliases,
        tenant,
        standby);
  }
}
