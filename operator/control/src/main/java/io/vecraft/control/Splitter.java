package io.vecraft.control;

import io.vecraft.common.error.VecraftException;
import io.vecraft.control.plan.HotShards;
import io.vecraft.control.plan.ObservedNode;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.store.MetaStoreException;
import io.vecraft.journal.client.SingleAppends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the steps of the {@link SplitPlan}. For one thread. */
final class Splitter {
  private static final Logger LOG = LoggerFactory.getLogger(Splitter.class);
  private static final Duration ANSWER = Duration.ofSeconds(5);

  private final SingleAppends appends;
  private final SplitPlan.Settings settings;
  private final LevelRaise level;
  private final Optional<LevelRaise> spreadLevel;
  private final HotShards hot = new HotShards();

  /** What the last pass has logged. */
  private List<String> obstacles = List.of();

  /**
   * @param olderProcesses a phrase for each process that does not support splits
   * @param spreadLevel lets the children be spread; empty if they are not to be
   */
  Splitter(
      JournalApi journal,
      String principal,
      SplitPlan.Settings settings,
      Function<Catalog, List<String>> olderProcesses,
      Optional<LevelRaise> spreadLevel) {
    this.spreadLevel = spreadLevel;
    this.appends = new SingleAppends(journal, principal, ANSWER);
    this.settings = settings;
    this.level = new LevelRaise(FeatureLevels.SPLITS, olderProcesses);
  }

  /**
   * Returns whether the catalog has changed. A step that fails is planned again in the next pass.
   */
  boolean pass(Catalog catalog, Collection<ObservedNode> nodes) throws InterruptedException {
    SplitPlan.Result plan =
        SplitPlan.of(catalog, nodes, hot.observe(nodes, System.nanoTime()), settings);
    var found = new ArrayList<>(plan.obstacles());
    boolean changed = false;
    try {
      for (SplitPlan.Step step : plan.steps()) {
        if (!changed) {
          // The other partitions know nothing of splits, so SYSTEM is enough.
          level.require(catalog, appends);
          if (spreadLevel.isPresent()) {
            spreadLevel.get().raiseIfSupported(catalog, appends);
          }
        }
        var unused = appends.append(Partitions.SYSTEM, step.operations(), 0);
        changed = true;
        LOG.info("{}", step.reason());
      }
    } catch (VecraftException | MetaStoreException e) {
      found.add("shards are split later: " + e.getMessage());
    }
    found.stream().filter(why -> !obstacles.contains(why)).forEach(why -> LOG.warn("{}", why));
    obstacles = found;
    return changed;
  }
}
