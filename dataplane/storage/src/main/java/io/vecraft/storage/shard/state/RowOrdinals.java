package io.vecraft.storage.shard.state;

/** Which vector of a {@link ShardVectors} each row has. */
interface RowOrdinals {
  /** {@link VersionTable#NONE} if the row has none. */
  int ordinal(int row);

  /** Writes the {@link #ordinal} of each of the first rows, in a loop whose reads overlap. */
  default void ordinals(int[] ofRows, int count, int[] into) {
    for (int i = 0; i < count; i++) {
      into[i] = ordinal(ofRows[i]);
    }
  }

  /** How many vectors a row has whose {@link #ordinal} is this one. */
  default int count(int first) {
    return 1;
  }

  /** The ordinal in the graph of one of these vectors. */
  default int vector(int first, int position) {
    return first;
  }

  /** Whether a row had a vector of the graph when there were so many rows. */
  default boolean has(int row, int vector, int rows) {
    return ordinal(row) == vector;
  }

  /** Whether a row was written without the vectors that it may share with the one before it. */
  default boolean waited(int row) {
    return false;
  }

  /** About how many vectors a record has now, if it has any. */
  default double perRecord() {
    return 1;
  }

  /** At most so many vectors belong to the records that exist after this row. */
  default int vectorsAtMost(int row) {
    return live(row);
  }

  /**
   * The records that have the vector after this row. For the default vector, which nearly all
   * records have, those without it count too.
   */
  int live(int row);
}
