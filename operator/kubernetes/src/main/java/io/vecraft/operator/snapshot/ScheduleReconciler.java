package io.vecraft.operator.snapshot;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.DeletionPolicy;
import io.vecraft.crd.snapshot.ScheduleStatus;
import io.vecraft.crd.snapshot.SnapshotSpec;
import io.vecraft.crd.snapshot.SnapshotStatus;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.crd.snapshot.VecraftSnapshotSchedule;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.snapshot.SchedulePlan.Run;
import io.vecraft.operator.snapshot.SchedulePlan.State;
import io.vecraft.operator.status.Conditions;
import io.vecraft.operator.status.Events;
import io.vecraft.operator.status.Shutdown;
import java.net.HttpURLConnection;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a {@link VecraftSnapshot} for each run of a schedule, and deletes those that are too many
 * ({@link SchedulePlan}). The name of a snapshot contains the time of its run, so that no run
 * creates two. Snapshots outlive their schedule.
 */
public final class ScheduleReconciler implements Reconciler<VecraftSnapshotSchedule> {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduleReconciler.class);
  static final String READY = "Ready";
  static final String LATE = "Late";
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMddHHmm");

  private final Clock clock;
  private final Shutdown shutdown;
  private final ScheduleMetrics metrics;

  public ScheduleReconciler(Clock clock, Shutdown shutdown, ScheduleMetrics metrics) {
    this.clock = clock;
    this.shutdown = shutdown;
    this.metrics = metrics;
  }

  @Override
  public List<EventSource<?, VecraftSnapshotSchedule>> prepareEventSources(
      EventSourceContext<VecraftSnapshotSchedule> context) {
    return List.of(
        new InformerEventSource<>(
            InformerEventSourceConfiguration.from(
                    VecraftSnapshot.class, VecraftSnapshotSchedule.class)
                .withSecondaryToPrimaryMapper(ScheduleReconciler::scheduleOf)
                .build(),
            context));
  }

  private static Set<ResourceID> scheduleOf(VecraftSnapshot snapshot) {
    return Optional.ofNullable(snapshot.getMetadata().getLabels())
        .map(labels -> labels.get(Labels.SCHEDULE))
        .map(schedule -> Set.of(new ResourceID(schedule, snapshot.getMetadata().getNamespace())))
        .orElse(Set.of());
  }

  @Override
  public UpdateControl<VecraftSnapshotSchedule> reconcile(
      VecraftSnapshotSchedule resource, Context<VecraftSnapshotSchedule> context) {
    // Not earlier: an operator that waits for the lease has not started its caches.
    metrics.readFrom(context.getPrimaryCache()::list);
    var events = new Events(context.getClient(), clock);
    Optional<ScheduleStatus> before = Optional.ofNullable(resource.getStatus());
    List<ConditionState> conditionsBefore =
        before.map(ScheduleStatus::conditions).orElse(List.of());
    var conditions =
        new Conditions(conditionsBefore, resource.getMetadata().getGeneration(), clock);
    Optional<String> last = before.flatMap(ScheduleStatus::lastRun);
    Optional<Instant> next = Optional.empty();
    try {
      CronTimes times = CronTimes.of(resource.getSpec().schedule(), resource.getSpec().zone());
      SchedulePlan plan = plan(resource, times, last.map(Instant::parse), context);
      if (shutdown.hasBegun()) {
        return UpdateControl.noUpdate();
      }
      plan.due().ifPresent(run -> begin(resource, run, context, events));
      plan.tooMany().forEach(name -> delete(resource, name, context));
      last = plan.due().map(Instant::toString).or(() -> before.flatMap(ScheduleStatus::lastRun));
      next = plan.next();
      report(conditions, resource.getSpec().suspend(), plan, failure(context));
    } catch (IllegalArgumentException e) {
      conditions.add(READY, false, "Refused", String.valueOf(e.getMessage()));
    }
    var status =
        new ScheduleStatus(
            resource.getMetadata().getGeneration(),
            conditions.judged(),
            last.orElse(null),
            next.map(Instant::toString).orElse(null));
    events.changed(resource, READY, conditionsBefore, status.conditions());
    events.changed(resource, LATE, conditionsBefore, status.conditions());
    UpdateControl<VecraftSnapshotSchedule> control =
        status.equals(resource.getStatus())
            ? UpdateControl.noUpdate()
            : UpdateControl.patchStatus(fresh(resource, status));
    next.map(time -> Duration.between(clock.instant(), time))
        .filter(Duration::isPositive)
        .ifPresent(control::rescheduleAfter);
    return control;
  }

  /** Why the last attempt to create the snapshot of the newest run has failed. */
  private static Optional<String> failure(Context<VecraftSnapshotSchedule> context) {
    return context
        .getSecondaryResourcesAsStream(VecraftSnapshot.class)
        .max(Comparator.comparing(ScheduleReconciler::time))
        .filter(snapshot -> state(snapshot) == State.PENDING)
        .flatMap(snapshot ->
            Optional.ofNullable(snapshot.getStatus())
                .flatMap((SnapshotStatus status) -> status.condition(SnapshotReport.READY))
                .map(ready ->
                    "VecraftSnapshot %s is not ready: %s"
                        .formatted(snapshot.getMetadata().getName(), ready.message())));
  }

  private static void report(
      Conditions conditions, boolean suspended, SchedulePlan plan, Optional<String> failure) {
    conditions.add(
        READY,
        true,
        suspended ? "Suspended" : "Scheduled",
        suspended ? "no run begins while suspend is true" : "runs begin when they are due");
    if (plan.missing().isEmpty() && failure.isPresent()) {
      conditions.add(LATE, false, "Retrying", failure.get());
      return;
    }
    conditions.add(
        LATE,
        plan.missing().isPresent(),
        plan.missing().isPresent() ? "SnapshotMissing" : "OnTime",
        plan.missing()
            .map(run ->
                "the run of %s has no snapshot; kubectl get vecraftsnapshots shows why"
                    .formatted(run))
            .orElse("every run has its snapshot"));
  }

  private SchedulePlan plan(
      VecraftSnapshotSchedule resource,
      CronTimes times,
      Optional<Instant> last,
      Context<VecraftSnapshotSchedule> context) {
    List<Run> runs =
        context
            .getSecondaryResourcesAsStream(VecraftSnapshot.class)
            .filter(snapshot -> snapshot.getMetadata().getDeletionTimestamp() == null)
            .map(ScheduleReconciler::run)
            .toList();
    return SchedulePlan.of(
        resource.getSpec(),
        times,
        Instant.parse(resource.getMetadata().getCreationTimestamp()),
        last,
        runs,
        clock.instant());
  }

  private static Run run(VecraftSnapshot snapshot) {
    String name = snapshot.getMetadata().getName();
    return new Run(name, time(snapshot), state(snapshot));
  }

  /** The time of its run, which is the end of its name. */
  private static Instant time(VecraftSnapshot snapshot) {
    String name = snapshot.getMetadata().getName();
    try {
      return LocalDateTime.parse(name.substring(name.lastIndexOf('-') + 1), TIME)
          .toInstant(ZoneOffset.UTC);
    } catch (DateTimeParseException e) {
      return Instant.parse(snapshot.getMetadata().getCreationTimestamp());
    }
  }

  private static State state(VecraftSnapshot snapshot) {
    Optional<ConditionState> ready =
        Optional.ofNullable(snapshot.getStatus())
            .flatMap((SnapshotStatus status) -> status.condition(SnapshotReport.READY));
    if (ready.filter(c -> c.holds() && !c.reason().equals(SnapshotReport.EXPIRED)).isPresent()) {
      return State.READY;
    }
    if (ready.filter(c -> c.reason().equals(SnapshotReport.NOT_RESTORABLE)).isPresent()) {
      return State.NOT_RESTORABLE;
    }
    boolean isGone =
        ready
            .map(ConditionState::reason)
            .filter(Set.of(SnapshotReport.EXPIRED, SnapshotReport.MISSING)::contains)
            .isPresent();
    // One that exists stays, even if its cluster does not respond now.
    boolean exists = snapshot.getStatus() != null && snapshot.getStatus().hlc() != null;
    return isGone ? State.GONE : exists ? State.READY : State.PENDING;
  }

  private static void begin(
      VecraftSnapshotSchedule resource,
      Instant run,
      Context<VecraftSnapshotSchedule> context,
      Events events) {
    String schedule = resource.getMetadata().getName();
    var snapshot = new VecraftSnapshot();
    snapshot
        .getMetadata()
        .setName(schedule + "-" + TIME.format(LocalDateTime.ofInstant(run, ZoneOffset.UTC)));
    snapshot.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    snapshot
        .getMetadata()
        .setLabels(Map.of(Labels.SCHEDULE, schedule, Labels.MANAGED_BY, Labels.OPERATOR));
    snapshot.setSpec(
        new SnapshotSpec(
            resource.getSpec().cluster(),
            null,
            resource.getSpec().keepFor(),
            DeletionPolicy.DELETE));
    try {
      context.getClient().resource(snapshot).create();
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
        throw e;
      }
      LOG.debug("an earlier pass has created the snapshot of {}", run);
      return;
    }
    events.done(
        resource,
        "SnapshotCreated",
        "Run",
        "VecraftSnapshot " + snapshot.getMetadata().getName() + " is created");
  }

  private static void delete(
      VecraftSnapshotSchedule resource, String name, Context<VecraftSnapshotSchedule> context) {
    context
        .getClient()
        .resources(VecraftSnapshot.class)
        .inNamespace(resource.getMetadata().getNamespace())
        .withName(name)
        .delete();
    LOG.info("schedule {} deletes snapshot {}", resource.getMetadata().getName(), name);
  }

  /** Only the part of the resource that the operator owns: its status. */
  private static VecraftSnapshotSchedule fresh(
      VecraftSnapshotSchedule resource, ScheduleStatus status) {
    var fresh = new VecraftSnapshotSchedule();
    fresh.getMetadata().setName(resource.getMetadata().getName());
    fresh.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    fresh.setStatus(status);
    return fresh;
  }
}
