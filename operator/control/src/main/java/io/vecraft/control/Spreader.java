package io.vecraft.control;

import io.vecraft.common.error.VecraftException;
import io.vecraft.control.plan.ObservedNode;
import io.vecraft.control.plan.SpreadPlan;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.SingleAppends;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.WantShardIn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the moves of the {@link SpreadPlan}. It never raises the feature level: an upgrade alone
 * must leave the way back open. For one thread.
 */
final class Spreader {
  private static final Logger LOG = LoggerFactory.getLogger(Spreader.class);
  private static final Duration ANSWER = Duration.ofSeconds(5);

  private final SingleAppends appends;
  private final CatalogSource catalogs;
  private final Supplier<Optional<Observation>> observed;
  private String trouble = "";

  Spreader(
      JournalApi journal,
      String principal,
      CatalogSource catalogs,
      Supplier<Optional<Observation>> observed) {
    this.appends = new SingleAppends(journal, principal, ANSWER);
    this.catalogs = catalogs;
    this.observed = observed;
  }

  void pass() throws InterruptedException {
    Optional<List<ObservedNode>> nodes = observed.get().map(Observation::nodes);
    Catalog known = catalogs.current();
    if (nodes.flatMap(seen -> SpreadPlan.next(known, seen)).isEmpty()) {
      return;
    }
    if (known.featureLevel() < FeatureLevels.GROWTH) {
      later(
          "that needs feature level %d, which the next split, new collection or \"journal spread\" raises"
              .formatted(FeatureLevels.GROWTH));
      return;
    }
    try {
      // The known catalog may lack the last move.
      Optional<WantShardIn> next = SpreadPlan.next(catalogs.refresh(), nodes.orElseThrow());
      if (next.isPresent()) {
        // A move cannot be cancelled, so none begins to a partition that does not answer.
        appends.raise(next.get().getPartition(), FeatureLevels.GROWTH);
        var unused =
            appends.append(
                Partitions.SYSTEM, Operation.newBuilder().setWantShardIn(next.get()).build(), 0);
        catalogs.refresh();
      }
      trouble = "";
    } catch (VecraftException e) {
      later(e.reason());
    }
  }

  private void later(String why) {
    if (!trouble.equals(why)) {
      LOG.info("shards are spread over the partitions later: {}", why);
    }
    trouble = why;
  }
}
