package io.vecraft.storage.shard.state;

/** Which vector of a {@link ShardVectors} each row has. */
interface RowOrdinals {
  /** {@link VersionTable#NONE} if the row has none. */
  int ordinal(int row);

  /** How many vectors a row has whose {@link #ordinal} is this one. They follow each other. */
  default int count(int first) {
    return 1;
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
