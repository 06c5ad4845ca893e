package io.vecraft.operator.ops;

import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Histogram;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Metrics of the reconcilers. Safe for concurrent use. */
public final class ReconcileMetrics implements Metrics {
  /** Every call within a pass has a timeout of seconds. */
  private static final Duration PASS_MAX = Duration.ofMinutes(10);

  private final Map<Thread, Long> runningSince = new ConcurrentHashMap<>();
  private final Histogram seconds;
  private final Counter failures;

  /** Metrics in a registry. */
  public ReconcileMetrics(CollectorRegistry registry) {
    seconds =
        Histogram.build(
                "vecraft_operator_reconcile_seconds", "Duration of reconcile passes, by controller")
            .labelNames("controller")
            .buckets(.01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30)
            .register(registry);
    failures =
        Counter.build(
                "vecraft_operator_reconcile_failures_total",
                "Failed reconcile passes that are retried, by controller")
            .labelNames("controller")
            .register(registry);
  }

  @Override
  public <T> T timeControllerExecution(ControllerExecution<T> execution) throws Exception {
    String controller = execution.controllerName();
    runningSince.put(Thread.currentThread(), System.nanoTime());
    try (Histogram.Timer unused = seconds.labels(controller).startTimer()) {
      return execution.execute();
    } catch (Exception e) {
      failures.labels(controller).inc();
      throw e;
    } finally {
      runningSince.remove(Thread.currentThread());
    }
  }

  /** Whether a pass has hung. Its resource would never get another. */
  public boolean isStuck() {
    return runningSince.values().stream()
        .anyMatch(since -> System.nanoTime() - since > PASS_MAX.toNanos());
  }
}
