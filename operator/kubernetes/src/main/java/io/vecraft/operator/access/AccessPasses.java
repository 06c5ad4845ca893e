package io.vecraft.operator.access;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.operator.engine.AccessCalls;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.status.Conditions;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What the passes over both kinds have in common: their cluster, Ready, and their removal. */
final class AccessPasses<R extends HasMetadata> {
  private static final String READY = "Ready";
  private static final Duration SOON = Duration.ofSeconds(5);

  /** A refusal may end without a change here, for example once another resource adds a role. */
  private static final Duration LATER = Duration.ofSeconds(15);

  /** How a pass has ended: the reason and the message of Ready. */
  record Outcome(String reason, String message) {
    static Outcome ready(String message) {
      return new Outcome(READY, message);
    }

    static Outcome of(GatewayException failure) {
      String reason =
          failure.isTransient()
              ? "Unreachable"
              : failure.code().equals("access_owned") ? "Owned" : "Refused";
      return new Outcome(reason, String.valueOf(failure.getMessage()));
    }
  }

  /** Takes back what a resource has given. */
  interface Removal {
    void run(AccessCalls calls) throws GatewayException;
  }

  private final Class<R> type;
  private final Function<R, String> clusterOf;
  private final Clock clock;
  private final Shutdown shutdown;

  AccessPasses(Class<R> type, Function<R, String> clusterOf, Clock clock, Shutdown shutdown) {
    this.type = type;
    this.clusterOf = clusterOf;
    this.clock = clock;
    this.shutdown = shutdown;
  }

  /**
   * What the cluster calls a resource. It has neither uid nor namespace, so that a resource finds
   * what it owns in a restored cluster too.
   */
  static String nameInCluster(HasMetadata resource) {
    return "kubernetes/%s/%s"
        .formatted(resource.getKind().toLowerCase(Locale.ROOT), resource.getMetadata().getName());
  }

  EventSource<VecraftCluster, R> clusters(EventSourceContext<R> context) {
    return new InformerEventSource<>(
        InformerEventSourceConfiguration.from(VecraftCluster.class, type)
            .withSecondaryToPrimaryMapper(cluster ->
                context
                    .getPrimaryCache()
                    .list(
                        cluster.getMetadata().getNamespace(),
                        r -> clusterOf.apply(r).equals(cluster.getMetadata().getName()))
                    .map(ResourceID::fromResource)
                    .collect(Collectors.toSet()))
            .withPrimaryToSecondaryMapper(
                (R r) -> Set.of(new ResourceID(clusterOf.apply(r), r.getMetadata().getNamespace())))
            .build(),
        context);
  }

  /**
   * The cluster of a resource.
   *
   * @throws GatewayException if it does not exist or is being deleted
   */
  VecraftCluster cluster(R resource, Context<R> context) throws GatewayException {
    String missing = "VecraftCluster " + clusterOf.apply(resource) + " does not exist yet";
    return existing(context).orElseThrow(() -> new GatewayException(missing));
  }

  private Optional<VecraftCluster> existing(Context<R> context) {
    return context
        .getSecondaryResource(VecraftCluster.class)
        .filter(cluster -> cluster.getMetadata().getDeletionTimestamp() == null);
  }

  AccessCalls calls(R resource, Context<R> context) throws GatewayException {
    String missing = "VecraftCluster " + clusterOf.apply(resource) + " has no gateways yet";
    return Gateways.of(context.getClient(), cluster(resource, context), nameInCluster(resource))
        .map(AccessCalls::new)
        .orElseThrow(() -> new GatewayException(missing));
  }

  /** The conditions after a pass; a change of Ready is reported as an Event. */
  List<ConditionState> conditions(
      R resource, List<ConditionState> before, Outcome outcome, Context<R> context) {
    var conditions = new Conditions(before, resource.getMetadata().getGeneration(), clock);
    conditions.add(READY, outcome.reason().equals(READY), outcome.reason(), outcome.message());
    events(context).changed(resource, READY, before, conditions.judged());
    return conditions.judged();
  }

  /**
   * Writes a changed status, and repeats a pass that did not end as ready.
   *
   * @param fresh has nothing but the new status
   */
  UpdateControl<R> control(R resource, R fresh, boolean isChanged, Outcome outcome) {
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    UpdateControl<R> control =
        isChanged ? UpdateControl.patchStatus(fresh) : UpdateControl.noUpdate();
    return switch (outcome.reason()) {
      case READY -> control;
      case "Unreachable" -> control.rescheduleAfter(SOON);
      // Each attempt at a Secret that cannot be written may cost records in the journal.
      case "Failed" -> control.rescheduleAfter(Duration.ofMinutes(1));
      default -> control.rescheduleAfter(LATER);
    };
  }

  /**
   * Releases a deleted resource once its cluster has taken the access back, or is gone. There is no
   * limit to the wait: a resource that has disappeared must not leave access behind.
   */
  DeleteControl cleanup(R resource, Context<R> context, Removal removal) {
    if (existing(context).isEmpty()) {
      return DeleteControl.defaultDelete();
    }
    try {
      removal.run(calls(resource, context));
      return DeleteControl.defaultDelete();
    } catch (GatewayException e) {
      if (!shutdown.hasBegun()) {
        events(context)
            .failed(
                resource,
                Outcome.of(e).reason(),
                "Delete",
                "the resource stays until its access is taken back: " + e.getMessage());
      }
      return DeleteControl.noFinalizerRemoval().rescheduleAfter(LATER.toMillis());
    }
  }

  Events events(Context<R> context) {
    return new Events(context.getClient(), clock);
  }
}
