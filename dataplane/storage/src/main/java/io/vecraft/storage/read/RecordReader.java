package io.vecraft.storage.read;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.proto.storage.TenantCounts;
import java.util.List;
import java.util.Optional;

/**
 * The reads of a {@link ShardReader} that can be limited to one tenant; they have its rules for
 * timestamps and threads.
 */
public interface RecordReader {
  /** The records of a tenant in a replica, or all of them without a tenant. */
  static RecordReader of(ShardReader replica, Optional<String> tenant) {
    return tenant.isPresent() ? replica.ofTenant(tenant.get()) : replica;
  }

  /** A round of a query: one result for each task, in their order. */
  TaskResults run(ShardTasks tasks, long asOf, Deadline deadline);

  /**
   * The same for tasks without filters that search words or walk a graph, or read what these have
   * found. The caller has judged the walks by {@link ShardReader#unlinkedVectors} or {@link
   * ShardReader#rowsOfTenant}.
   *
   * @param postingsMax bounds the other work, as the number of postings that take as long
   * @return empty if the round would wait or exceed that, and always from another process
   */
  default Optional<TaskResults> runAtOnce(
      ShardTasks tasks, long asOf, Deadline deadline, int postingsMax) {
    return Optional.empty();
  }

  /** The records among {@code ids} that exist at S, in the order of {@code ids}. */
  List<RecordView> get(List<String> ids, long asOf, Include include);

  /** Records by ascending id after {@code afterId}; fewer than the limit if they fill the page. */
  List<RecordView> scroll(
      Optional<Filter> filter,
      Optional<String> afterId,
      int limit,
      long asOf,
      Include include,
      Deadline deadline);

  /** The records and bytes of a tenant. Needs the feature level of quotas. */
  default TenantCounts.Entry usage(String tenant, long asOf, Deadline deadline) {
    var tasks = ShardTasks.newBuilder();
    tasks.addTasksBuilder().getTenantsBuilder().setOnly(tenant);
    return run(tasks.build(), asOf, deadline).getResults(0).getTenants().getEntries(0);
  }

  /** How many records match. */
  long count(Optional<Filter> filter, long asOf, Deadline deadline);

  /**
   * Versions of a record, newest first, that begin below {@code beforeStamp}; at most one after
   * {@link LargeRecords} have filled a page.
   */
  List<VersionView> history(String id, long beforeStamp, int limit);

  /** Checksum of the set of records at S, equal on every replica of the shard. */
  long checksum(long asOf);
}
