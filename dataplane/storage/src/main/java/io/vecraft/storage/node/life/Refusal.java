package io.vecraft.storage.node.life;

/** Why a replica answers no reads. */
public record Refusal(Kind kind, String why) {
  /** What is to be expected. */
  public enum Kind {
    /** A new state is being fetched, or catches up. */
    REBUILT,
    /** No state was found that the journal continues. */
    LOST,
    /** The files are whole, but this process cannot open them. They are left alone. */
    UNOPENABLE,
    /** The replica is not on this node. */
    GONE
  }
}
