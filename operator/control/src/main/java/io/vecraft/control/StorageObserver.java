package io.vecraft.control;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.control.plan.Bytes;
import io.vecraft.control.plan.ObservedNode;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.storage.PlacementServiceGrpc;
import io.vecraft.proto.storage.ReportRequest;
import io.vecraft.proto.storage.ReportResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the storage nodes say of their replicas, and which of the nodes are there.
 *
 * <p>A node is there when it answers. One that does not is away; it is gone once it has neither
 * answered nor been registered for the grace period, as far as this process has seen: a process
 * that has just begun to look gives every node the whole period, and so does a registration that
 * was lost with the metadata store.
 *
 * <p>For one thread, but for {@link #registered}.
 */
final class StorageObserver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageObserver.class);
  private static final long ANSWER_SECONDS = 2;

  /** Nodes that start together register within this time. The first must not get all shards. */
  private static final long GATHERING_MS = 5_000;

  private final ControllerContext around;
  private final QuorumClock clock;
  private final Duration grace;
  private final AutoCloseable mirror;
  private volatile Map<String, NodeRegistration> registered = Map.of();

  /** The newest registration of each node that was ever seen. */
  private final Map<String, NodeRegistration> known = new TreeMap<>();

  /** When a node was last there, or first missed. */
  private final Map<String, Long> seenNanos = new HashMap<>();

  private Deadline gathered = Deadline.afterMillis(0);

  private StorageObserver(ControllerContext around, QuorumClock clock, Duration grace) {
    this.around = around;
    this.clock = clock;
    this.grace = grace;
    this.mirror = around.registry().follow("storage", this::registered);
  }

  static StorageObserver follow(ControllerContext around, QuorumClock clock, Duration grace) {
    return new StorageObserver(around, clock, grace);
  }

  private void registered(List<NodeRegistration> nodes) {
    Map<String, NodeRegistration> now = new TreeMap<>();
    nodes.forEach(n -> now.put(n.getName(), n));
    registered = now;
  }

  /** Forgets who was missed when: what comes next begins with whole periods of grace. */
  void reset() {
    seenNanos.clear();
  }

  /**
   * Asks every storage node that is registered, was seen, or is in the catalog's maps.
   *
   * @throws VecraftException {@code unavailable} when the clock group does not answer
   */
  List<ObservedNode> observe(Catalog catalog) throws InterruptedException {
    long now = quorumMillis();
    Map<String, NodeRegistration> here = registered;
    if (!known.keySet().containsAll(here.keySet())) {
      gathered = Deadline.afterMillis(GATHERING_MS);
    }
    known.putAll(here);
    var names = new TreeSet<>(known.keySet());
    catalog
        .collections()
        .forEach(c ->
            c.getPlacementsList()
                .forEach(p -> p.getReplicasList().forEach(r -> names.add(r.getNode()))));
    Map<String, ReportResponse> reports = ask();
    var progress = new ReplicaProgress(catalog, reports.values(), now);
    var observed = new ArrayList<ObservedNode>();
    for (String name : names) {
      Optional<ReportResponse> report = Optional.ofNullable(reports.get(name));
      Optional<NodeRegistration> registration = Optional.ofNullable(known.get(name));
      observed.add(
          new ObservedNode(
              name,
              registration.map(NodeRegistration::getZone).orElse(""),
              registration.map(NodePool::of),
              presence(name, report.isPresent(), here.containsKey(name)),
              report.map(r -> ReplicaProgress.bytes(r.getCapacity())).orElse(Bytes.UNKNOWN),
              report.map(this::withoutEarly).map(progress::of).orElse(Map.of())));
    }
    forget(catalog, observed);
    return observed;
  }

  private ReportResponse withoutEarly(ReportResponse report) {
    return gathered.passed()
        ? report
        : report.toBuilder()
            .clearReplicas()
            .addAllReplicas(
                report.getReplicasList().stream().filter(one -> !one.getUnopened()).toList())
            .build();
  }

  /** Names that nothing refers to any more are not remembered. */
  private void forget(Catalog catalog, List<ObservedNode> observed) {
    var placed = new TreeSet<String>();
    catalog
        .collections()
        .forEach(c ->
            c.getPlacementsList()
                .forEach(p -> p.getReplicasList().forEach(r -> placed.add(r.getNode()))));
    for (ObservedNode one : observed) {
      if (one.presence() == Presence.GONE && !placed.contains(one.name())) {
        known.remove(one.name());
        seenNanos.remove(one.name());
      }
    }
  }

  private Presence presence(String name, boolean answered, boolean isRegistered) {
    long now = System.nanoTime();
    if (answered || isRegistered) {
      seenNanos.put(name, now);
      return answered ? Presence.HERE : Presence.AWAY;
    }
    long since = seenNanos.computeIfAbsent(name, n -> now);
    return now - since >= grace.toNanos() ? Presence.GONE : Presence.AWAY;
  }

  private long quorumMillis() throws InterruptedException {
    try {
      // Not above the last write: an idle cluster closes its partitions rarely.
      return Stamp.millis(clock.agreed().get(ANSWER_SECONDS, TimeUnit.SECONDS));
    } catch (TimeoutException | ExecutionException e) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "the clock group does not answer: " + e);
    }
  }

  private Map<String, ReportResponse> ask() throws InterruptedException {
    Map<String, Callable<ReportResponse>> questions = new TreeMap<>();
    known.forEach((name, registration) -> questions.put(name, () -> ask(registration)));
    Map<String, ReportResponse> reports = new HashMap<>();
    Questions.ask(questions)
        .forEach((name, report) -> {
          if (report.getNode().equals(name)) {
            reports.put(name, report);
          } else {
            LOG.warn("at the address of {} is {}", name, report.getNode());
          }
        });
    return reports;
  }

  private ReportResponse ask(NodeRegistration registration) {
    return PlacementServiceGrpc.newBlockingStub(
            around.channels().to(HostAndPort.of(registration.getAddress())))
        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
        .report(ReportRequest.newBuilder().setPlacesUnopened(true).build());
  }

  @Override
  public void close() throws Exception {
    mirror.close();
  }
}
