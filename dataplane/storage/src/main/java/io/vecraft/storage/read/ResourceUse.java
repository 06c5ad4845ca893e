package io.vecraft.storage.read;

/**
 * What the process of a storage node uses of something that ends a process when it is used up.
 *
 * @param used of it now
 * @param limit from here on the node takes nothing that needs more
 * @param capacity all there is
 * @param own the most of {@code used} that can belong to the replicas of this process
 */
public record ResourceUse(Resource resource, long used, long limit, long capacity, long own) {
  /** For a use of which it is not known how much belongs to others. */
  public ResourceUse(Resource resource, long used, long limit, long capacity) {
    this(resource, used, limit, capacity, used);
  }

  /** What a process can run out of. */
  public enum Resource {
    /** Bytes of memory that cannot be written back to a file. */
    MEMORY("memory"),
    /** Bytes of the Java heap that the last collection left in use. */
    HEAP("heap"),
    /** Mappings of memory; Linux allows a process {@code vm.max_map_count} of them. */
    MEMORY_MAPS("memory_maps"),
    /** Bytes of the file system with the node's data; a full one keeps it from new checkpoints. */
    DISK("disk");

    private final String label;

    Resource(String label) {
      this.label = label;
    }

    /** The name in messages between processes and in metrics. */
    public String label() {
      return label;
    }
  }

  /** Of a disk with a reserve, the limit is lower by the bytes that are yet to be written. */
  public ResourceUse withDiskPromised(long bytes) {
    return resource == Resource.DISK && limit < capacity
        ? new ResourceUse(resource, used, Math.clamp(limit - bytes, 0, limit), capacity, own)
        : this;
  }

  /** Whether the node takes nothing that needs more of it; never for a disk without a reserve. */
  public boolean exhausted() {
    return used >= limit && (resource != Resource.DISK || limit < capacity);
  }
}
