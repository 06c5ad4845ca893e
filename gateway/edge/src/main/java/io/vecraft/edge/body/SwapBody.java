package io.vecraft.edge.body;

import io.vecraft.edge.call.Checks;

/** Two collections that exchange their names. */
public final class SwapBody {
  private final Bodies bodies;

  public SwapBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The names of both. */
  public record Pair(String a, String b) {}

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Type<String> NAME = Types.STRING.describedAs(Types.COLLECTION.schema());

    public static final Table<Parts> TABLE =
        new Table<Parts>("SwapRequest")
            .field("a", NAME, (p, v) -> p.a = v, "One collection")
            .needsByLaterCheck("a")
            .field("b", NAME, (p, v) -> p.b = v, "The collection with which it exchanges its name")
            .needsByLaterCheck("b");

    private String a = "";
    private String b = "";
  }

  /** Reads a request. */
  public Pair read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    return checked(p.a, p.b, bodies.checks());
  }

  public static Pair checked(String a, String b, Checks checks) {
    return new Pair(checks.collection(a, "a"), checks.collection(b, "b"));
  }
}
