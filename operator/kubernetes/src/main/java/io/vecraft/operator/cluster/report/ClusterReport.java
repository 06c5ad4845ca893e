package io.vecraft.operator.cluster.report;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.DatabaseStatus;
import io.vecraft.crd.cluster.JournalSpec;
import io.vecraft.crd.cluster.QueryStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import io.vecraft.operator.apply.AdmittedPods;
import io.vecraft.operator.cluster.journal.ArchiveState;
import io.vecraft.operator.cluster.journal.PartitionLeaders;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.Founding;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.storage.StoragePass;
import io.vecraft.operator.control.ControllerState;
import io.vecraft.operator.engine.Health;
import io.vecraft.operator.roll.RollPlan;
import io.vecraft.operator.roll.RollPlan.Decision;
import io.vecraft.operator.status.Conditions;
import io.vecraft.operator.status.PodTrouble;
import io.vecraft.operator.status.Verdict;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster, derived from observed objects. An area is ready when Kubernetes has
 * processed its newest specification, all Pods have the newest revision, and the desired number of
 * Pods is ready.
 */
public final class ClusterReport {
  public static final String READY = "Ready";
  static final String CERTIFICATES = "CertificatesReady";
  static final String ROLLED_OUT = "RolledOut";
  static final String PAUSED = "Paused";
  static final String DISK_SPACE = "DiskSpace";
  public static final String ARCHIVE = "ArchiveReady";
  public static final String SECRETS = "SecretsReady";
  public static final String MEMORY = "MemoryLimited";
  public static final String VOLUMES = "VolumesReady";

  /** Reason while fewer Pods than desired are ready. */
  static final String NOT_READY = "NotReady";

  /** Conditions that do not make a cluster unready. */
  private static final Set<String> NOTICES =
      Set.of(DISK_SPACE, ARCHIVE, SECRETS, MEMORY, Spread.TYPE);

  /** Conditions that only describe. */
  private static final Set<String> REMARKS = Set.of(PAUSED, DatabaseReport.RESTORED);

  /** A cluster may add machines or volumes, and Pods that start together may crash, for so long. */
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final String ROLLING = "Rolling";

  private ClusterReport() {}

  /**
   * Observations and failures of a pass.
   *
   * @param statefulSets by name
   * @param deployments by name
   * @param roll decision about Pods of old revisions
   * @param partitions what delays missing partitions
   * @param leaving what delays the removal of unused dedicated journal nodes
   * @param leaders partitions of the journal without a leader, which count if health is not known
   * @param journals desired sets of journal nodes
   * @param storage what delays the desired number of storage nodes
   * @param storages desired sets of storage nodes
   * @param control state of the hosted controller, where that is reported
   * @param replaced Pod of an etcd member that has lost its data
   * @param report of the journal and storage nodes
   * @param trouble first cause why Pods are not ready
   * @param problems of the steps of this pass, by name of the step
   * @param findings further conditions
   */
  public record Observed(
      Map<String, StatefulSet> statefulSets,
      Map<String, Deployment> deployments,
      Decision roll,
      Optional<String> partitions,
      Optional<String> leaving,
      PartitionLeaders leaders,
      List<PodGroup> journals,
      Optional<StoragePass.Waiting> storage,
      List<PodGroup> storages,
      Optional<ControllerState> control,
      Optional<String> replaced,
      NodeReport report,
      Optional<PodTrouble> trouble,
      Map<Step, String> problems,
      List<Finding> findings) {

    public Observed with(PodTrouble found) {
      return new Observed(
          statefulSets,
          deployments,
          roll,
          partitions,
          leaving,
          leaders,
          journals,
          storage,
          storages,
          control,
          replaced,
          report,
          Optional.of(found),
          problems,
          findings);
    }

    /** Groups of Pods in the order of their dependencies. */
    public List<PodGroup> groups() {
      return Stream.of(
              List.of(Component.ETCD),
              journals,
              storages,
              List.of(Component.QUERY, Component.GATEWAY, Component.CONTROL))
          .<PodGroup>flatMap(List::stream)
          .toList();
    }
  }

  /** A step of a pass; all of them run even if some fail. */
  public enum Step {
    /** Any step that has met a foreign object. */
    FOREIGN,
    RESTORE,
    ZONES,
    TOPOLOGY,
    SECRETS,
    VOLUMES,
    ETCD,
    STORAGE,
    ISSUERS,
    OBJECTS,
    MONITORING,
    PARTITIONS,
    CONTROL,
    ROLL
  }

  public static ClusterStatus of(
      VecraftCluster resource, ClusterNames names, Observed observed, Clock clock) {
    Optional<ClusterStatus> before = Optional.ofNullable(resource.getStatus());
    long generation = resource.getMetadata().getGeneration();
    var conditions =
        new Conditions(before.map(ClusterStatus::conditions).orElse(List.of()), generation, clock);
    var areas =
        new Conditions(before.map(ClusterStatus::conditions).orElse(List.of()), generation, clock);
    areas(resource, names, observed, areas);
    Optional<DatabaseStatus> known = before.map(ClusterStatus::database);
    Optional<DatabaseStatus> database =
        observed
            .report()
            .database()
            .map(now -> now.status(resource.getSpec(), known))
            .or(() -> known);
    Optional<Finding> restored =
        Optional.ofNullable(resource.getSpec().restore())
            .filter(_ ->
                observed.findings().stream()
                    .noneMatch(found -> found.type().equals(DatabaseReport.RESTORED)))
            .flatMap(wanted -> database.flatMap(is -> DatabaseReport.restored(wanted, is)))
            .map(found ->
                observed.report().database().map(now -> now.withCaveats(found)).orElse(found));
    Stream.concat(observed.findings().stream(), restored.stream())
        .forEach(f -> areas.add(f.type(), f.holds(), f.reason(), f.message()));
    ready(resource, observed, areas.list(), conditions);
    areas.list().forEach(c -> conditions.add(c.type(), c.status(), c.reason(), c.message()));
    stall(observed, conditions, clock);
    // The operator would send its key to the foreign Service.
    boolean isTaken =
        observed
            .problems()
            .getOrDefault(Step.FOREIGN, "")
            .contains("Service " + names.of(Component.GATEWAY) + " ");
    return new ClusterStatus(
        generation,
        conditions.judged(),
        isTaken ? null : endpoint(resource, names),
        resource.getSpec().authentication().secret().orElse(names.bootstrapKey()),
        new QueryStatus(
            Optional.ofNullable(observed.deployments().get(names.of(Component.QUERY)))
                .map(d -> d.getStatus())
                .map(s -> s.getReplicas())
                .orElse(0),
            selector(names)),
        PodCounts.of(names, observed),
        version(resource, conditions.list(), before),
        database.orElse(null),
        observed
            .report()
            .database()
            .map(DatabaseReport::release)
            .or(() -> before.map(ClusterStatus::release))
            .orElse(null));
  }

  /**
   * The causes that no reason of a condition shows. A missing Secret explains the trouble of Pods.
   */
  private static void stall(Observed observed, Conditions conditions, Clock clock) {
    observed
        .trouble()
        .filter(_ -> observed.findings().stream().noneMatch(found -> found.type().equals(ARCHIVE)))
        .filter(trouble -> !trouble.mayPass() || isOverdue(conditions.list().getFirst(), clock))
        .or(() ->
            conditions.list().stream()
                .filter(c -> c.type().equals(VOLUMES) || isLeaderless(c))
                .filter(c -> isOverdue(c, clock))
                .findFirst()
                .map(c -> new PodTrouble(c.reason(), c.message())))
        .ifPresent(
            trouble -> conditions.add(Verdict.STALLED, true, trouble.reason(), trouble.message()));
  }

  private static boolean isLeaderless(ConditionState condition) {
    return condition.type().equals("JournalReady") && condition.reason().equals("NoLeader");
  }

  /** Whether a condition has failed for longer than it takes a cluster to recover by itself. */
  public static boolean isOverdue(ConditionState condition, Clock clock) {
    return !condition.holds()
        && Instant.parse(condition.lastTransitionTime()).plus(PATIENCE).isBefore(clock.instant());
  }

  /** The status while a cluster stops, is stopped, or gets its Pods back. */
  public static ClusterStatus ofStop(VecraftCluster resource, List<Finding> found, Clock clock) {
    ClusterStatus before =
        Objects.requireNonNullElse(
            resource.getStatus(),
            new ClusterStatus(0, null, null, null, null, null, null, null, null));
    long generation = resource.getMetadata().getGeneration();
    var conditions = new Conditions(before.conditions(), generation, clock);
    found.forEach(f -> conditions.add(f.type(), f.holds(), f.reason(), f.message()));
    return new ClusterStatus(
        generation,
        conditions.judged(),
        before.endpoint(),
        before.bootstrapKeySecret(),
        null,
        null,
        before.version(),
        before.database(),
        before.release());
  }

  /** Changes at the end of a rollout. */
  private static @Nullable String version(
      VecraftCluster resource, List<ConditionState> conditions, Optional<ClusterStatus> before) {
    boolean ready = conditions.stream().anyMatch(c -> c.type().equals(READY) && c.holds());
    return ready
        ? PodCounts.tag(resource.getSpec().image())
        : before.map(ClusterStatus::version).orElse(null);
  }

  private static String endpoint(VecraftCluster resource, ClusterNames names) {
    String scheme = resource.getSpec().gateway().https().isPresent() ? "https" : "http";
    return scheme + "://" + names.dns(names.of(Component.GATEWAY)) + ":" + Ports.PUBLIC;
  }

  private static String selector(ClusterNames names) {
    return names.selector(Component.QUERY).entrySet().stream()
        .map(e -> e.getKey() + "=" + e.getValue())
        .collect(Collectors.joining(","));
  }

  private static void ready(
      VecraftCluster resource,
      Observed observed,
      List<ConditionState> areas,
      Conditions conditions) {
    List<ConditionState> waiting =
        areas.stream()
            .filter(c -> !REMARKS.contains(c.type()) && !NOTICES.contains(c.type()) && !c.holds())
            .toList();
    Optional<String> refused =
        observed
            .report()
            .disks()
            .filter(d -> d.level() == DiskSpace.Level.FULL)
            .map(DiskSpace::message);
    Optional<Health> health = observed.report().health();
    Optional<Health.Problem> failing = health.flatMap(Health::failing);
    if (!observed.problems().isEmpty()) {
      // A volume that cannot grow is both.
      conditions.add(
          READY,
          false,
          observed.problems().containsKey(Step.FOREIGN) ? "Conflict" : "Failed",
          Stream.concat(refused.stream(), observed.problems().values().stream())
              .collect(Collectors.joining("; ")));
    } else if (refused.isPresent()) {
      conditions.add(READY, false, DiskSpace.Level.FULL.reason(), refused.get());
    } else if (waiting.isEmpty() && failing.isPresent()) {
      conditions.add(READY, false, NOT_READY, failing.get().message());
    } else if (waiting.isEmpty()) {
      conditions.add(
          READY,
          true,
          resource.getSpec().paused() ? "Paused" : "Ready",
          "all parts of the cluster are ready"
              + areas.stream()
                  .filter(c -> NOTICES.contains(c.type()) && c.status() == ConditionStatus.FALSE)
                  .findFirst()
                  .map(ConditionState::message)
                  .or(() -> health.flatMap(Health::degraded).map(Health.Problem::message))
                  .map(", but "::concat)
                  .orElse(""));
    } else {
      conditions.add(
          READY,
          false,
          waiting.getFirst().reason(),
          observed.trouble().map(PodTrouble::message).orElseGet(() -> cause(waiting)));
    }
  }

  /** The first area explains the others, unless it only waits for the rollout. */
  private static String cause(List<ConditionState> waiting) {
    ConditionState first = waiting.getFirst();
    return Optional.of(waiting.getLast())
        .filter(last -> last.type().equals(ROLLED_OUT) && first.reason().equals(ROLLING))
        .orElse(first)
        .message();
  }

  private static void areas(
      VecraftCluster resource, ClusterNames names, Observed observed, Conditions areas) {
    Founding founding =
        Optional.ofNullable(observed.statefulSets().get(names.of(Component.JOURNAL)))
            .map(AdmittedPods::arguments)
            .flatMap(Founding::of)
            .orElseGet(() -> Founding.of(resource.getSpec()));
    // The journal's Pods then stand for those of every role.
    boolean compact = founding.compact() && resource.getSpec().wantsCompact();
    Function<Component, Area> role =
        component ->
            compact
                ? stateful(names.of(Component.JOURNAL), observed)
                : stateless(names.of(component), observed);
    String secrets = observed.problems().get(Step.SECRETS);
    areas.add(
        CERTIFICATES,
        secrets == null,
        secrets == null ? "Current" : "Failed",
        secrets == null ? "authority, certificates and first key exist" : secrets);
    if (resource.getSpec().etcd().managed() != null) {
      observed
          .replaced()
          .map(pod ->
              new Area(
                  false,
                  "ReplacingMember",
                  pod + " has lost its data and is replaced; etcd works without it"))
          .orElseGet(() -> stateful(names.of(founding.etcdPods()), observed))
          .add("EtcdReady", areas);
    } else {
      areas.add("EtcdReady", true, "External", "etcd is external");
    }
    boolean runs = runs(observed.statefulSets().get(names.of(Component.JOURNAL)));
    if (observed.partitions().isPresent() && runs) {
      areas.add("JournalReady", false, "AddingPartitions", observed.partitions().get());
    } else if (observed.leaving().isPresent() && runs) {
      areas.add("JournalReady", false, "Emptying", observed.leaving().get());
    } else {
      each(names, observed.journals(), observed)
          .unless("NoLeader", Health::withoutLeader, observed.leaders().problem(), observed)
          .add("JournalReady", areas);
    }
    if (observed.storage().isPresent()) {
      StoragePass.Waiting waiting = observed.storage().get();
      areas.add(
          "StorageReady",
          false,
          waiting.refused() ? "DrainRefused" : "Emptying",
          waiting.message());
    } else {
      each(
              names,
              compact
                  ? PodParts.concat(List.of(Component.JOURNAL), observed.storages())
                  : observed.storages(),
              observed)
          .unless(
              "ShardUnavailable",
              health -> health.failing("shard_unavailable"),
              observed.report().shards().problem(),
              observed)
          .unless(NOT_READY, health -> health.failing("memory_full"), Optional.empty(), observed)
          .add("StorageReady", areas);
    }
    role.apply(resource.getSpec().query().runsInGateways() ? Component.GATEWAY : Component.QUERY)
        .unless(
            NOT_READY, health -> health.failing("no_query_processor"), Optional.empty(), observed)
        .add("QueryReady", areas);
    role.apply(Component.GATEWAY).add("GatewayReady", areas);
    control(role.apply(Component.CONTROL), observed).add("ControlReady", areas);
    switch (observed.roll()) {
      case RollPlan.Settled() ->
          areas.add(ROLLED_OUT, true, "Settled", "all Pods have the current settings");
      case RollPlan.Replace(var pod, var reason) ->
          areas.add(
              ROLLED_OUT,
              false,
              "Replacing",
              "%s restarts with the new settings (%s Pods with data have them): %s"
                  .formatted(pod, PodCounts.updated(observed.statefulSets().values()), reason));
      case RollPlan.Wait(var gate, var reason) ->
          areas.add(ROLLED_OUT, false, "Waiting", gate + ": " + reason);
    }
    disks(resource.getSpec(), observed.report().disks(), areas);
    if (resource.getSpec().archive() != null
        && observed.findings().stream().noneMatch(found -> found.type().equals(ARCHIVE))) {
      Optional<DatabaseReport> database = observed.report().database();
      archive(
          database
              .flatMap(one -> one.earlier(resource.getSpec(), names))
              .or(() ->
                  observed
                      .report()
                      .archive()
                      .filter(state ->
                          !state.isReady()
                              || database.filter(DatabaseReport::isUnchecked).isEmpty())),
          areas);
    }
    areas.add(
        PAUSED,
        resource.getSpec().paused(),
        resource.getSpec().paused() ? "Asked" : "NotAsked",
        resource.getSpec().paused()
            ? "the operator changes nothing but certificates"
            : "the operator reconciles the cluster");
  }

  private static void disks(ClusterSpec spec, Optional<DiskSpace> disks, Conditions areas) {
    boolean low = disks.filter(d -> d.level() != DiskSpace.Level.ENOUGH).isPresent();
    if (!low && !spec.journal().volumeSuffices()) {
      areas.add(
          DISK_SPACE,
          false,
          "VolumeTooSmall",
          "the journal needs larger volumes than %s: set journal.volume.size to %s or more"
              .formatted(spec.journal().volume().size(), JournalSpec.VOLUME_MIN));
      return;
    }
    disks.ifPresentOrElse(
        d -> areas.add(DISK_SPACE, !low, d.level().reason(), d.message()),
        () ->
            areas.add(
                DISK_SPACE,
                ConditionStatus.UNKNOWN,
                "NotReported",
                "the gateways have not reported disks yet"));
  }

  private static void archive(Optional<ArchiveState> archive, Conditions areas) {
    archive.ifPresentOrElse(
        a -> areas.add(ARCHIVE, a.isReady(), a.reason(), a.message()),
        () ->
            areas.add(
                ARCHIVE,
                ConditionStatus.UNKNOWN,
                "NotReported",
                "the journal nodes have not reported an archive yet"));
  }

  /** Ready when all sets are; otherwise the state of the first one that is not. */
  private static Area each(ClusterNames names, List<PodGroup> parts, Observed observed) {
    List<Area> each = parts.stream().map(part -> stateful(names.of(part), observed)).toList();
    return each.stream()
        .filter(area -> !area.ready)
        .findFirst()
        .orElseGet(() ->
            new Area(
                true, "Ready", each.stream().map(Area::message).collect(Collectors.joining("; "))));
  }

  private static Area control(Area pods, Observed observed) {
    return Optional.ofNullable(observed.problems().get(Step.CONTROL))
        .map(problem -> new Area(false, "Failed", problem))
        .or(() -> observed.control().map(c -> new Area(c.ready(), c.reason(), c.message())))
        .orElse(pods);
  }

  private static boolean runs(@Nullable StatefulSet set) {
    return set != null
        && set.getStatus() != null
        && number(set.getStatus().getReadyReplicas()) >= set.getSpec().getReplicas();
  }

  private static Area stateful(String name, Observed observed) {
    StatefulSet set = observed.statefulSets().get(name);
    if (set == null || set.getStatus() == null) {
      return new Area(false, "Starting", name + " does not exist yet");
    }
    int wanted = set.getSpec().getReplicas();
    var status = set.getStatus();
    boolean seen = set.getMetadata().getGeneration().equals(status.getObservedGeneration());
    int ready = number(status.getReadyReplicas());
    int updated = number(status.getUpdatedReplicas());
    boolean rolled =
        status.getUpdateRevision() != null && updated >= wanted
            || status.getUpdateRevision() == null;
    return progress(name, new Progress(wanted, ready, number(status.getReplicas()), seen, rolled));
  }

  private static Area stateless(String name, Observed observed) {
    Deployment deployment = observed.deployments().get(name);
    if (deployment == null || deployment.getStatus() == null) {
      return new Area(false, "Starting", name + " does not exist yet");
    }
    int wanted = deployment.getSpec().getReplicas();
    var status = deployment.getStatus();
    boolean seen = deployment.getMetadata().getGeneration().equals(status.getObservedGeneration());
    return progress(
        name,
        new Progress(
            wanted,
            number(status.getReadyReplicas()),
            number(status.getReplicas()),
            seen,
            number(status.getUpdatedReplicas()) >= wanted));
  }

  /**
   * Progress of a set of Pods.
   *
   * @param wanted Pods
   * @param ready number of ready Pods
   * @param present number of Pods
   * @param seen whether Kubernetes has processed the newest specification
   * @param rolled whether all Pods have the newest revision
   */
  private record Progress(int wanted, int ready, int present, boolean seen, boolean rolled) {}

  /**
   * State of an area.
   *
   * @param reason identifier for programs
   * @param message explanation for people
   */
  private record Area(boolean ready, String reason, String message) {
    void add(String type, Conditions areas) {
      areas.add(type, ready, reason, message);
    }

    /**
     * This state, unless the database has a finding. Pods that are not ready keep their reason.
     *
     * @param former the operator's own judgment, which counts if health is not known
     */
    Area unless(
        String failure,
        Function<Health, Optional<Health.Problem>> finding,
        Optional<String> former,
        Observed observed) {
      Optional<Health> health = observed.report().health();
      // The report may be from before the return of a restarted Pod, which deserves no warning.
      String why = health.filter(Health::expectsNode).isPresent() ? NOT_READY : failure;
      return health
          .map(known -> finding.apply(known).map(Health.Problem::message))
          .orElse(former.filter(_ -> ready))
          .map(text ->
              ready ? new Area(false, why, text) : new Area(false, reason, message + ". " + text))
          .orElse(this);
    }
  }

  private static Area progress(String name, Progress p) {
    String count = "%s has %d of %d ready".formatted(name, p.ready, p.wanted);
    if (!p.seen) {
      return new Area(false, "Changing", name + " is being updated");
    } else if (p.ready < p.wanted) {
      return new Area(false, NOT_READY, count);
    } else if (!p.rolled) {
      return new Area(false, ROLLING, count + ", not all of them with the new settings");
    } else if (p.present > p.wanted) {
      return new Area(
          false, "Scaling", count + ", and %d more to stop".formatted(p.present - p.wanted));
    }
    return new Area(true, "Ready", count);
  }

  private static int number(@Nullable Integer value) {
    return value == null ? 0 : value;
  }
}
