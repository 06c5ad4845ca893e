package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.AliasGuard;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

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

  /** The same for the records of a tenant. */
  public ReadOptions ofTenant(Optional<String> other) {
    return with(c -> c.tenant = other);
  }

  /** A read at the level with no further demands. */
  public static ReadOptions of(ConsistencyLevel level, Deadline deadline) {
    return plain(level, OptionalLong.empty(), deadline);
  }

  /** A read at exactly that stamp. */
  public static ReadOptions asOf(long stamp, Deadline deadline) {
    return plain(ConsistencyLevel.EVENTUAL, OptionalLong.of(stamp), deadline);
  }

  private static ReadOptions plain(ConsistencyLevel level, OptionalLong asOf, Deadline deadline) {
    return new ReadOptions(
        level, 0, 0, 0, asOf, false, deadline, AliasGuard.NONE, Optional.empty(), false);
  }

  /** A further part of the same caller's read, at exactly that stamp. */
  public ReadOptions at(long stamp) {
    return with(c -> {
      c.level = ConsistencyLevel.EVENTUAL;
      c.maxStalenessMs = 0;
      c.minRequiredStamp = 0;
      c.sessionStamp = 0;
      c.asOf = OptionalLong.of(stamp);
    });
  }

  /** The same within a session. */
  public ReadOptions inSession(long stamp) {
    return with(c -> c.sessionStamp = stamp);
  }

  /** The same with another deadline. */
  ReadOptions until(Deadline other) {
    return with(c -> c.deadline = other);
  }

  /**
   * The same, failing when a shard cannot be read. A scroll is never partial, because a missing
   * shard would go unnoticed on later pages; nor is a comparison of replicas.
   */
  ReadOptions withAllShards() {
    return with(c -> c.allowPartial = false);
  }

  private ReadOptions with(Consumer<Change> change) {
    var changed = new Change(this);
    change.accept(changed);
    return changed.done();
  }

  /** The options while some of them are changed. */
  private static final class Change {
    private ConsistencyLevel level;
    private long maxStalenessMs;
    private long minRequiredStamp;
    private long sessionStamp;
    private OptionalLong asOf;
    private boolean allowPartial;
    private Deadline deadline;
    private AliasGuard aliases;
    private Optional<String> tenant;
    private boolean standby;

    Change(ReadOptions from) {
      level = from.level;
      maxStalenessMs = from.maxStalenessMs;
      minRequiredStamp = from.minRequiredStamp;
      sessionStamp = from.sessionStamp;
      asOf = from.asOf;
      allowPartial = from.allowPartial;
      deadline = from.deadline;
      aliases = from.aliases;
      tenant = from.tenant;
      standby = from.standby;
    }

    ReadOptions done() {
      return new ReadOptions(
          level,
          maxStalenessMs,
          minRequiredStamp,
          sessionStamp,
          asOf,
          allowPartial,
          deadline,
          aliases,
          tenant,
          standby);
    }
  }
}
