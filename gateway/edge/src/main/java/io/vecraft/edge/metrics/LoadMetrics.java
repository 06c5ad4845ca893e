package io.vecraft.edge.metrics;

import io.vecraft.common.load.Admission;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The metrics of overload, which gateways, query processors and storage nodes share. */
public final class LoadMetrics {
  private LoadMetrics() {}

  public static void register(Metrics metrics, Admission admission) {
    metrics.gauge(
        "vecraft_process_request_memory_bytes",
        "Memory that requests, their intermediate results and their answers have reserved",
        admission.memory()::reserved);
    metrics.gauge(
        "vecraft_process_request_memory_limit_bytes",
        "Memory that all requests share",
        admission.memory()::limit);
    metrics.gauge(
        "vecraft_process_waiting_requests",
        "Requests that wait until they may compute",
        admission::waiting);
    metrics.counter(
        "vecraft_process_refused_requests_total",
        "Requests refused because of overload, by reason: memory, waiting",
        "reason",
        () ->
            Arrays.stream(Admission.Reason.values())
                .collect(
                    Collectors.toMap(
                        reason -> reason.name().toLowerCase(Locale.ROOT),
                        reason -> (double) admission.refusals(reason))));
  }
}
