package io.vecraft.program.role;

import static io.vecraft.common.tls.ProcessRole.CONTROL;
import static io.vecraft.common.tls.ProcessRole.GATEWAY;
import static io.vecraft.common.tls.ProcessRole.JOURNAL;
import static io.vecraft.common.tls.ProcessRole.QUERY;
import static io.vecraft.common.tls.ProcessRole.STORAGE;

import io.vecraft.common.tls.ProcessRole;
import io.vecraft.proto.journal.ArchiveServiceGrpc;
import io.vecraft.proto.journal.ClockServiceGrpc;
import io.vecraft.proto.journal.JournalAdminServiceGrpc;
import io.vecraft.proto.journal.JournalCleaningServiceGrpc;
import io.vecraft.proto.journal.JournalServiceGrpc;
import io.vecraft.proto.query.QueryServiceGrpc;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.proto.storage.StorageServiceGrpc;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The roles that may call an internal service. Processes of two releases run side by side, so a
 * role is added one release before its processes make the calls.
 */
final class InternalCallers {
  private static final Set<ProcessRole> ALL = Set.of(JOURNAL, STORAGE, QUERY, GATEWAY, CONTROL);

  private static final Map<String, Set<ProcessRole>> BY_SERVICE =
      Map.of(
          JournalServiceGrpc.SERVICE_NAME,
          ALL,
          ClockServiceGrpc.SERVICE_NAME,
          ALL,
          JournalAdminServiceGrpc.SERVICE_NAME,
          Set.of(CONTROL),
          JournalCleaningServiceGrpc.SERVICE_NAME,
          Set.of(GATEWAY),
          ArchiveServiceGrpc.SERVICE_NAME,
          Set.of(GATEWAY),
          // Journal nodes read shards for a full backup, and repeat that until all nodes permit it.
          StorageServiceGrpc.SERVICE_NAME,
          Set.of(STORAGE, QUERY, GATEWAY, JOURNAL),
          // Storage nodes copy checkpoints from each other.
          PlacementServiceGrpc.SERVICE_NAME,
          Set.of(STORAGE, CONTROL),
          QueryServiceGrpc.SERVICE_NAME,
          Set.of(GATEWAY));

  private InternalCallers() {}

  static Set<String> services() {
    return BY_SERVICE.keySet();
  }

  /** The roles that may call a service, by its full name. */
  static Set<ProcessRole> of(String service) {
    return Optional.ofNullable(BY_SERVICE.get(service))
        .orElseThrow(() -> new IllegalArgumentException("no role may call the service " + service));
  }
}
