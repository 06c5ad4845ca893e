package io.vecraft.storage.node.replica;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.VersionView;
import io.vecraft.storage.shard.task.TenantIds;
import io.vecraft.storage.shard.task.TenantReads;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The records of one tenant in a replica. Safe for concurrent use. */
record TenantReader(ReplicaReads replica, String tenant) implements RecordReader {
  /** A checksum comes without a deadline; this only ends what would never end. */
  private static final long CHECKSUM_MILLIS = 3_600_000;

  @Override
  public TaskResults run(ShardTasks tasks, long asOf, Deadline deadline) {
    return read(asOf, deadline, reads -> reads.run(tasks));
  }

  @Override
  public Optional<TaskResults> runAtOnce(
      ShardTasks tasks, long asOf, Deadline deadline, int postingsMax) {
    return replica.read(
        asOf, m -> TenantReads.runAtOnce(m.state(), tenant, tasks, asOf, deadline, postingsMax));
  }

  @Override
  public List<RecordView> get(List<String> ids, long asOf, Include include) {
    return TenantIds.shown(replica.get(TenantIds.stored(tenant, ids), asOf, include));
  }

  @Override
  public List<RecordView> scroll(
      Optional<Filter> filter,
      Optional<String> afterId,
      int limit,
      long asOf,
      Include include,
      Deadline deadline) {
    return read(asOf, deadline, reads -> reads.scroll(filter, afterId, limit, include));
  }

  @Override
  public long count(Optional<Filter> filter, long asOf, Deadline deadline) {
    return read(asOf, deadline, reads -> reads.count(filter));
  }

  @Override
  public List<VersionView> history(String id, long beforeStamp, int limit) {
    return replica.history(Tenants.storedId(Optional.of(tenant), id), beforeStamp, limit);
  }

  @Override
  public long checksum(long asOf) {
    return read(asOf, Deadline.afterMillis(CHECKSUM_MILLIS), TenantReads::checksum);
  }

  private <T> T read(long asOf, Deadline deadline, Function<TenantReads, T> read) {
    return replica.read(asOf, m -> read.apply(new TenantReads(m.state(), tenant, asOf, deadline)));
  }
}
