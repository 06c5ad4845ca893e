package io.vecraft.program.assembly;

import io.vecraft.edge.metrics.Metrics;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** What a process with storage nodes uses of what it may have, as metrics. */
final class ResourceMetrics {
  private ResourceMetrics() {}

  /**
   * Registers a gauge for each resource; its label is {@code used}, {@code limit} or {@code
   * capacity}.
   */
  static void register(Metrics metrics, Supplier<List<ResourceUse>> uses) {
    gauge(metrics, uses, Resource.MEMORY, "memory_bytes", "Memory without pages of files");
    gauge(metrics, uses, Resource.HEAP, "heap_bytes", "Java heap after the last collection");
    gauge(metrics, uses, Resource.MEMORY_MAPS, "memory_maps", "Memory maps of the process");
    gauge(metrics, uses, Resource.DISK, "disk_bytes", "Disk with the data of the storage node");
  }

  private static void gauge(
      Metrics metrics,
      Supplier<List<ResourceUse>> uses,
      Resource resource,
      String name,
      String help) {
    metrics.gauge(
        "vecraft_storage_" + name,
        help + ": used, limit from which on new data or shards are refused, capacity",
        "figure",
        () -> figures(uses.get(), resource));
  }

  private static Map<String, Double> figures(List<ResourceUse> uses, Resource resource) {
    Map<String, Double> figures = new HashMap<>();
    uses.stream()
        .filter(use -> use.resource() == resource)
        .forEach(use -> {
          figures.put("used", (double) use.used());
          figures.put("limit", (double) use.limit());
          figures.put("capacity", (double) use.capacity());
        });
    return figures;
  }
}
