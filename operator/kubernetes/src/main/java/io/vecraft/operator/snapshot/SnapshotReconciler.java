package io.vecraft.operator.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vecraft.common.DurationText;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.DeletionPolicy;
import io.vecraft.crd.snapshot.SnapshotStatus;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a snapshot through the gateways of its cluster, and follows whether it exists. The uid of
 * the resource is the id of the request, so that a repeated request finds its first outcome.
 *
 * <p>When a resource with {@code deletionPolicy: Delete} is deleted, the snapshot is deleted first.
 * If the cluster does not respond, the resource is kept for at most ten minutes; if the cluster
 * does not exist or has no archive any more, it is released at once.
 */
public final class SnapshotReconciler
    implements Reconciler<VecraftSnapshot>, Cleaner<VecraftSnapshot> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotReconciler.class);
  private static final String REFUSED = "Refused";
  private static final Duration SOON = Duration.ofSeconds(5);

  /** How long a deleted resource waits for a cluster that does not respond. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Clock clock;
  private final Shutdown shutdown;

  public SnapshotReconciler(Clock clock, Shutdown shutdown) {
    this.clock = clock;
    this.shutdown = shutdown;
  }

  @Override
  public List<EventSource<?, VecraftSnapshot>> prepareEventSources(
      EventSourceContext<VecraftSnapshot> context) {
    return List.of(
        new InformerEventSource<>(
            InformerEventSourceConfiguration.from(VecraftCluster.class, VecraftSnapshot.class)
                .withSecondaryToPrimaryMapper(cluster -> of(cluster, context))
                .withPrimaryToSecondaryMapper((VecraftSnapshot snapshot) ->
                    Set.of(
                        new ResourceID(
                            snapshot.getSpec().cluster(), snapshot.getMetadata().getNamespace())))
                .build(),
            context));
  }

  private static Set<ResourceID> of(
      VecraftCluster cluster, EventSourceContext<VecraftSnapshot> context) {
    return context
        .getPrimaryCache()
        .list(
            cluster.getMetadata().getNamespace(),
            s -> s.getSpec().cluster().equals(cluster.getMetadata().getName()))
        .map(ResourceID::fromResource)
        .collect(Collectors.toSet());
  }

  @Override
  public UpdateControl<VecraftSnapshot> reconcile(
      VecraftSnapshot resource, Context<VecraftSnapshot> context) {
    SnapshotStatus status = status(resource, context);
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    new Events(context.getClient(), clock)
        .changed(
            resource, SnapshotReport.READY, SnapshotReport.before(resource), status.conditions());
    UpdateControl<VecraftSnapshot> control =
        status.equals(resource.getStatus())
            ? UpdateControl.noUpdate()
            : UpdateControl.patchStatus(fresh(resource, status));
    // A refused one is tried again with the regular checks: its cluster may get an archive.
    boolean waits =
        status.name() == null
            && status
                .condition(SnapshotReport.READY)
                .filter(ready -> ready.reason().equals(REFUSED))
                .isEmpty();
    return waits ? control.rescheduleAfter(SOON) : control;
  }

  private SnapshotStatus status(VecraftSnapshot resource, Context<VecraftSnapshot> context) {
    try {
      Optional<Gateway> gateway = gateway(resource, context);
      if (gateway.isEmpty()) {
        return SnapshotReport.notReady(
            resource,
            "Unreachable",
            "VecraftCluster " + resource.getSpec().cluster() + " does not exist yet",
            clock);
      }
      if (created(resource).isEmpty()) {
        return SnapshotReport.ready(resource, create(resource, gateway.get()), clock);
      }
      return found(resource, gateway.get())
          .map(snapshot -> SnapshotReport.ready(resource, snapshot, clock))
          .orElseGet(() -> SnapshotReport.gone(resource, clock));
    } catch (GatewayException e) {
      String reason = e.isLate() ? "Waiting" : e.isTransient() ? "Unreachable" : REFUSED;
      return SnapshotReport.notReady(resource, reason, String.valueOf(e.getMessage()), clock);
    }
  }

  private static JsonNode create(VecraftSnapshot resource, Gateway gateway)
      throws GatewayException {
    // A resource that returns, after a prune or a restore, means the moment that has its name.
    Optional<JsonNode> existing =
        gateway
            .snapshot(resource.getMetadata().getName())
            .filter(found -> resource.getSpec().moment().map(at -> isAt(found, at)).orElse(true));
    if (existing.isPresent()) {
      return existing.get();
    }
    return gateway.createSnapshot(
        resource.getMetadata().getName(),
        resource.getSpec().moment(),
        resource.getSpec().kept().map(DurationText::parse),
        "kubernetes-" + resource.getMetadata().getUid());
  }

  /** Only a version or a time of RFC 3339 is compared; "an hour ago" was meant at the creation. */
  private static boolean isAt(JsonNode snapshot, String at) {
    try {
      return at.matches("[0-9]+")
          ? at.equals(snapshot.path("hlc").asText())
          : Instant.parse(at).toEpochMilli()
              == Instant.parse(snapshot.path("time").asText()).toEpochMilli();
    } catch (DateTimeParseException _) {
      return true;
    }
  }

  /** The version of the snapshot that this resource has created. */
  private static Optional<String> created(VecraftSnapshot resource) {
    return Optional.ofNullable(resource.getStatus()).map(SnapshotStatus::hlc);
  }

  /** The snapshot, unless another one has its name now. */
  private static Optional<JsonNode> found(VecraftSnapshot resource, Gateway gateway)
      throws GatewayException {
    return gateway
        .snapshot(resource.getMetadata().getName())
        .filter(s -> created(resource).equals(Optional.of(s.path("hlc").asText())));
  }

  /** Only the part of the resource that the operator owns: its status. */
  private static VecraftSnapshot fresh(VecraftSnapshot resource, SnapshotStatus status) {
    var fresh = new VecraftSnapshot();
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    fresh.setStatus(status);
    return fresh;
  }

  @Override
  public DeleteControl cleanup(VecraftSnapshot resource, Context<VecraftSnapshot> context) {
    String name = resource.getMetadata().getName();
    if (resource.getSpec().deletionPolicy() == DeletionPolicy.RETAIN
        || created(resource).isEmpty()) {
      return DeleteControl.defaultDelete();
    }
    try {
      Optional<Gateway> gateway = gateway(resource, context);
      if (shutdown.hasBegun()) {
        return DeleteControl.noFinalizerRemoval();
      }
      if (gateway.isPresent() && found(resource, gateway.get()).isPresent()) {
        gateway.get().deleteSnapshot(name);
        LOG.info("deleted snapshot {}", name);
      }
      return DeleteControl.defaultDelete();
    } catch (GatewayException e) {
      Instant asked = Instant.parse(resource.getMetadata().getDeletionTimestamp());
      if (!e.isTransient() || clock.instant().isAfter(asked.plus(PATIENCE))) {
        LOG.warn(
            "the resource of snapshot {} is released, but the snapshot stays in the archive: {}",
            name,
            e.getMessage());
        return DeleteControl.defaultDelete();
      }
      LOG.info("the resource of snapshot {} is not released yet: {}", name, e.getMessage());
      return DeleteControl.noFinalizerRemoval().rescheduleAfter(SOON.toMillis());
    }
  }

  /**
   * The gateways of the cluster, if it exists, is not being deleted, and has gateways and a key.
   */
  private static Optional<Gateway> gateway(
      VecraftSnapshot resource, Context<VecraftSnapshot> context) throws GatewayException {
    Optional<VecraftCluster> cluster =
        context
            .getSecondaryResource(VecraftCluster.class)
            .filter(c -> c.getMetadata().getDeletionTimestamp() == null);
    return cluster.isEmpty()
        ? Optional.empty()
        : Gateways.of(
            context.getClient(),
            cluster.get(),
            "kubernetes/%s/%s"
                .formatted(
                    resource.getMetadata().getNamespace(), resource.getMetadata().getName()));
  }
}
