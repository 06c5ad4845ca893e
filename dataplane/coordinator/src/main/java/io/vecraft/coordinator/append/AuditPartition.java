package io.vecraft.coordinator.append;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AuditBatch;
import io.vecraft.proto.journal.BeginAudit;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TraceRequest;
import io.vecraft.proto.journal.TracedRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The AUDIT partition, as gateways write and read it. It is in no frontier, so no other read or
 * write waits for it. Calls block, and fail with a {@link VecraftException}. Safe for concurrent
 * use.
 */
public final class AuditPartition {
  private static final long PULL_BYTES = 1 << 20;
  private static final int TRACE_RECORDS = 8;

  private final ClusterAccess cluster;
  private final Appender appender;

  public AuditPartition(ClusterAccess cluster, LevelGate levels) {
    this.cluster = cluster;
    this.appender = new Appender(cluster.journal(), levels);
  }

  /** Whether the journal has the partition, as far as this process knows. */
  public boolean hasBegun() {
    return cluster.catalogs().current().cluster().getAudited();
  }

  /**
   * Has the journal create the partition, unless it has it. That raises the feature level, so no
   * process of an earlier release ever meets it.
   *
   * @throws VecraftException {@code conflict} with the names of the processes that are too old
   */
  public void begin(Deadline deadline) {
    if (hasBegun() || cluster.catalogs().refresh().cluster().getAudited()) {
      return;
    }
    Operation.Builder begin = Operation.newBuilder().setBeginAudit(BeginAudit.getDefaultInstance());
    appender
        .append(Partitions.SYSTEM, Append.newBuilder().addOperations(begin).build(), deadline)
        .orThrow();
    cluster.catalogs().refresh();
  }

  /**
   * Appends a batch and returns once it is durable.
   *
   * @param id the same in each attempt, so that the batch is written once
   */
  public void append(String id, AuditBatch batch, Deadline deadline) {
    Append append =
        Append.newBuilder()
            .setRequestId(id)
            .addOperations(Operation.newBuilder().setAuditBatch(batch))
            .build();
    // The partition is created at the level of its operations, so nothing has to be admitted.
    Appender.await(appender.send(Partitions.AUDIT, append), deadline).orThrow();
  }

  /** The offset of the last record; every batch that was acknowledged before is within it. */
  public long lastOffset(Deadline deadline) {
    var request = GetOffsetRequest.newBuilder().setPartition(Partitions.AUDIT).build();
    return Waits.await(cluster.journal().getOffset(request), deadline, "the audit log").getOffset();
  }

  /**
   * Records from an offset on; a replica that lags may have none yet.
   *
   * @throws VecraftException {@link ErrorCode#SNAPSHOT_EXPIRED} if that record has been removed
   */
  public PullResponse read(long offset, int recordsMax) {
    return cluster
        .journal()
        .pull(
            PullRequest.newBuilder()
                .setPartition(Partitions.AUDIT)
                .setFromOffset(offset)
                .setMaxRecords(recordsMax)
                .setMaxBytes(PULL_BYTES)
                .build());
  }

  /**
   * The first few records with events of a request, from a timestamp on. The index of each segment
   * since then is read, which takes long in a large log.
   */
  public List<Record> find(String requestId, long fromStamp, Deadline deadline) {
    TraceRequest request =
        TraceRequest.newBuilder()
            .addPartitions(Partitions.AUDIT)
            .setRequestId(requestId)
            .setFromStamp(fromStamp)
            .setLimit(TRACE_RECORDS)
            .build();
    var found =
        CompletableFuture.supplyAsync(
            () -> cluster.journal().trace(request), Threads.executor("audit-trace"));
    return Waits.await(found, deadline, "the audit log").getRecordsList().stream()
        .map(TracedRecord::getRecord)
        .toList();
  }
}
