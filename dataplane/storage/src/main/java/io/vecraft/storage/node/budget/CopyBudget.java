package io.vecraft.storage.node.budget;

import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a compaction or a split, which hold a shard twice for a while, from using up the memory of
 * the process. Thread-safe.
 */
public final class CopyBudget {
  private static final Logger LOG = LoggerFactory.getLogger(CopyBudget.class);

  /** Above the limit of writes: what compactions free must not wait for room that they make. */
  private static final int PERCENT = 95;

  private static final int MIB_BITS = 20;

  private final Supplier<List<ResourceUse>> resources;
  private final Set<ShardId> postponed = ConcurrentHashMap.newKeySet();

  public CopyBudget(Supplier<List<ResourceUse>> resources) {
    this.resources = resources;
  }

  /** Whether a copy of that many bytes fits; the first time that it does not is logged. */
  public boolean fits(ShardId shard, long bytes) {
    return fits(shard, bytes, "compaction");
  }

  /** The same for the named work. */
  public boolean fits(ShardId shard, long bytes, String work) {
    Optional<ResourceUse> memory =
        resources.get().stream().filter(use -> use.resource() == Resource.MEMORY).findFirst();
    if (memory.isEmpty() || memory.get().used() + bytes <= limit(memory.get())) {
      postponed.remove(shard);
      return true;
    }
    if (postponed.add(shard)) {
      LOG.warn(
          "the {} of shard {} of collection {} is postponed: its copy needs about {} MiB,"
              + " and {} of {} MiB of memory are in use; the layout auto tries to make room,"
              + " and if the work still does not begin, restart the process, which then maps the"
              + " shard from its files, or give it more memory",
          work,
          shard.shard(),
          shard.collectionId(),
          bytes >> MIB_BITS,
          memory.get().used() >> MIB_BITS,
          memory.get().capacity() >> MIB_BITS);
    }
    return false;
  }

  /** Whether the last copy that was asked for did not fit. */
  public boolean isPostponed(ShardId shard) {
    return postponed.contains(shard);
  }

  /** The shard needs no copy any longer. */
  public void forget(ShardId shard) {
    postponed.remove(shard);
  }

  private static long limit(ResourceUse memory) {
    return memory.capacity() / 100 * PERCENT;
  }
}
