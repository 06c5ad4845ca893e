package io.vecraft.storage.shard.state;

/** Which vector of a {@link ShardVectors} each row has. */
interface RowOrdinals {
  /** {@link VersionTable#NONE} if the row has none. */
  int ordinal(int row);

  /**
   * The records that have the vector after this row. For the default vector, which nearly all
   * records have, those without it count too.
   */
  int live(int row);
}
