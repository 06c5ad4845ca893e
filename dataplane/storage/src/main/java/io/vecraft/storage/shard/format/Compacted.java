package io.vecraft.storage.shard.format;

/**
 * What compactions have removed from a shard.
 *
 * @param stamp versions that ended at or below it are gone; 0 when nothing has been removed
 * @param operations operations up to the stamp, the removed ones too
 * @param rows how many of them are left: the versions that are visible at the stamp, and outcomes;
 *     both numbers may be without operations that are left
 * @param outcomes outcomes of the operations at or below it are gone; at most {@code stamp}
 */
public record Compacted(long stamp, long operations, int rows, long outcomes) {
  /** Nothing has been removed. */
  public static final Compacted NOTHING = new Compacted(0, 0, 0, 0);

  /**
   * What is missing in a shard whose log leaves operations out.
   *
   * @param stamp all of them lie below it
   * @param operations how many they are
   */
  public static Compacted leftOut(long stamp, long operations) {
    return new Compacted(stamp, operations, 0, stamp);
  }
}
