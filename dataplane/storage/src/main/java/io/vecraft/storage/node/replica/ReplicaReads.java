package io.vecraft.storage.node.replica;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OperationOutcome;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.VersionPage;
import io.vecraft.storage.read.VersionView;
import io.vecraft.storage.shard.task.TaskRunner;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The reads of a {@link ShardReplica}: each checks its timestamp against the frontier and the safe
 * point, and runs on the state that is in use. Safe for concurrent use.
 */
abstract class ReplicaReads implements ShardReader {
  /** Runs a read on the state in use; refuses it while the replica is damaged. */
  abstract <T> T use(Function<Lease, T> read);

  abstract SafePoint safePointState();

  /** No named vector was dropped after this stamp. */
  abstract long vectorsWholeFrom();

  @Override
  public TaskResults run(ShardTasks tasks, long asOf, Deadline deadline) {
    return read(asOf, m -> new TaskRunner(m.state(), m.reads(), asOf, deadline).run(tasks));
  }

  @Override
  public Optional<TaskResults> runAtOnce(
      ShardTasks tasks, long asOf, Deadline deadline, int postingsMax) {
    return read(asOf, m -> TaskRunner.runAtOnce(m.state(), tasks, asOf, deadline, postingsMax));
  }

  @Override
  public List<RecordView> get(List<String> ids, long asOf, Include include) {
    return read(asOf, m -> m.reads().get(ids, asOf, include));
  }

  @Override
  public List<RecordView> scroll(
      Optional<Filter> filter, Optional<String> afterId, int limit, long asOf, Include include) {
    return read(asOf, m -> m.reads().scroll(filter, afterId, limit, asOf, include));
  }

  @Override
  public List<RecordView> scroll(
      Optional<Filter> filter,
      Optional<String> afterId,
      int limit,
      long asOf,
      Include include,
      Deadline deadline) {
    return read(asOf, m -> m.reads().scroll(filter, afterId, limit, asOf, include, deadline));
  }

  @Override
  public RecordReader ofTenant(String tenant) {
    return new TenantReader(this, tenant);
  }

  @Override
  public int rowsOfTenant(String tenant) {
    return use(m -> m.state().tenants().rowsAtMost(tenant));
  }

  @Override
  public List<RecordView> byVersion(VersionPage page, long asOf) {
    return withAllVectors(asOf, read(asOf, m -> m.reads().byVersion(page, asOf)));
  }

  @Override
  public long count(Optional<Filter> filter, long asOf) {
    return read(asOf, m -> m.reads().count(filter, asOf));
  }

  @Override
  public long count(Optional<Filter> filter, long asOf, Deadline deadline) {
    return read(asOf, m -> m.reads().count(filter, asOf, deadline));
  }

  @Override
  public List<VersionView> history(String recordId, long beforeStamp, int limit) {
    return use(m -> m.reads().history(recordId, beforeStamp, frontier(), limit));
  }

  @Override
  public OptionalInt firstWithVersions(List<String> ids, int versions) {
    long safePoint = safePoint();
    return use(m ->
        IntStream.range(0, ids.size())
            .filter(i -> m.reads().hasVersions(ids.get(i), safePoint, versions))
            .findFirst());
  }

  @Override
  public long versionsBound() {
    long safePoint = safePoint();
    return use(m -> m.reads().versionsBound(safePoint));
  }

  @Override
  public long operationsApplied(long asOf) {
    return read(asOf, m -> m.reads().operationsApplied(asOf));
  }

  @Override
  public OptionalLong unchangedSince(long asOf) {
    try {
      return OptionalLong.of(read(asOf, m -> m.reads().unchangedSince(asOf)));
    } catch (VecraftException e) {
      return OptionalLong.empty();
    }
  }

  @Override
  public Optional<List<OperationOutcome>> outcomes(long stamp) {
    return use(m -> m.reads().outcomes(stamp));
  }

  @Override
  public long checksum(long asOf) {
    return withAllVectors(asOf, read(asOf, m -> m.reads().checksum(asOf)));
  }

  /**
   * A dropped vector is gone from the past too. Replicas would differ in such a moment until all
   * have seen the drop, and a backup of it would lack the values.
   */
  private <T> T withAllVectors(long asOf, T read) {
    if (asOf < vectorsWholeFrom()) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE,
          "a named vector may have been dropped after %d: use a later moment".formatted(asOf));
    }
    return read;
  }

  @Override
  public Pin pin(long stamp) {
    safePointState().pin(stamp, frontier());
    AtomicBoolean open = new AtomicBoolean(true);
    return () -> {
      if (open.compareAndSet(true, false)) {
        safePointState().unpin(stamp);
      }
    };
  }

  <T> T read(long asOf, Function<Lease, T> read) {
    long frontier = frontier();
    if (asOf > frontier) {
      // A replica that is not fed stays behind through no fault of the caller.
      use(_ -> true);
      throw new IllegalArgumentException("as of " + asOf + " is above the frontier " + frontier);
    }
    safePointState().check(asOf, frontier);
    return use(m -> {
      // Versions may have been removed since the check.
      if (asOf < m.state().compacted().stamp()) {
        throw SafePoint.expired(asOf, m.state().compacted().stamp());
      }
      return read.apply(m);
    });
  }
}
