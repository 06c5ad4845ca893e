package io.vecraft.operator.control;

import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import io.vecraft.control.ControlFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Metrics of hosted controllers: the same as those of controllers in Pods, with the labels that
 * Prometheus adds to those.
 */
public final class ControllerMetrics extends Collector {
  private static final List<String> CLUSTER = List.of("namespace", "app_kubernetes_io_instance");

  private final ControllerSupervisors controls;

  /** Metrics whose values are read at collection time. */
  public ControllerMetrics(ControllerSupervisors controls) {
    this.controls = controls;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    Map<ControlledCluster, ControlFigures> all = controls.figures();
    return List.of(
        gauge(
            all, "leads", "Whether this process is the elected controller", f -> f.leads() ? 1 : 0),
        counter(all, "changes", "Changes of the map of replicas", ControlFigures::changes),
        counter(
            all,
            "shards_moved",
            "Shards moved to another partition of the journal",
            ControlFigures::shardsMoved),
        counter(all, "failures", "Passes that failed", ControlFigures::failures),
        gauge(
            all,
            "diverged_shards",
            "Shards whose replicas had different checksums at their last comparison",
            ControlFigures::divergedShards),
        gauges(all, "replicas", "Replicas in the map, by stage", "stage", ControlFigures::replicas),
        gauges(
            all,
            "storage_nodes",
            "Storage nodes, by whether they are registered",
            "presence",
            ControlFigures::storageNodes),
        gauges(
            all,
            "clock_offset_seconds",
            "Difference of a process's machine clock to the local one, from its registration",
            "node",
            ControlFigures::clockOffsetsSeconds));
  }

  private static MetricFamilySamples gauge(
      Map<ControlledCluster, ControlFigures> all,
      String name,
      String help,
      ToDoubleFunction<ControlFigures> value) {
    var family = new GaugeMetricFamily("vecraft_control_" + name, help, CLUSTER);
    all.forEach((cluster, f) -> family.addMetric(labels(cluster), value.applyAsDouble(f)));
    return family;
  }

  private static MetricFamilySamples counter(
      Map<ControlledCluster, ControlFigures> all,
      String name,
      String help,
      ToDoubleFunction<ControlFigures> value) {
    var family = new CounterMetricFamily("vecraft_control_" + name, help, CLUSTER);
    all.forEach((cluster, f) -> family.addMetric(labels(cluster), value.applyAsDouble(f)));
    return family;
  }

  private static MetricFamilySamples gauges(
      Map<ControlledCluster, ControlFigures> all,
      String name,
      String help,
      String label,
      Function<ControlFigures, Map<String, Double>> values) {
    var family = new GaugeMetricFamily("vecraft_control_" + name, help, with(CLUSTER, label));
    all.forEach((cluster, f) ->
        values.apply(f).forEach((of, value) -> family.addMetric(with(labels(cluster), of), value)));
    return family;
  }

  private static List<String> labels(ControlledCluster cluster) {
    return List.of(cluster.namespace(), cluster.name());
  }

  private static List<String> with(List<String> first, String last) {
    var all = new ArrayList<String>(first);
    all.add(last);
    return all;
  }
}
