package io.vecraft.operator.simulation;

import io.fabric8.kubernetes.api.model.Quantity;
import io.vecraft.operator.simulation.Manifest.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares a cluster at rest with its manifest and its conditions, by the state of the models. */
record Outcome(World world) {
  /** The conditions that tell why a cluster is not as specified. */
  static String conditions(World world) {
    return world
        .cluster()
        .at("/status/conditions")
        .valueStream()
        .filter(one -> Set.of("Ready", "Kept", "Stalled").contains(one.path("type").asText()))
        .map(one ->
            one.path("type").asText()
                + "="
                + one.path("status").asText()
                + " ("
                + one.path("reason").asText()
                + ": "
                + one.path("message").asText()
                + ")")
        .collect(Collectors.joining(", "));
  }

  /** Why a client's writes or reads fail. */
  static Optional<String> unserved(World world) {
    if (!world.hasGateway() || !world.journal.works()) {
      return Optional.of(
          world.hasGateway() ? "the journal has no majority" : "no gateway is ready");
    }
    return IntStream.range(0, Shards.COUNT)
        .filter(shard -> world.shards.serving(shard).isEmpty())
        .mapToObj(shard -> "no replica serves shard " + shard)
        .findFirst();
  }

  /** Why a cluster of several compact Pods would not survive the loss of any one. */
  static Optional<String> unprotected(World world) {
    int pods = world.manifest().number(Field.REPLICAS);
    if (world.journal.voters().size() < pods) {
      return Optional.of(
          "the journal has %d of %d voters".formatted(world.journal.voters().size(), pods));
    }
    return IntStream.range(0, Shards.COUNT)
        .filter(shard -> pods > 1 && world.manifest().isCompact() && world.journal.isCompact())
        // Claims without annotations count as founders, whose copies of shards Ready does not
        // await.
        .filter(shard -> world.journal.founders() == 1 && !world.hasBareClaims)
        .filter(shard -> world.shards.holding(shard).size() == 1)
        .mapToObj(shard -> "shard %d has one replica".formatted(shard))
        .findFirst();
  }

  boolean isReached() {
    return world.condition("Ready").isPresent() && difference().isEmpty();
  }

  /**
   * Returns false if the cluster has reached its manifest, and true if it says why it cannot.
   *
   * @throws Violation otherwise
   */
  boolean isRightlyStalled() {
    Optional<String> difference = difference();
    if (world.condition("Ready").isPresent()) {
      require(
          difference.isEmpty(),
          Violation.Rule.READY_IS_TRUE,
          "it is Ready, but " + difference.orElse(""));
      if (!world.manifest().isStopped()) {
        checkKept();
        checkBudgets();
      }
      return false;
    }
    Optional<String> reason = world.condition("Stalled").map(one -> one.path("reason").asText());
    Set<String> causes = causes();
    require(
        reason.isPresent(),
        Violation.Rule.REACHES_MANIFEST,
        "it is neither Ready nor Stalled, and "
            + difference.orElse("nothing is missing")
            + (isBeyondRepair() ? ", and data is lost" : "")
            + (causes.isEmpty() ? "" : ", with " + causes));
    require(
        isBeyondRepair() || causes.contains(reason.orElseThrow()),
        Violation.Rule.TRUE_REASON,
        "it is Stalled as %s, but its manifest can be reached, and %s"
            .formatted(reason.orElseThrow(), difference.orElse("nothing is missing")));
    return true;
  }

  private static void require(boolean holds, Violation.Rule rule, String message) {
    if (!holds) {
      throw new Violation(rule, message);
    }
  }

  private boolean isCompact() {
    return world.journal.isCompact() && world.manifest().isCompact();
  }

  /** The Pods that each set must have: those of the manifest, or more that have become members. */
  private Map<String, Integer> sizes() {
    Manifest manifest = world.manifest();
    var sizes = new TreeMap<String, Integer>();
    sizes.put(
        "main-journal", Math.max(manifest.number(Field.REPLICAS), world.journal.group().size()));
    sizes.put(
        "main-etcd",
        world.journal.isCompact()
            ? 0
            : Math.max(manifest.number(Field.MEMBERS), world.etcd.voters() | 1));
    sizes.put("main-storage", isCompact() ? 0 : manifest.number(Field.STORAGE));
    return sizes;
  }

  private Stream<String> wantedPods() {
    return sizes().entrySet().stream()
        .flatMap(set -> IntStream.range(0, set.getValue()).mapToObj(n -> set.getKey() + "-" + n));
  }

  private Optional<String> difference() {
    if (world.manifest().isStopped()) {
      return world.pods().stream().findFirst().map(pod -> "a Pod is left after the stop");
    }
    List<String> wanted = wantedPods().toList();
    int journal = sizes().getOrDefault("main-journal", 0);
    int etcd = world.journal.isCompact() ? journal : sizes().getOrDefault("main-etcd", 0);
    Stream<String> members =
        Stream.of(
            world.journal.voters().stream().filter(world.journal::follows).count() == journal
                ? ""
                : "the journal lacks a voter",
            world.etcd.voters() == etcd
                    && wanted.stream().filter(pod -> world.etcd.served(pod).isPresent()).count()
                        == etcd
                ? ""
                : "etcd has other members",
            wanted.stream()
                    .anyMatch(
                        pod -> world.shards.runs(pod) && world.shards.leaving.containsKey(pod))
                ? "a storage node stays drained"
                : "");
    return Stream.of(
            unserved(world).stream(),
            wanted.stream()
                .filter(pod -> world.pod(pod).filter(Pod::isReady).isEmpty())
                .map(pod -> pod + " is not ready"),
            world.pods().stream()
                .filter(pod -> pod.hasVolume() ? !wanted.contains(pod.name()) : isCompact())
                .map(pod -> "a surplus Pod of " + pod.component() + " exists"),
            world.pods().stream()
                .filter(pod -> !isAsSpecified(pod))
                .map(pod -> "a Pod of " + pod.component() + " has other settings"),
            wanted.stream()
                .filter(pod -> compareVolume(pod) < 0)
                .map(pod -> "the volume of " + pod + " is too small"),
            members.filter(problem -> !problem.isEmpty()))
        .flatMap(problems -> problems)
        .findFirst();
  }

  private boolean isAsSpecified(Pod pod) {
    Manifest manifest = world.manifest();
    return (pod.has("etcd") || pod.image().equals(manifest.get(Field.IMAGE)))
        && (pod.etcd().isMissingNode()
            || pod.etcd().path("image").asText().equals(manifest.get(Field.ETCD_IMAGE)))
        && (!pod.has("journal")
            || (pod.memory().equals(manifest.get(Field.MEMORY))
                && pod.has("storage") == isCompact()))
        && pod.json()
            .at("/metadata/annotations/note")
            .asText()
            .equals(manifest.get(Field.ANNOTATION));
  }

  /** Above 0 if the volume of a Pod is larger than specified. */
  private int compareVolume(String pod) {
    Field field =
        pod.contains("journal")
            ? Field.VOLUME
            : pod.contains("etcd") ? Field.ETCD_VOLUME : Field.STORAGE_VOLUME;
    String has =
        world
            .api
            .get(Api.CLAIMS, "data-" + pod)
            .map(claim -> claim.at("/status/capacity/storage").asText("0"))
            .orElse("0");
    return new Quantity(has).compareTo(new Quantity(world.manifest().get(field)));
  }

  /** Members and a layout that stay must be reported, and only what does stay. */
  private void checkKept() {
    Manifest manifest = world.manifest();
    boolean mustTell =
        world.journal.group().size() > manifest.number(Field.REPLICAS)
            || (!world.journal.isCompact()
                && (manifest.isCompact() || world.etcd.voters() > manifest.number(Field.MEMBERS)));
    boolean tells = world.condition("Kept").isPresent();
    require(
        tells || !mustTell,
        Violation.Rule.TRUE_REASON,
        "it keeps more than its manifest has, and is not Kept");
    require(
        !tells || mustTell || wantedPods().anyMatch(pod -> compareVolume(pod) > 0),
        Violation.Rule.TRUE_REASON,
        "it is Kept, but is as specified");
  }

  private void checkBudgets() {
    for (Pod pod : world.pods()) {
      require(
          !pod.hasVolume() || world.controllers.mayEvict(pod),
          Violation.Rule.DRAINS_PROCEED,
          "no drain can take " + pod.name());
    }
  }

  /** The reasons of {@code Stalled} that are true. */
  private Set<String> causes() {
    var causes = new TreeSet<String>();
    if (world.manifest().values().containsValue(Manifest.BAD_IMAGE)) {
      causes.add("ImagePullFailed");
    }
    if (world.manifest().get(Field.MEMORY).equals(Manifest.TOO_MUCH_MEMORY)
        || !wantedPods().allMatch(world::hasRoom)
        || (world.isMisled && !world.pods().stream().allMatch(Pod::isScheduled))) {
      causes.add("Unschedulable");
    }
    if (world.etcd.lacksTwoMembers()) {
      causes.add("Failed");
    }
    if (world.isMisled) {
      causes.add("StartRefused");
    }
    return causes;
  }

  /** Whether lost volumes have taken a majority, which only a person can bring back. */
  private boolean isBeyondRepair() {
    return !world.journal.hasMajority(_ -> true)
        || (world.etcd.exists() && !world.etcd.hasQuorum(_ -> true));
  }
}
