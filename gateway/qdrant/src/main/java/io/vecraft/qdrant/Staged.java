package io.vecraft.qdrant;

/** A call that was prepared without waiting. */
public interface Staged<A> {
  /** Whether it is short and waits for nothing, so that it may run on any thread. */
  boolean atOnce();

  A run();
}
