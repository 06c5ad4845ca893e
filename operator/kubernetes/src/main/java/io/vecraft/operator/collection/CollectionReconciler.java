package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.collection.CollectionStatus;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.DeletionPolicy;
import io.vecraft.operator.engine.CaughtUp;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles a collection with its resource through the gateways of its cluster: describe, plan
 * ({@link CollectionPlan}), create or change, report.
 *
 * <p>When the resource is deleted, the deletion policy {@code Delete} drops the collection unless
 * another resource declares it within half a minute, and {@code Retain} releases it. Without a
 * response of the cluster, the resource is kept for at most ten minutes; if the cluster does not
 * exist, it is released at once.
 */
public final class CollectionReconciler implements Reconciler<Collection>, Cleaner<Collection> {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionReconciler.class);
  private static final Duration SOON = Duration.ofSeconds(5);

  /** How long a deleted resource waits for a cluster that does not respond. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** A rename may delete the old resource before it creates the new one, so a drop waits. */
  private static final Duration SUCCESSION = Duration.ofSeconds(30);

  private final Clock clock;
  private final Shutdown shutdown;

  public CollectionReconciler(Clock clock, Shutdown shutdown) {
    this.clock = clock;
    this.shutdown = shutdown;
  }

  @Override
  public List<EventSource<?, Collection>> prepareEventSources(
      EventSourceContext<Collection> context) {
    return List.of(
        new InformerEventSource<>(
            InformerEventSourceConfiguration.from(VecraftCluster.class, Collection.class)
                .withSecondaryToPrimaryMapper(cluster -> of(cluster, context))
                .withPrimaryToSecondaryMapper((Collection collection) ->
                    Set.of(
                        new ResourceID(
                            collection.getSpec().cluster(),
                            collection.getMetadata().getNamespace())))
                .build(),
            context));
  }

  private static Set<ResourceID> of(
      VecraftCluster cluster, EventSourceContext<Collection> context) {
    return context
        .getPrimaryCache()
        .list(
            cluster.getMetadata().getNamespace(),
            c -> c.getSpec().cluster().equals(cluster.getMetadata().getName()))
        .map(ResourceID::fromResource)
        .collect(Collectors.toSet());
  }

  @Override
  public UpdateControl<Collection> reconcile(Collection resource, Context<Collection> context) {
    var report = new CollectionReport(resource, clock);
    try {
      Optional<VecraftCluster> cluster = cluster(context);
      Optional<Gateway> gateway = gateway(resource, cluster, context);
      Optional<String> lacking =
          cluster.flatMap(
              c -> EmbeddingPlan.lacking(resource.getSpec().texts(), c.getSpec().gateway()));
      if (gateway.isEmpty()) {
        report.unreachable(
            "VecraftCluster " + resource.getSpec().cluster() + " does not exist yet");
      } else if (lacking.isPresent()) {
        report.lacks(lacking.get());
      } else {
        reconcile(resource, cluster, gateway.get(), others(resource, context), report);
      }
    } catch (GatewayException e) {
      LOG.info("collection {}: {}", resource.collectionName(), e.getMessage());
      report.failed(e);
    }
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    CollectionStatus status = report.status();
    new Events(context.getClient(), clock)
        .changed(
            resource,
            CollectionReport.READY,
            Optional.ofNullable(resource.getStatus())
                .map(CollectionStatus::conditions)
                .orElse(List.of()),
            status.conditions());
    return control(resource, status);
  }

  private static void reconcile(
      Collection resource,
      Optional<VecraftCluster> cluster,
      Gateway own,
      Set<String> others,
      CollectionReport report)
      throws GatewayException {
    String name = resource.collectionName();
    Optional<JsonNode> present = own.describe(name);
    CollectionPlan.Action action = CollectionPlan.of(resource.getSpec(), pool(resource), present);
    Optional<Ownership> ownership = present.map(Ownership::new);
    Gateway gateway =
        ownership.map(Ownership::owner).filter(owner -> !owner.isEmpty()).map(own::as).orElse(own);
    if (ownership.isPresent() && !ownership.get().isOf(resource)) {
      Optional<String> obstacle = ownership.get().obstacle(resource, others);
      if (obstacle.isPresent() && succeeds(resource, ownership.get())) {
        report.succeeds(present, ownership.get().owner());
        return;
      } else if (obstacle.isPresent()) {
        action = new CollectionPlan.Refuse("Owned", obstacle.get());
      } else if (!(action instanceof CollectionPlan.Refuse)) {
        gateway.alter(name, ownership.get().handOver(owner(resource)));
        gateway = own;
      }
    }
    switch (action) {
      case CollectionPlan.Nothing() -> LOG.debug("collection {} has its desired state", name);
      case CollectionPlan.Create(var definition) -> {
        // Shards are assigned to the partitions that are open when the collection is created.
        Optional<VecraftCluster> growing = cluster.filter(c -> !c.getSpec().paused());
        Optional<String> missing =
            growing.isEmpty()
                ? Optional.empty()
                : CollectionPlan.missingPartitions(
                    growing.get().getSpec().journal().dataPartitions(), gateway.journal());
        if (missing.isPresent()) {
          report.waiting(missing.get());
          return;
        }
        gateway.create(name, definition);
        present = gateway.describe(name);
      }
      case CollectionPlan.Alter(var change) -> {
        gateway.alter(name, change);
        present = gateway.describe(name);
      }
      case CollectionPlan.Refuse(var reason, var message) -> {
        report.refused(reason, message);
        return;
      }
    }
    Optional<ObjectNode> step =
        present
            .flatMap(is -> ModelChange.next(resource.getSpec(), is))
            .flatMap(ModelChange::change);
    if (step.isEmpty()) {
      report.applied(present);
    } else if (!report.repeatsConflict()) {
      try {
        gateway.alter(name, step.get());
        report.applied(gateway.describe(name));
      } catch (GatewayException e) {
        report.modelRefused(present.orElseThrow(), String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * Whether a resource is a rename that only waits for the deletion of the owner. It must be ready
   * meanwhile, because a tool that prunes last deletes the owner only then.
   */
  private static boolean succeeds(Collection resource, Ownership ownership) {
    JsonNode is = ownership.description();
    // Dedicated nodes have the name of their resource, so they change with it.
    String pool = resource.ownStorage().flatMap(_ -> ownership.resource()).orElse(CaughtUp.SHARED);
    return ownership.obstacle(resource, Set.of()).isEmpty()
        && CollectionPlan.of(resource.getSpec(), pool, Optional.of(is))
            instanceof CollectionPlan.Nothing
        && ModelChange.next(resource.getSpec(), is).isEmpty();
  }

  private static UpdateControl<Collection> control(Collection resource, CollectionStatus status) {
    UpdateControl<Collection> control =
        status.equals(resource.getStatus())
            ? UpdateControl.noUpdate()
            : UpdateControl.patchStatus(fresh(resource, status));
    boolean ready =
        status.condition(CollectionReport.READY).filter(ConditionState::holds).isPresent();
    boolean progressing =
        status.condition(CollectionReport.PROGRESSING).filter(ConditionState::holds).isPresent();
    return ready && !progressing ? control : control.rescheduleAfter(SOON);
  }

  /** Only the part of the resource that the operator owns: its status. */
  private static Collection fresh(Collection resource, CollectionStatus status) {
    var fresh = new Collection();
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    fresh.setStatus(status);
    return fresh;
  }

  @Override
  public DeleteControl cleanup(Collection resource, Context<Collection> context) {
    // After a rename, another resource declares the same collection.
    boolean retain =
        resource.getSpec().deletionPolicy() == DeletionPolicy.RETAIN
            || !others(resource, context).isEmpty();
    Instant asked = Instant.parse(resource.getMetadata().getDeletionTimestamp());
    String name = resource.collectionName();
    try {
      Optional<Gateway> gateway = gateway(resource, cluster(context), context);
      if (shutdown.hasBegun()) {
        return DeleteControl.noFinalizerRemoval();
      }
      if (gateway.isPresent()) {
        Optional<Ownership> present =
            gateway.get().describe(name).map(Ownership::new).filter(is -> is.isOf(resource));
        if (present.isPresent()) {
          Gateway owning = gateway.get().as(present.get().owner());
          if (retain) {
            release(resource, present.get(), owning);
          } else if (clock.instant().isBefore(asked.plus(SUCCESSION))) {
            LOG.info("collection {} is dropped soon, unless another resource declares it", name);
            return DeleteControl.noFinalizerRemoval().rescheduleAfter(SOON.toMillis());
          } else {
            owning.drop(name);
            LOG.info("dropped collection {}", name);
          }
        }
      }
      return DeleteControl.defaultDelete();
    } catch (GatewayException e) {
      if (clock.instant().isAfter(asked.plus(PATIENCE))) {
        LOG.warn(
            "the resource of collection {} is released, but the collection stays unchanged: {}",
            name,
            e.getMessage());
        return DeleteControl.defaultDelete();
      }
      LOG.info("the resource of collection {} is not released yet: {}", name, e.getMessage());
      return DeleteControl.noFinalizerRemoval().rescheduleAfter(SOON.toMillis());
    }
  }

  private static void release(Collection resource, Ownership ownership, Gateway gateway)
      throws GatewayException {
    String name = resource.collectionName();
    if (resource.ownStorage().isPresent()) {
      gateway.alter(name, JsonNodeFactory.instance.objectNode().put("pool", CaughtUp.SHARED));
      LOG.info("collection {} moves back to the storage nodes of the cluster", name);
    }
    try {
      gateway.alter(name, ownership.handOver(""));
    } catch (GatewayException e) {
      if (e.isTransient()) {
        throw e;
      }
      LOG.warn("collection {} keeps its owner, as with an earlier image: {}", name, e.getMessage());
    }
  }

  /** The other resources that declare the same collection, also those that are being deleted. */
  private static Set<String> others(Collection resource, Context<Collection> context) {
    return context
        .getPrimaryCache()
        .list(resource.getMetadata().getNamespace())
        .filter(other ->
            other.getSpec().cluster().equals(resource.getSpec().cluster())
                && other.collectionName().equals(resource.collectionName()))
        .map(other -> other.getMetadata().getName())
        .filter(name -> !name.equals(resource.getMetadata().getName()))
        .collect(Collectors.toSet());
  }

  /** The pool of the storage nodes for its shards; a dedicated one has the name of the resource. */
  static String pool(Collection resource) {
    return resource.ownStorage().isPresent() ? resource.getMetadata().getName() : CaughtUp.SHARED;
  }

  /** The name of the resource in the cluster. */
  static String owner(Collection resource) {
    return "kubernetes/%s/%s"
        .formatted(resource.getMetadata().getNamespace(), resource.getMetadata().getName());
  }

  /** The cluster, if it exists and is not being deleted. */
  private static Optional<VecraftCluster> cluster(Context<Collection> context) {
    return context
        .getSecondaryResource(VecraftCluster.class)
        .filter(c -> c.getMetadata().getDeletionTimestamp() == null);
  }

  /**
   * The gateways of the cluster, if it exists, is not being deleted, and has gateways and a key.
   */
  private static Optional<Gateway> gateway(
      Collection resource, Optional<VecraftCluster> cluster, Context<Collection> context)
      throws GatewayException {
    return cluster.isEmpty()
        ? Optional.empty()
        : Gateways.of(context.getClient(), cluster.get(), owner(resource));
  }
}
