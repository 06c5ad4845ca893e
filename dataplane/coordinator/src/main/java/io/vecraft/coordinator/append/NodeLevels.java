package io.vecraft.coordinator.append;

import io.vecraft.journal.catalog.Catalog;
import java.util.List;

/** The feature levels that the processes of a database support. */
@FunctionalInterface
public interface NodeLevels {
  /** Of a database that is this process alone. */
  NodeLevels ONE_PROCESS = (level, catalog) -> List.of();

  /**
   * One phrase for each process that is not known to support a level, with its name. May block, and
   * throws if it cannot find out.
   */
  List<String> below(int level, Catalog catalog);

  /** Whether the database is a cluster of processes. */
  default boolean isCluster() {
    return false;
  }

  /** The same levels, as those of a cluster. */
  static NodeLevels ofCluster(NodeLevels processes) {
    return new NodeLevels() {
      @Override
      public List<String> below(int level, Catalog catalog) {
        return processes.below(level, catalog);
      }

      @Override
      public boolean isCluster() {
        return true;
      }
    };
  }
}
