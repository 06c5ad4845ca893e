package io.vecraft.coordinator.append;

import com.google.protobuf.ByteString;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.Operation;
import java.util.List;

/** Appends to SYSTEM. Safe for concurrent use: it has no state. */
public final class SystemAppender {
  private final ClusterAccess cluster;
  private final Appender appender;
  private final RequestIdGuard guard;

  public SystemAppender(ClusterAccess cluster, RequestIdGuard guard, LevelGate levels) {
    this.cluster = cluster;
    this.appender = new Appender(cluster.journal(), levels);
    this.guard = guard;
  }

  /**
   * Appends an operation.
   *
   * @param digest of the request's body, by which a reused request id is found
   */
  public Outcome append(WriteContext context, Operation operation, ByteString digest) {
    return append(context, List.of(operation), digest);
  }

  /** Appends operations that apply together or not at all. */
  public Outcome append(WriteContext context, List<Operation> operations, ByteString digest) {
    Append append =
        Append.newBuilder()
            .setRequestId(context.requestId())
            .setRequestDigest(digest)
            .setPrincipal(context.principal())
            .setTraceId(context.traceId())
            .setMinStamp(context.sessionStamp())
            .addAllOperations(operations)
            .build();
    return guard.guarded(
        context, digest, () -> appender.append(Partitions.SYSTEM, append, context.deadline()));
  }

  /** Appends an operation and returns its timestamp once the catalog here includes it. */
  public long change(WriteContext context, Operation operation, ByteString digest) {
    long stamp = append(context, operation, digest).orThrow().stamp();
    cluster.catalogs().refresh();
    return stamp;
  }
}
