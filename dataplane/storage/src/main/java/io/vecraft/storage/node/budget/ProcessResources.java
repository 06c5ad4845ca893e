package io.vecraft.storage.node.budget;

import io.vecraft.index.memory.OffHeap;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What this process uses of memory, heap, memory maps and its disk. Figures are read again when
 * they are older than a quarter of a second, and when the indexes have taken half of the memory
 * that was left. What the system does not report is left out. Thread-safe.
 */
public final class ProcessResources implements Supplier<List<ResourceUse>> {
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Near the limit, the figures are still not read for every record. */
  private static final long FRESH_BYTES_MIN = 4 << 20;

  /** Reading them takes longer the more there are. */
  private static final int PAUSE_FACTOR = 50;

  /** Above it nothing new is placed here; the rest is for what existing shards still map. */
  private static final int MAPS_PERCENT = 80;

  /** Part of all memory that is kept free at most for a heap that has not grown yet. */
  private static final int HEAP_SHARE = 4;

  /** Of a disk, a twentieth stays free for writes that are accepted before gateways hear of it. */
  private static final int DISK_RESERVE_SHARE = 20;

  private static final long DISK_RESERVE_MAX = 1L << 30;

  private final Path root;
  private final int memoryPercent;
  private final Optional<Disk> data;
  private final MemoryFigures memory;

  /**
   * The disk of a directory.
   *
   * @param reserve whether a part of it stays free; not needed beside a journal, which has its own
   */
  public record Disk(Path directory, boolean reserve) {}

  // Guarded by this.
  private List<ResourceUse> last = List.of();
  private long lastNanos;
  private long pauseNanos;
  private long outdatedAtBytes;

  /**
   * @param memoryPercent part of the memory and of the heap beyond which the node takes no more
   */
  public ProcessResources(int memoryPercent) {
    this(Path.of("/"), memoryPercent, Optional.empty());
  }

  /**
   * @param memoryPercent part of the memory and of the heap beyond which the node takes no more
   * @param data is reported as well
   */
  public ProcessResources(int memoryPercent, Disk data) {
    this(Path.of("/"), memoryPercent, Optional.of(data));
  }

  ProcessResources(Path root, int memoryPercent, Optional<Disk> data) {
    this.root = root;
    this.memoryPercent = memoryPercent;
    this.data = data;
    this.memory = new MemoryFigures(root);
  }

  @Override
  public synchronized List<ResourceUse> get() {
    long now = System.nanoTime();
    long taken = OffHeap.takenBytes();
    if (last.isEmpty() || now - lastNanos > pauseNanos || taken > outdatedAtBytes) {
      last = read();
      outdatedAtBytes = taken + Math.max(FRESH_BYTES_MIN, memoryLeft(last) / 2);
      lastNanos = System.nanoTime();
      pauseNanos = Math.max(FRESH_NANOS, PAUSE_FACTOR * (lastNanos - now));
    }
    return last;
  }

  private static long memoryLeft(List<ResourceUse> uses) {
    return uses.stream()
        .filter(use -> use.resource() == Resource.MEMORY)
        .mapToLong(use -> use.limit() - use.used())
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private List<ResourceUse> read() {
    List<ResourceUse> uses = new ArrayList<>();
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    memory.tightest().ifPresent(figures -> uses.add(memoryUse(figures, heap)));
    if (heap.getMax() > 0) {
      uses.add(use(Resource.HEAP, afterCollection(), heap.getMax(), memoryPercent));
    }
    Optional<Long> mapsMax = MemoryFigures.number(root.resolve("proc/sys/vm/max_map_count"));
    OptionalLong maps = lineCount(root.resolve("proc/self/maps"));
    if (mapsMax.isPresent() && maps.isPresent()) {
      uses.add(use(Resource.MEMORY_MAPS, maps.getAsLong(), mapsMax.get(), MAPS_PERCENT));
    }
    data.flatMap(ProcessResources::disk).ifPresent(uses::add);
    return List.copyOf(uses);
  }

  private ResourceUse memoryUse(MemoryFigures.Figures figures, MemoryUsage heap) {
    long capacity = figures.capacity();
    // The heap may grow without asking: what it may still take is not free.
    long promised = Math.clamp(heap.getMax() - heap.getCommitted(), 0, capacity / HEAP_SHARE);
    long used = Math.min(capacity, figures.used() + promised);
    long own = memory.ofProcess().map(all -> all - heap.getCommitted()).orElse(used);
    return new ResourceUse(
        Resource.MEMORY, used, limit(capacity, memoryPercent), capacity, Math.clamp(own, 0, used));
  }

  /** Blocks that only root may fill count as neither used nor free, as for df. */
  private static Optional<ResourceUse> disk(Disk data) {
    try {
      FileStore disk = Files.getFileStore(data.directory());
      long used = disk.getTotalSpace() - disk.getUnallocatedSpace();
      long capacity = used + disk.getUsableSpace();
      long reserve = data.reserve() ? Math.min(capacity / DISK_RESERVE_SHARE, DISK_RESERVE_MAX) : 0;
      return Optional.of(new ResourceUse(Resource.DISK, used, capacity - reserve, capacity));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static ResourceUse use(Resource resource, long used, long capacity, int percent) {
    return new ResourceUse(resource, used, limit(capacity, percent), capacity);
  }

  private static long limit(long capacity, int percent) {
    return capacity / 100 * percent;
  }

  private static long afterCollection() {
    long used = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage usage = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      used += usage == null ? 0 : usage.getUsed();
    }
    return used;
  }

  private static OptionalLong lineCount(Path file) {
    if (!Files.isReadable(file)) {
      return OptionalLong.empty();
    }
    long lines = 0;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] buffer = new byte[64 << 10];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        for (int i = 0; i < read; i++) {
          lines += buffer[i] == '\n' ? 1 : 0;
        }
      }
      return OptionalLong.of(lines);
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }
}
