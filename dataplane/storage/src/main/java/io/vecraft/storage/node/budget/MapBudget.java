package io.vecraft.storage.node.budget;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps the opening of stored shards from using up the memory maps of the process, which would end
 * it, and again at every start. Thread-safe.
 */
public final class MapBudget {
  /** The rest is for threads, libraries and what grows later. */
  private static final int PERCENT = 95;

  /** Smaller files are read, not mapped. */
  private static final long MAPPED_BYTES_MIN = 1 << 20;

  private final Supplier<List<ResourceUse>> resources;

  // Guarded by this.
  private List<ResourceUse> figures = List.of();
  private long taken;

  public MapBudget(Supplier<List<ResourceUse>> resources) {
    this.resources = resources;
  }

  /** Takes what a checkpoint needs; returns the reason if it does not fit. */
  public synchronized Optional<String> take(Manifest manifest) {
    List<ResourceUse> now = resources.get();
    if (now != figures) {
      figures = now;
      taken = 0;
    }
    Optional<ResourceUse> maps =
        now.stream().filter(use -> use.resource() == Resource.MEMORY_MAPS).findFirst();
    if (maps.isEmpty()) {
      return Optional.empty();
    }
    long needed =
        manifest.contents().all().stream()
            .mapToLong(StoredFile::length)
            .filter(length -> length >= MAPPED_BYTES_MIN)
            .count();
    long used = maps.get().used() + taken;
    long limit = maps.get().capacity() * PERCENT / 100;
    if (used + needed > limit) {
      return Optional.of(
          "the process has %d memory maps, the shard needs %d, and %d of the %d that vm.max_map_count"
                  .formatted(used, needed, limit, maps.get().capacity())
              + " allows are available to shards; raise vm.max_map_count and start again");
    }
    taken += needed;
    return Optional.empty();
  }
}
