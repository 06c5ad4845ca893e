package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.health.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Kubernetes and the processes of the cluster main, without the operator. The models follow what
 * other tests show of the real things: {@code EtcdMembersTest} of etcd, {@code CompactClusterTest}
 * and {@code DrainedNodeTest} of the journal and the shards, and {@code EditedClusterTest} and the
 * other tests on k3s of Kubernetes.
 */
final class World {
  /** The time of one step. It is long enough that each pass may poll the gateways again. */
  private static final Duration STEP = Duration.ofSeconds(16);

  static final int MACHINES = 5;

  final Api api;
  final Etcd etcd;
  final Journal journal;
  final Shards shards;
  final Controllers controllers;

  /** The Pods whose processes have started all their roles. */
  final Set<String> started = new TreeSet<>();

  /** The Pods whose containers do not start, as while a volume is attached. */
  final Set<String> held = new TreeSet<>();

  /** The work that does not finish at present. */
  final Set<Work> slow = EnumSet.noneOf(Work.class);

  /** The names of the templates' revisions, which are dear to compute. */
  final Map<JsonNode, String> revisions = new IdentityHashMap<>();

  /** The commits, newest last. */
  final List<Manifest> commits = new ArrayList<>();

  int machines = MACHINES;

  /** A finding becomes more severe once it has lasted. */
  Report lastHealth = Report.NONE;

  /** Whether the gateways are of release 0.6.0, which has no report of health. */
  boolean hasEarlierGateways;

  /** Whether the operator follows a manifest that stops the cluster. */
  boolean isStopping;

  /** Whether the claims have lost what the operator had written on them. */
  boolean hasBareClaims;

  /** Whether such claims and the manifest have suggested another founding than the true one. */
  boolean isMisled;

  private Optional<Violation> violation = Optional.empty();
  private List<Pod> pods = List.of();
  private long podsVersion = -1;

  /** Work whose time grows with the data. It takes one step unless it is slow. */
  enum Work {
    /** A new replica of a shard is built. */
    SHARD_COPY,
    /** A replica whose node has restarted catches up. */
    SHARD_REPLAY,
    /** A new journal node gets the log, after which it votes. */
    JOURNAL_COPY
  }

  World() {
    this(new Api(Instant.parse("2027-01-01T00:00:00Z")), new Etcd(), new Journal(), new Shards());
  }

  private World(Api api, Etcd etcd, Journal journal, Shards shards) {
    this.api = api;
    this.etcd = etcd;
    this.journal = journal;
    this.shards = shards;
    controllers = new Controllers(this);
  }

  /** Of a world without faults. */
  World copy() {
    var copy = new World(new Api(api), etcd.copy(), journal.copy(), shards.copy());
    copy.started.addAll(started);
    copy.commits.addAll(commits);
    return copy;
  }

  /** Equal for equal states. */
  String state() {
    return "version "
        + api.version()
        + "; etcd "
        + etcd.state()
        + "; journal "
        + journal.state()
        + "; shards "
        + shards.state();
  }

  Manifest manifest() {
    return commits.getLast();
  }

  void commit(Manifest manifest) {
    commits.add(manifest);
    api.patch(Api.CLUSTERS, "main", manifest.resource());
  }

  ObjectNode cluster() {
    return api.get(Api.CLUSTERS, "main").orElseThrow();
  }

  /** A condition of the cluster, if it is true for the present manifest. */
  Optional<JsonNode> condition(String type) {
    JsonNode cluster = cluster();
    return cluster
        .at("/status/conditions")
        .valueStream()
        .filter(one ->
            one.path("type").asText().equals(type) && one.path("status").asText().equals("True"))
        .filter(one ->
            one.path("observedGeneration").asInt() == cluster.at("/metadata/generation").asInt())
        .findFirst();
  }

  List<Pod> pods() {
    if (podsVersion != api.version()) {
      pods = api.all(Api.PODS).stream().map(Pod::of).toList();
      podsVersion = api.version();
    }
    return pods;
  }

  Optional<Pod> pod(String name) {
    return api.get(Api.PODS, name).map(Pod::of);
  }

  boolean hasRoom(String pod) {
    return Pod.ordinal(pod) < machines
        || api.get(Api.CLAIMS, "data-" + pod)
            .filter(claim -> claim.path("status").has("capacity"))
            .isPresent();
  }

  /** One step of Kubernetes and of every process. Returns whether anything has changed. */
  boolean step() {
    String before = state();
    api.pass(STEP);
    endProcesses();
    controllers.step();
    endProcesses();
    journal.catchUp();
    if (journal.works()) {
      shards.catchUp(state ->
          !slow.contains(state == Shards.State.JOINING ? Work.SHARD_COPY : Work.SHARD_REPLAY));
      pods().stream()
          .filter(pod -> pod.has("control") && started.contains(pod.name()))
          .filter(pod -> etcdOf(pod).isPresent())
          .findFirst()
          .ifPresent(this::control);
    }
    new Kubelet(this).start();
    controllers.report();
    return !state().equals(before);
  }

  private void control(Pod controller) {
    journal.control(etcdOf(controller).orElseThrow(), !slow.contains(Work.JOURNAL_COPY));
    shards.control(
        Integer.parseInt(Pod.option(controller.container(), "--replicas=").orElseThrow()),
        pod -> pod(pod).filter(Pod::isReady).isPresent(),
        api.now());
  }

  /** The processes of a Pod end as soon as it is deleted. */
  void endProcesses() {
    Predicate<String> lives = name -> pod(name).filter(pod -> !pod.isDeleted()).isPresent();
    started.removeIf(lives.negate());
    etcd.retainRunning(lives);
    journal.retainRunning(lives);
    shards.retainRunning(lives);
  }

  /** The volume of a Pod is gone. */
  void erase(String pod) {
    etcd.erase(pod);
    journal.erase(pod, etcd.clusters());
    if (!journal.exists()) {
      journal.group().forEach(shards::forget);
    }
  }

  /** The etcd that a process reaches: its own Pod's member, or else that of the Service. */
  Optional<String> etcdOf(Pod pod) {
    return pod.etcd().isMissingNode() ? etcdOfService() : etcd.served(pod.name());
  }

  /** The Service lists only ready Pods. */
  Optional<String> etcdOfService() {
    return pods().stream()
        .filter(Pod::isReady)
        .flatMap(pod -> etcd.served(pod.name()).stream())
        .findFirst();
  }

  boolean hasGateway() {
    return pods().stream().anyMatch(pod -> pod.isReady() && pod.has("gateway"));
  }

  /** Runs a change for which the operator is responsible, and checks what it has taken away. */
  void guarded(String what, Runnable change) {
    Protection before = Protection.of(this);
    change.run();
    endProcesses();
    before
        .lostIn(Protection.of(this), isStopping)
        .ifPresent(lost -> violate(lost.rule(), what + " " + lost.getMessage()));
  }

  /** Notes the manifest that a pass sees, and what the runbook says that bare claims then mean. */
  void beginPass() {
    isStopping = manifest().isStopped();
    if (hasBareClaims && journal.exists() && api.get(Api.SETS, "main-journal").isEmpty()) {
      List<String> claims = api.all(Api.CLAIMS).stream().map(Api::name).toList();
      int size =
          claims.stream()
              .filter(one -> one.contains("journal"))
              .mapToInt(one -> (Pod.ordinal(one) + 1) | 1)
              .max()
              .orElse(0);
      boolean seemsCompact =
          manifest().isCompact() && claims.stream().allMatch(one -> one.contains("journal"));
      isMisled |= !journal.acceptsFounders(size) || seemsCompact != journal.isCompact();
    }
  }

  /** An etcd for the wrong layout stays empty, because the journal refuses its volumes. */
  void foundedEtcd(String what) {
    if (!isMisled) {
      founded(what);
    }
  }

  void founded(String what) {
    violate(Violation.Rule.NO_SECOND_FOUNDING, what);
  }

  /** Records the first violation, since the operator would catch an exception. */
  void violate(Violation.Rule rule, String message) {
    violation = violation.or(() -> Optional.of(new Violation(rule, message)));
  }

  void check() {
    if (violation.isPresent()) {
      throw violation.get();
    }
  }
}
