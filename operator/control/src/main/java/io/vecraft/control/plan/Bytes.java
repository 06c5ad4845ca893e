package io.vecraft.control.plan;

/** Memory and disk: what a replica takes, or what a node has for its replicas. */
public record Bytes(long memory, long disk) {
  /** The size of a replica, or the capacity of a node, that has not been reported. */
  public static final Bytes UNKNOWN = new Bytes(0, 0);

  Bytes plus(Bytes other) {
    return new Bytes(memory + other.memory, disk + other.disk);
  }

  Bytes dividedBy(int parts) {
    return new Bytes(memory / parts, disk / parts);
  }

  Bytes max(Bytes other) {
    return new Bytes(Math.max(memory, other.memory), Math.max(disk, other.disk));
  }

  /** The larger of both shares of a capacity; 1 is all of it. */
  double shareOf(Bytes capacity) {
    return Math.max(
        (double) memory / Math.max(1, capacity.memory), (double) disk / Math.max(1, capacity.disk));
  }
}
