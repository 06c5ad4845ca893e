package io.vecraft.operator.partition;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vecraft.common.Threads;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionStatus;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.JournalPartitionStatus;
import io.vecraft.operator.engine.Gateway;
import io.vecraft.operator.engine.GatewayException;
import io.vecraft.operator.engine.Gateways;
import io.vecraft.operator.partition.PartitionReport.Placement;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reports the state of a journal partition and places it: reads it from the gateways of its cluster
 * ({@link RecentAnswers}), sends a changed placement, and writes the status. The reconciler of the
 * cluster creates the resources and dedicated journal nodes. There are no notifications of new
 * leaders, so it polls.
 */
public final class PartitionReconciler implements Reconciler<JournalPartition> {
  /** Also without a response: more calls would not help. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  /** While a leader is missing or the partition moves. */
  private static final Duration SOON = Duration.ofSeconds(5);

  /** While a call to the gateways is in progress. */
  private static final Duration ASKED = Duration.ofSeconds(1);

  private final Clock clock;
  private final Shutdown shutdown;
  private final RecentAnswers answers;

  /** For all partitions of all clusters. */
  public PartitionReconciler(Clock clock, Shutdown shutdown) {
    this.clock = clock;
    this.shutdown = shutdown;
    this.answers = new RecentAnswers(clock, Threads.executor("partitions"));
  }

  @Override
  public List<EventSource<?, JournalPartition>> prepareEventSources(
      EventSourceContext<JournalPartition> context) {
    return List.of(
        new InformerEventSource<>(
            InformerEventSourceConfiguration.from(VecraftCluster.class, JournalPartition.class)
                .withSecondaryToPrimaryMapper(cluster -> of(cluster, context))
                .withPrimaryToSecondaryMapper((JournalPartition partition) ->
                    Set.of(
                        new ResourceID(
                            partition.getSpec().cluster(), partition.getMetadata().getNamespace())))
                .build(),
            context));
  }

  private static Set<ResourceID> of(
      VecraftCluster cluster, EventSourceContext<JournalPartition> context) {
    return context
        .getPrimaryCache()
        .list(
            cluster.getMetadata().getNamespace(),
            p -> p.getSpec().cluster().equals(cluster.getMetadata().getName()))
        .map(ResourceID::fromResource)
        .collect(Collectors.toSet());
  }

  @Override
  public UpdateControl<JournalPartition> reconcile(
      JournalPartition resource, Context<JournalPartition> context) {
    Optional<JournalPartitionStatus> observed = status(resource, context);
    if (shutdown.hasBegun()) {
      return UpdateControl.noUpdate();
    }
    return observed
        .map(status -> report(resource, status, context.getClient()))
        .orElseGet(() -> UpdateControl.<JournalPartition>noUpdate().rescheduleAfter(ASKED));
  }

  private UpdateControl<JournalPartition> report(
      JournalPartition resource, JournalPartitionStatus status, KubernetesClient client) {
    new Events(client, clock)
        .changed(
            resource,
            PartitionReport.READY,
            Optional.ofNullable(resource.getStatus())
                .map(JournalPartitionStatus::conditions)
                .orElse(List.of()),
            status.conditions());
    UpdateControl<JournalPartition> control =
        status.equals(resource.getStatus())
            ? UpdateControl.noUpdate()
            : UpdateControl.patchStatus(fresh(resource, status));
    return control.rescheduleAfter(again(status));
  }

  private static Duration again(JournalPartitionStatus status) {
    boolean unwell =
        status.conditions().stream().anyMatch(c -> c.status() == ConditionStatus.FALSE);
    return unwell ? SOON : AGAIN;
  }

  /** Empty while a call to the gateways is in progress. */
  private Optional<JournalPartitionStatus> status(
      JournalPartition resource, Context<JournalPartition> context) {
    Optional<VecraftCluster> cluster =
        context
            .getSecondaryResource(VecraftCluster.class)
            .filter(c -> c.getMetadata().getDeletionTimestamp() == null);
    if (cluster.isEmpty()) {
      return Optional.of(
          PartitionReport.unreachable(
              resource,
              "VecraftCluster " + resource.getSpec().cluster() + " does not exist yet",
              clock));
    }
    return answers
        .of(
            cluster.get().getMetadata().getUid(),
            () -> partitions(context.getClient(), cluster.get()))
        .map(answer ->
            switch (answer) {
              case RecentAnswers.Told(var partitions) ->
                  PartitionReport.of(
                      resource,
                      cluster.get().getSpec().journal(),
                      partitions,
                      place(resource, partitions, context.getClient(), cluster.get()),
                      clock);
              case RecentAnswers.Failed(var why) ->
                  PartitionReport.unreachable(resource, why, clock);
            });
  }

  private static JsonNode partitions(KubernetesClient client, VecraftCluster cluster)
      throws GatewayException {
    return gateway(client, cluster).partitions();
  }

  private static Gateway gateway(KubernetesClient client, VecraftCluster cluster)
      throws GatewayException {
    String name = cluster.getMetadata().getName();
    return Gateways.of(
            client, cluster, "kubernetes/" + cluster.getMetadata().getNamespace() + "/" + name)
        .orElseThrow(() -> new GatewayException("VecraftCluster " + name + " has no gateways yet"));
  }

  /** Sends a changed placement to the gateways; returns why that failed. */
  private static Optional<String> place(
      JournalPartition resource,
      JsonNode partitions,
      KubernetesClient client,
      VecraftCluster cluster) {
    Placement wanted = Placement.of(resource, cluster.getSpec().journal());
    Optional<Placement> recorded = PartitionReport.recorded(resource, partitions);
    if (recorded.isEmpty() || recorded.get().equals(wanted) || cluster.getSpec().paused()) {
      return Optional.empty();
    }
    try {
      gateway(client, cluster)
          .place(resource.getSpec().partition(), wanted.pool(), wanted.replicas());
      return Optional.empty();
    } catch (GatewayException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Only the part of the resource that the operator owns: its status. */
  private static JournalPartition fresh(JournalPartition resource, JournalPartitionStatus status) {
    var fresh = new JournalPartition();
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    fresh.setStatus(status);
    return fresh;
  }
}
