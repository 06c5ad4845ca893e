package io.vecraft.e2e.everything;

import java.io.IOException;

/** Something that happens to the database while clients and other maintenance continue. */
public interface Maintenance {
  /**
   * Does it once, and waits for its effect.
   *
   * @return whether the effect was seen; other maintenance may have removed its collection
   */
  boolean run(Database database, Client client) throws IOException;

  /** How often {@link #run} lets the clock jump. */
  default int jumps() {
    return 0;
  }

  default String name() {
    return getClass().getSimpleName();
  }
}
