package io.vecraft.edge.body;

import io.vecraft.journal.catalog.Partitions;

/** Where a shard is to be. */
public final class ShardBody {
  private static final int LAST = Partitions.FIRST_DATA + Partitions.MAX_DATA_PARTITIONS - 1;

  private final Bodies bodies;

  public ShardBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("ShardRequest")
            .field(
                "partition",
                Types.whole(Partitions.FIRST_DATA, LAST),
                (p, v) -> p.partition = v,
                "The partition of the journal that is to take the shard's writes")
            .needs("partition", "the number of a data partition is needed");

    private int partition;
  }

  /** The number of a DATA partition, 3 to 202. */
  public int partition(byte[] body) {
    return bodies.read(body, Parts.TABLE, new Parts()).partition;
  }
}
