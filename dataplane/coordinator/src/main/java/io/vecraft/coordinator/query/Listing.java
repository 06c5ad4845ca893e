package io.vecraft.coordinator.query;

import io.vecraft.index.filter.Filter;
import java.util.Optional;
import java.util.function.Consumer;

/** An order of records whose beginning can be read to any depth. */
interface Listing {
  /**
   * Reads the beginning.
   *
   * @param only leaves out other records, and does not change the order of the rest
   */
  void read(int depth, Optional<Filter> only, Consumer<Ranking> then);
}
