package io.vecraft.control;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.control.plan.RetentionPlan;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.JournalAdminServiceGrpc;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.PartitionNeed;
import io.vecraft.proto.journal.TruncateRequest;
import io.vecraft.proto.journal.TruncateResponse;
import io.vecraft.proto.storage.JournalNeed;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.proto.storage.ReportRequest;
import io.vecraft.proto.storage.ReportResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the journal nodes what is still needed of their partitions ({@link RetentionPlan}),
 * while this process is in control. Each node decides how much of the rest it removes. One thread
 * does it all.
 */
final class RetentionLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionLoop.class);
  private static final long ANSWER_SECONDS = 10;
  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

  private final ControllerContext around;
  private final ClusterRecord cluster;
  private final CatalogSource catalogs;
  private final Supplier<OptionalLong> control;
  private final AutoCloseable storageMirror;
  private final AutoCloseable journalMirror;
  private final BackgroundLoop loop;
  private volatile List<NodeRegistration> storages = List.of();
  private volatile List<NodeRegistration> journals = List.of();

  private RetentionLoop(
      ControllerContext around,
      ClusterRecord cluster,
      CatalogSource catalogs,
      Supplier<OptionalLong> control,
      Duration interval) {
    this.around = around;
    this.cluster = cluster;
    this.catalogs = catalogs;
    this.control = control;
    this.storageMirror =
        around.registry().follow("storage", nodes -> storages = List.copyOf(nodes));
    this.journalMirror =
        around.registry().follow("journal", nodes -> journals = List.copyOf(nodes));
    this.loop = around.loop("control-retention", interval, this::pass);
  }

  /**
   * Starts it.
   *
   * @param cluster its record, whose group is in force until SYSTEM names another
   * @param control the epoch while this process is in control
   */
  static RetentionLoop start(
      ControllerContext around,
      ClusterRecord cluster,
      CatalogSource catalogs,
      Supplier<OptionalLong> control,
      Duration interval) {
    var retention = new RetentionLoop(around, cluster, catalogs, control, interval);
    retention.loop.start();
    return retention;
  }

  private void pass() throws InterruptedException {
    if (control.get().isEmpty()) {
      return;
    }
    Catalog catalog = catalogs.refresh();
    List<NodeRegistration> registered = storages;
    Set<String> names = new TreeSet<>();
    registered.forEach(node -> names.add(node.getName()));
    List<RetentionPlan.Need> needs =
        RetentionPlan.of(catalog, names, reports(registered, catalog.stamp()));
    var request = TruncateRequest.newBuilder();
    needs.forEach(need ->
        request.addNeeds(
            PartitionNeed.newBuilder()
                .setPartition(need.partition())
                .setOffset(need.from())
                .setBy(need.by())));
    truncate(catalog, request.build());
  }

  private Map<String, RetentionPlan.Report> reports(List<NodeRegistration> nodes, long stamp)
      throws InterruptedException {
    Map<String, Callable<ReportResponse>> asked = new TreeMap<>();
    nodes.forEach(node -> asked.put(node.getName(), () -> report(node, stamp)));
    Map<String, RetentionPlan.Report> reports = new HashMap<>();
    Questions.ask(asked)
        .forEach((name, report) -> {
          // A node of an earlier release does not say what it needs.
          if (report.getNode().equals(name) && report.hasJournalNeeds()) {
            Map<Integer, Long> needed = new HashMap<>();
            for (JournalNeed need : report.getJournalNeeds().getPartitionsList()) {
              needed.put(need.getPartition(), need.getOffset());
            }
            reports.put(name, new RetentionPlan.Report(needed));
          }
        });
    return reports;
  }

  private ReportResponse report(NodeRegistration node, long stamp) {
    return PlacementServiceGrpc.newBlockingStub(
            around.channels().to(HostAndPort.of(node.getAddress())))
        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
        .report(ReportRequest.newBuilder().setNeedsAtStamp(stamp).build());
  }

  private void truncate(Catalog catalog, TruncateRequest request) throws InterruptedException {
    Map<String, Callable<TruncateResponse>> asked = new TreeMap<>();
    JournalLayout.of(catalog.cluster(), cluster)
        .all()
        .forEach(member -> ask(member.getAddress(), request, asked));
    journals.forEach(node -> ask(node.getAddress(), request, asked));
    Questions.ask(asked)
        .forEach((address, answer) -> {
          if (answer.getSegments() > 0) {
            LOG.info("the journal node at {} removed {} segments", address, answer.getSegments());
          }
        });
  }

  private void ask(
      String address, TruncateRequest request, Map<String, Callable<TruncateResponse>> asked) {
    asked.put(
        address,
        () ->
            JournalAdminServiceGrpc.newBlockingStub(around.channels().to(HostAndPort.of(address)))
                .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                .truncate(request));
  }

  @Override
  public void close() throws Exception {
    if (!loop.interrupt(CLOSE_PATIENCE)) {
      LOG.warn("the journal nodes are still being asked");
    }
    storageMirror.close();
    journalMirror.close();
  }
}
