package io.vecraft.operator.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.snapshot.SnapshotStatus;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.operator.status.Conditions;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds the status of a snapshot. */
final class SnapshotReport {
  static final String READY = "Ready";

  /** Reasons of a snapshot that existed and does not any more. */
  static final String EXPIRED = "Expired";

  static final String MISSING = "Missing";

  /** The reason of a snapshot that exists, but cannot be restored. */
  static final String NOT_RESTORABLE = "NotRestorable";

  private SnapshotReport() {}

  /** The archive has the snapshot; it is ready if it can be restored. */
  static SnapshotStatus ready(VecraftSnapshot resource, JsonNode snapshot, Clock clock) {
    String time = snapshot.path("time").asText();
    return new SnapshotStatus(
        resource.getMetadata().getGeneration(),
        snapshot.has("problem")
            ? conditions(resource, false, NOT_RESTORABLE, snapshot.path("problem").asText(), clock)
            : conditions(
                resource,
                true,
                "Created",
                "the archive keeps the moment "
                    + time
                    + (snapshot.has("database")
                        ? " of the earlier database " + snapshot.path("database").asText()
                        : ""),
                clock),
        snapshot.path("name").asText(),
        time,
        snapshot.path("hlc").asText(),
        snapshot.path("expires").textValue());
  }

  /** The archive does not have the snapshot, or that is not known. */
  static SnapshotStatus notReady(
      VecraftSnapshot resource, String reason, String message, Clock clock) {
    Optional<SnapshotStatus> before = Optional.ofNullable(resource.getStatus());
    return new SnapshotStatus(
        resource.getMetadata().getGeneration(),
        // An expired snapshot has done what its resource has asked for.
        conditions(resource, reason.equals(EXPIRED), reason, message, clock),
        before.map(SnapshotStatus::name).orElse(null),
        before.map(SnapshotStatus::time).orElse(null),
        before.map(SnapshotStatus::hlc).orElse(null),
        before.map(SnapshotStatus::expires).orElse(null));
  }

  /** The snapshot was created, and does not exist any more. */
  static SnapshotStatus gone(VecraftSnapshot resource, Clock clock) {
    Optional<String> expires =
        Optional.ofNullable(resource.getStatus()).map(SnapshotStatus::expires);
    return expires.filter(time -> !Instant.parse(time).isAfter(clock.instant())).isPresent()
        ? notReady(resource, EXPIRED, "the snapshot expired at " + expires.get(), clock)
        : notReady(
            resource,
            MISSING,
            "the archive does not have the snapshot any more: delete this resource",
            clock);
  }

  private static List<ConditionState> conditions(
      VecraftSnapshot resource, boolean ready, String reason, String message, Clock clock) {
    var conditions =
        new Conditions(before(resource), resource.getMetadata().getGeneration(), clock);
    conditions.add(READY, ready, reason, message);
    return conditions.judged();
  }

  /** The conditions of the previous pass. */
  static List<ConditionState> before(VecraftSnapshot resource) {
    return Optional.ofNullable(resource.getStatus())
        .map(SnapshotStatus::conditions)
        .orElse(List.of());
  }
}
