package io.vecraft.edge.body;

/** How a node is to leave. */
public final class DrainBody {
  private final Bodies bodies;

  public DrainBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("DrainRequest")
            .field(
                "force",
                Types.BOOL,
                (p, v) -> p.force = v,
                "Leave even though fewer replicas than wanted remain");

    private boolean force;
  }

  /** Whether it is to leave even though fewer replicas than wanted remain. */
  public boolean force(byte[] body) {
    return bodies.read(body, Parts.TABLE, new Parts()).force;
  }
}
