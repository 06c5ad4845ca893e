package io.vecraft.edge.body;

import io.vecraft.edge.identity.Callers;
import java.util.Optional;

/** The question whether an operation is allowed. */
public final class AccessCheckBody {
  private final Bodies bodies;

  public AccessCheckBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    public static final Table<Parts> TABLE =
        new Table<Parts>("AccessCheckRequest")
            .example("{\"operation\": \"search\", \"collection\": \"docs\"}")
            .field(
                "operation",
                Types.STRING,
                (p, v) -> p.operation = v,
                "A permission, or the operationId of a route")
            .needs("operation")
            .field(
                "principal",
                Types.STRING,
                (p, v) -> p.principal = Optional.of(v),
                "A key's id, a user, a group or a subject; the caller if it is left out")
            .field(
                "collection",
                Types.STRING,
                (p, v) -> p.collection = Optional.of(v),
                "The collection of the call; without it the question is about the cluster")
            .field(
                "tenant",
                Types.STRING,
                (p, v) -> p.tenant = Optional.of(v),
                "The tenant of the call");

    private String operation = "";
    private Optional<String> principal = Optional.empty();
    private Optional<String> collection = Optional.empty();
    private Optional<String> tenant = Optional.empty();
  }

  public Callers.Question read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    return new Callers.Question(p.principal, p.operation, p.collection, p.tenant);
  }
}
