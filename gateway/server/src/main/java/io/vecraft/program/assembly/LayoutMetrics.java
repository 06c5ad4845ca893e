package io.vecraft.program.assembly;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.node.budget.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The layouts of the replicas in a process, and the budget that automatic ones follow. */
final class LayoutMetrics {
  private static final List<String> LAYOUTS =
      List.of("fast/lvq8", "fast/none", "compact/lvq8", "compact/none", "compact/rq4");

  private LayoutMetrics() {}

  static void register(Metrics metrics, List<StorageNode> nodes) {
    metrics.gauge(
        "vecraft_storage_layout_replicas",
        "Replicas by their present layout and quantization",
        "layout",
        () -> replicas(nodes));
    metrics.gauge(
        "vecraft_storage_layout_bytes",
        "Memory that the replicas need by formula, and the budget that automatic layouts follow",
        "figure",
        () -> bytes(nodes.stream().map(StorageNode::memoryBudget).toList()));
  }

  private static Map<String, Double> replicas(List<StorageNode> nodes) {
    Map<String, Double> counts = new TreeMap<>();
    LAYOUTS.forEach(layout -> counts.put(layout, 0.0));
    nodes.stream()
        .flatMap(node -> node.stats().stream())
        .forEach(
            stats -> counts.merge(stats.layout() + "/" + stats.quantization(), 1.0, Double::sum));
    return counts;
  }

  private static Map<String, Double> bytes(List<MemoryBudget> budgets) {
    return Map.of(
        "needed", budgets.stream().mapToDouble(MemoryBudget::needed).sum(),
        "budget", budgets.stream().mapToDouble(MemoryBudget::available).sum());
  }
}
