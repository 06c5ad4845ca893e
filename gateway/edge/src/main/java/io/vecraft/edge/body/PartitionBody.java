package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;
import io.vecraft.edge.lineage.Journals.PartitionParams;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.PartitionHomes;
import java.util.OptionalInt;

/** Where a partition of the journal is to be. */
public final class PartitionBody {

  private final Bodies bodies;

  public PartitionBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("PartitionRequest")
            .field(
                "pool",
                Type.ofText(Types.POOL.schema(), (name, checks, path) -> pool(name, path)),
                (p, v) -> p.pool = v,
                "The journal nodes that are to have it")
            .needs("pool", "a pool is needed, '" + NodePool.SHARED + "' for where the others are")
            .field(
                "replicas",
                Types.whole(0, PartitionHomes.REPLICAS_MAX),
                (p, v) -> p.replicas = OptionalInt.of(v),
                "In the shared pool 0 means all nodes, and is the default; elsewhere the default is "
                    + PartitionHomes.REPLICAS_DEFAULT);

    private String pool = "";
    private OptionalInt replicas = OptionalInt.empty();
  }

  /** The params; without replicas it is three, in the shared pool all. */
  public PartitionParams params(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    boolean shared = p.pool.equals(NodePool.SHARED);
    return new PartitionParams(
        p.pool, p.replicas.orElse(shared ? 0 : PartitionHomes.REPLICAS_DEFAULT));
  }

  private static String pool(String name, String path) {
    if (!NodePool.isName(name)) {
      throw Checks.invalid("a pool " + NodePool.mustBeName(name), path);
    }
    return name;
  }
}
