package io.vecraft.control;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Idleness;
import io.vecraft.control.plan.Bytes;
import io.vecraft.control.plan.ObservedNode;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.proto.storage.ReportResponse;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.rpc.NodeReports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Splits the shards of a single node, which has no controller. */
public final class LocalSplits {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private LocalSplits() {}

  /**
   * Starts it.
   *
   * @param nodes each of which has every shard
   * @param records of a shard at which it is split; 0: only on request
   */
  public static BackgroundLoop start(
      JournalApi journal,
      CatalogSource catalogs,
      List<StorageNode> nodes,
      long records,
      Idleness idleness) {
    var splitter =
        new Splitter(
            journal,
            "control/standalone",
            new SplitPlan.Settings(records, false),
            _ -> List.of(),
            Optional.empty());
    BooleanSupplier pace = idleness.pace();
    return new BackgroundLoop(
            "splits",
            INTERVAL,
            () -> {
              Catalog catalog = catalogs.current();
              if (pace.getAsBoolean() && splitter.pass(catalog, observe(catalog, nodes))) {
                catalogs.refresh();
              }
            })
        .restingWith(idleness)
        .start();
  }

  private static List<ObservedNode> observe(Catalog catalog, List<StorageNode> nodes) {
    List<ReportResponse> reports = nodes.stream().map(n -> NodeReports.of(n).build()).toList();
    var progress = new ReplicaProgress(catalog, reports, Long.MAX_VALUE);
    return reports.stream()
        .map(report ->
            new ObservedNode(
                report.getNode(),
                "",
                Optional.empty(),
                Presence.HERE,
                Bytes.UNKNOWN,
                progress.of(report)))
        .toList();
  }
}
