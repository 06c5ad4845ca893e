package io.vecraft.operator.snapshot;

import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.snapshot.ScheduleStatus;
import io.vecraft.crd.snapshot.VecraftSnapshotSchedule;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Which schedules fail. Read from their status at collection time, so that a deleted schedule
 * leaves no series. Only the operator that reconciles reports any. Safe for concurrent use.
 */
public final class ScheduleMetrics extends Collector {
  private volatile Supplier<Stream<VecraftSnapshotSchedule>> schedules = Stream::empty;

  /** Sets what lists all schedules. */
  public void readFrom(Supplier<Stream<VecraftSnapshotSchedule>> all) {
    schedules = all;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var failing =
        new GaugeMetricFamily(
            "vecraft_operator_snapshot_schedule_failing",
            "Whether a run of a VecraftSnapshotSchedule has no snapshot, or the schedule is refused",
            List.of("namespace", "app_kubernetes_io_instance", "schedule"));
    schedules
        .get()
        .forEach(schedule ->
            failing.addMetric(
                List.of(
                    schedule.getMetadata().getNamespace(),
                    schedule.getSpec().cluster(),
                    schedule.getMetadata().getName()),
                fails(schedule) ? 1 : 0));
    return List.of(failing);
  }

  private static boolean fails(VecraftSnapshotSchedule schedule) {
    List<ConditionState> conditions =
        Optional.ofNullable(schedule.getStatus()).map(ScheduleStatus::conditions).orElse(List.of());
    return conditions.stream()
        .anyMatch(c ->
            (c.type().equals(ScheduleReconciler.LATE) && c.holds())
                || (c.type().equals(ScheduleReconciler.READY) && !c.holds()));
  }
}
