package io.vecraft.storage.node.budget;

import com.sun.management.OperatingSystemMXBean;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;

/**
 * The memory of a storage node's replicas, in bytes.
 *
 * @param needed by formula, in their present layouts. Measurements would not do: after a restart
 *     everything is mapped from files, which count as free.
 * @param available to them before writes are refused
 */
public record MemoryBudget(long needed, long available) {
  /** What a process takes besides its heap and its replicas: code, threads, buffers. */
  private static final long PROCESS_BYTES = 512L << 20;

  /**
   * What is left of the limit for writes. The heap and the process are set aside, or more if more
   * than that is in use by something else than the replicas.
   *
   * @param releasable bytes that replicas hold beyond the formula, until their next checkpoints
   */
  public static MemoryBudget of(
      List<ResourceUse> uses, long needed, long releasable, Sharers sharers) {
    ResourceUse memory = memory(uses);
    // Mapped files and codes that are still to be written are needed, but are no part of the use.
    long held = Math.min(needed + releasable, memory.own());
    long measured = memory.limit() - (memory.used() - held);
    return new MemoryBudget(needed, Math.clamp(measured, 0, share(uses, sharers)));
  }

  /** The limit without the heap and the process, whatever is in use now. */
  public static long byFormula(List<ResourceUse> uses) {
    return share(uses, Sharers.ALONE);
  }

  /** The same for one of several nodes. */
  public static long share(List<ResourceUse> uses, Sharers sharers) {
    long limit = memory(uses).limit();
    long process =
        find(uses, Resource.HEAP).map(heap -> heap.capacity() + PROCESS_BYTES).orElse(0L);
    // A heap that is large for its machine seldom fills; if it does, that is measured.
    return (limit - Math.min(process * sharers.processes(), limit / 2)) / sharers.nodes();
  }

  /** The memory in which mapped files can stay now. */
  public static long forFiles(List<ResourceUse> uses) {
    ResourceUse memory = memory(uses);
    return Math.min(byFormula(uses), memory.limit() - memory.used());
  }

  /** Whether writes would still be taken with so many more bytes outside the heap. */
  public static boolean hasRoom(List<ResourceUse> uses, long bytes) {
    return find(uses, Resource.MEMORY).filter(use -> use.used() + bytes >= use.limit()).isEmpty()
        && find(uses, Resource.HEAP).filter(ResourceUse::exhausted).isEmpty();
  }

  private static ResourceUse memory(List<ResourceUse> uses) {
    return find(uses, Resource.MEMORY).orElseGet(MemoryBudget::halfOfTheMachine);
  }

  private static Optional<ResourceUse> find(List<ResourceUse> uses, Resource resource) {
    return uses.stream().filter(use -> use.resource() == resource).findFirst();
  }

  /** For systems that do not report what is in use. */
  private static ResourceUse halfOfTheMachine() {
    long total =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return new ResourceUse(Resource.MEMORY, 0, total / 2, total);
  }
}
