package io.vecraft.operator.cluster.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.crd.cluster.ArchiveSpec;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.DatabaseStatus;
import io.vecraft.crd.cluster.RestoreSpec;
import io.vecraft.operator.cluster.journal.ArchiveState;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Which database a cluster runs, and whether that is the one that its resource means.
 *
 * @param origin as {@code GET /v1/cluster} has it; missing for an image that does not report it
 */
public record DatabaseReport(String id, JsonNode origin, String release) {
  public static final String RESTORED = "Restored";

  static Optional<DatabaseReport> of(JsonNode cluster) {
    return Optional.ofNullable(cluster.path("cluster_id").textValue())
        .map(id ->
            new DatabaseReport(
                id,
                cluster.path("origin"),
                "%s (commit %s)"
                    .formatted(
                        cluster.path("version").asText(),
                        cluster.path("commit").asText("unknown"))));
  }

  /** It is written once for a database: the cluster forgets the moment if it loses its etcd. */
  DatabaseStatus status(ClusterSpec spec, Optional<DatabaseStatus> before) {
    String from = origin.path("restored_from").textValue();
    return before
        .filter(known -> id.equals(known.id()) && known.origin() != null)
        .orElseGet(() ->
            new DatabaseStatus(
                id,
                origin.isMissingNode() ? null : from == null ? "Created" : RESTORED,
                from,
                origin.path("restored_to").textValue(),
                from == null || spec.restore() == null ? null : spec.restore().to()));
  }

  boolean isUnchecked() {
    return origin.path("unchecked").asBoolean();
  }

  /** A database that a resource of this name and namespace has left in the archive. */
  Optional<ArchiveState> earlier(ClusterSpec spec, ClusterNames names) {
    List<String> acknowledged =
        Optional.ofNullable(spec.archive()).map(ArchiveSpec::earlierDatabases).orElse(List.of());
    // The claims of released images have the name of the Pod without its domain.
    String pod = names.of(Component.JOURNAL) + "-[^.]+(\\.[^.]+\\." + names.namespace() + "\\..*)?";
    return origin
        .path("earlier_databases")
        .valueStream()
        .filter(other ->
            !origin.has("restored_from")
                && other.path("machine").asText().matches(pod)
                && !acknowledged.contains(other.path("id").asText()))
        .max(Comparator.comparing(other -> other.path("ended").asText()))
        .map(other ->
            new ArchiveState(
                "EarlierDatabase",
                ("this cluster began empty, and its archive has the earlier database %s, which ends at %s. To continue that one, set restore.ifArchived and restore.cluster,"
                        + " and create the cluster again without its volumes. To leave it, add its id to archive.earlierDatabases")
                    .formatted(other.path("id").asText(), other.path("ended").asText())));
  }

  /** Adds what a restored database still lacks. */
  Finding withCaveats(Finding restored) {
    if (!restored.holds()) {
      return restored;
    }
    String message = restored.message();
    if (origin.has("retries_from")) {
      message +=
          "; retries of requests from before %s are applied again"
              .formatted(origin.path("retries_from").asText());
    }
    if (!origin.path("needs_source").asBoolean()) {
      return new Finding(RESTORED, true, RESTORED, message);
    }
    message += "; keep the archive of that database and spec.restore until its objects are copied";
    return origin.has("source_problem")
        ? new Finding(
            RESTORED,
            false,
            "Failed",
            message + ", which fails: " + origin.path("source_problem").asText())
        : new Finding(RESTORED, true, "NeedsSource", message);
  }

  /** What has come of {@code spec.restore}; empty while that is unknown. */
  static Optional<Finding> restored(RestoreSpec wanted, DatabaseStatus is) {
    if (is.origin() == null) {
      return Optional.empty();
    }
    String from = is.restoredFrom();
    String named = wanted.cluster();
    boolean fits =
        wanted.onlyIfArchived()
            ? from != null || named == null || named.equals(is.id())
            : from != null
                && wanted.to().equals(is.requested())
                && (named == null || named.startsWith(from));
    if (!fits) {
      return Optional.of(
          new Finding(
              RESTORED,
              false,
              "NoEffect",
              "spec.restore has no effect, because the cluster already has the database %s. Remove it, or create the cluster again without its volumes"
                  .formatted(is.id())));
    }
    return Optional.of(
        from == null
            ? new Finding(
                RESTORED,
                false,
                "BeganEmpty",
                "the database began empty; restore.ifArchived takes effect when the cluster is created again")
            : new Finding(
                RESTORED,
                true,
                RESTORED,
                "restored from database "
                    + from
                    + (is.restoredTo() == null ? "" : " as of " + is.restoredTo())));
  }
}
