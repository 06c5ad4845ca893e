package io.vecraft.coordinator.admin;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.OptionalLong;

/** Writes changes of roles, identities and keys. Safe for concurrent use: it has no state. */
final class AccessWriter {
  private final ClusterAccess cluster;
  private final SystemAppender system;

  AccessWriter(ClusterAccess cluster, SystemAppender system) {
    this.cluster = cluster;
    this.system = system;
  }

  OptionalLong change(WriteContext context, List<Operation> operations, List<String> request) {
    String[] arguments = request.stream().skip(1).toArray(String[]::new);
    ByteString digest = RequestDigest.ofTexts(request.getFirst(), arguments);
    Outcome outcome = system.append(context, operations, digest);
    if (outcome instanceof Outcome.Failed(VecraftException error)
        && error.code() == ErrorCode.MOVED) {
      return OptionalLong.empty();
    }
    long stamp = outcome.orThrow().stamp();
    cluster.catalogs().refresh();
    return OptionalLong.of(stamp);
  }
}
