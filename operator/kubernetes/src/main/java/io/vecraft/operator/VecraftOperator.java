package io.vecraft.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.prometheus.client.CollectorRegistry;
import io.vecraft.operator.access.AccessPolicyReconciler;
import io.vecraft.operator.access.ApiKeyReconciler;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.ClusterReconciler;
import io.vecraft.operator.collection.CollectionReconciler;
import io.vecraft.operator.control.ControllerMetrics;
import io.vecraft.operator.control.ControllerSupervisors;
import io.vecraft.operator.etcd.EtcdClient;
import io.vecraft.operator.ops.OperatorOpsServer;
import io.vecraft.operator.ops.ReconcileMetrics;
import io.vecraft.operator.partition.PartitionReconciler;
import io.vecraft.operator.snapshot.ScheduleMetrics;
import io.vecraft.operator.snapshot.ScheduleReconciler;
import io.vecraft.operator.snapshot.SnapshotReconciler;
import io.vecraft.operator.status.Shutdown;
import java.time.Clock;
import java.time.Duration;

/**
 * The controllers of all resources. Failed passes are retried without a limit, at most a minute
 * apart, and every resource is checked every two minutes even without a change.
 */
public final class VecraftOperator implements AutoCloseable {
  private static final Duration ANYWAY = Duration.ofMinutes(2);
  private static final long RETRY_FIRST_MS = 1_000;
  private static final long RETRY_MAX_MS = 60_000;
  private static final double RETRY_FACTOR = 1.5;
  private static final Duration STOP = Duration.ofSeconds(10);
  private static final int THREADS = 8;

  private final Operator operator;
  private final ControllerSupervisors controls;
  private final OperatorOpsServer ops;
  private final Shutdown shutdown;

  private VecraftOperator(
      Operator operator, ControllerSupervisors controls, OperatorOpsServer ops, Shutdown shutdown) {
    this.operator = operator;
    this.controls = controls;
    this.ops = ops;
    this.shutdown = shutdown;
  }

  /** Starts the operator; with a lease, it reconciles while it holds the lease. */
  public static VecraftOperator start(KubernetesClient client, OperatorSettings settings) {
    var metrics = new CollectorRegistry(true);
    var reconciles = new ReconcileMetrics(metrics);
    var operator =
        new Operator(
            configuration -> configure(configuration.withMetrics(reconciles), client, settings));
    Clock clock = Clock.systemUTC();
    var shutdown = new Shutdown();
    var controls = ControllerSupervisors.in(settings.name());
    new ControllerMetrics(controls).register(metrics);
    operator.register(
        new ClusterReconciler(
            settings.domain(), clock, shutdown, controls, settings.pods(), EtcdClient::connect),
        c -> configure(c, "vecraftcluster", settings));
    operator.register(
        new CollectionReconciler(clock, shutdown),
        c -> configure(c, "vecraft-collection", settings));
    operator.register(
        new PartitionReconciler(clock, shutdown),
        c -> configure(c, "vecraft-journal-partition", settings));
    operator.register(
        new SnapshotReconciler(clock, shutdown), c -> configure(c, "vecraft-snapshot", settings));
    ScheduleMetrics schedules = new ScheduleMetrics().register(metrics);
    operator.register(
        new ScheduleReconciler(clock, shutdown, schedules),
        c -> configure(c, "vecraft-snapshot-schedule", settings));
    operator.register(
        new ApiKeyReconciler(clock, shutdown), c -> configure(c, "vecraft-api-key", settings));
    operator.register(
        new AccessPolicyReconciler(clock, shutdown),
        c -> configure(c, "vecraft-access-policy", settings));
    OperatorOpsServer ops = OperatorOpsServer.start(settings.healthPort(), metrics);
    operator.start();
    ops.ready(true);
    return new VecraftOperator(operator, controls, ops, shutdown);
  }

  private static void configure(
      ConfigurationServiceOverrider configuration,
      KubernetesClient client,
      OperatorSettings settings) {
    configuration
        .withKubernetesClient(client)
        .withCloseClientOnStop(false)
        .withConcurrentReconciliationThreads(THREADS)
        .withReconciliationTerminationTimeout(STOP);
    settings
        .leaderNamespace()
        .ifPresent(namespace ->
            configuration.withLeaderElectionConfiguration(
                new LeaderElectionConfiguration(Labels.OPERATOR, namespace)));
  }

  private static <R extends HasMetadata> void configure(
      ControllerConfigurationOverrider<R> controller, String name, OperatorSettings settings) {
    controller
        .withName(name)
        .withFieldManager(Labels.OPERATOR)
        .withReconciliationMaxInterval(ANYWAY)
        .withRetry(
            new GenericRetry()
                .setInitialInterval(RETRY_FIRST_MS)
                .setIntervalMultiplier(RETRY_FACTOR)
                .setMaxInterval(RETRY_MAX_MS)
                .withoutMaxAttempts());
    if (settings.namespaces().isEmpty()) {
      controller.watchingAllNamespaces();
    } else {
      controller.settingNamespaces(settings.namespaces());
    }
  }

  /** The port of health. */
  public int healthPort() {
    return ops.port();
  }

  @Override
  public void close() {
    ops.ready(false);
    shutdown.begin();
    operator.stop();
    // After the last pass, which could have started a controller.
    controls.close();
    ops.close();
  }
}
