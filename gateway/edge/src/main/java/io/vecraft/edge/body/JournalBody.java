package io.vecraft.edge.body;

import io.vecraft.journal.catalog.Partitions;

/** Bodies that concern the journal: its size, and what a request wrote. */
public final class JournalBody {
  private final Bodies bodies;

  public JournalBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("JournalRequest")
            .field(
                "data_partitions",
                Types.whole(1, Partitions.MAX_DATA_PARTITIONS),
                (p, v) -> p.dataPartitions = v,
                "How many partitions are to hold records")
            .needs("data_partitions", "a number of data partitions is needed");

    public static final Table<Parts> OPERATION =
        new Table<Parts>("OperationRequest")
            .example("{\"request_id\": \"..\"}")
            .field(
                "request_id",
                Types.STRING.describedAs(Schemas.ref("RequestId")),
                (p, v) -> p.requestId = v,
                "The request whose writes are wanted")
            .needsByLaterCheck("request_id");

    private int dataPartitions;
    private String requestId = "";
  }

  /** How many DATA partitions there are to be, 1 to 200. */
  public int dataPartitions(byte[] body) {
    return bodies.read(body, Parts.TABLE, new Parts()).dataPartitions;
  }

  /** The request that is asked for; empty when none is named. */
  public String requestId(byte[] body) {
    return bodies.read(body, Parts.OPERATION, new Parts()).requestId;
  }
}
