package io.vecraft.control;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.SingleAppends;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the feature level of SYSTEM before the controller logs what needs it.
 *
 * @param olderProcesses a phrase for each process that does not support the level
 */
record LevelRaise(int level, Function<Catalog, List<String>> olderProcesses) {
  private static final Logger LOG = LoggerFactory.getLogger(LevelRaise.class);

  /**
   * Returns once the level is in force.
   *
   * @throws VecraftException {@code conflict} while an older process runs
   */
  void require(Catalog catalog, SingleAppends appends) throws InterruptedException {
    if (catalog.featureLevel() >= level) {
      return;
    }
    List<String> older = olderProcesses.apply(catalog);
    if (!older.isEmpty()) {
      throw new VecraftException(
          ErrorCode.CONFLICT, String.join(", ", older) + ": finish the upgrade first");
    }
    appends.raise(Partitions.SYSTEM, level);
    LOG.info("the journal is at feature level {}; releases below it cannot use it any more", level);
  }

  /** For what can do without the level. */
  void raiseIfSupported(Catalog catalog, SingleAppends appends) throws InterruptedException {
    if (catalog.featureLevel() < level && olderProcesses.apply(catalog).isEmpty()) {
      require(catalog, appends);
    }
  }
}
