package io.vecraft.operator.cluster.topology;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.operator.apply.AdmittedPods;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.Founding;
import io.vecraft.operator.cluster.layout.Quorum;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.cluster.rollout.RollStep;
import io.vecraft.operator.cluster.storage.SetClaims;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The {@link Shape} with which a pass begins, as a pure function of the resource and its objects.
 * It has a Pod for every member that there may be, and adds roles, which is always safe. Only the
 * {@link TopologyStep} adds further Pods, and takes Pods and roles away.
 *
 * @param sets by name
 * @param deployments by name
 * @param claims reads those that the sets may mount
 * @param journalPods reads the Pods of the journal
 */
public record ObservedShape(
    ClusterSpec spec,
    ClusterNames names,
    Map<String, StatefulSet> sets,
    Map<String, Deployment> deployments,
    Supplier<List<PersistentVolumeClaim>> claims,
    Supplier<List<Pod>> journalPods) {

  /** The argument of Pods that have given up the other roles. */
  public static final String JOURNAL_ALONE = "--roles=journal";

  public Shape shape() {
    Optional<StatefulSet> journal = set(Component.JOURNAL);
    Founding founding =
        journal
            .map(AdmittedPods::arguments)
            .flatMap(Founding::of)
            .orElseGet(this::foundingWithoutSet);
    boolean compact = founding.compact() && spec.wantsCompact();
    Shape.Shared shared = shared(founding, journal);
    return new Shape(
        founding,
        quorum(Component.JOURNAL, spec.journal().replicas(), founding),
        founding.compact() || spec.etcd().managed() == null ? Quorum.of(0) : etcd(founding),
        shared,
        !compact || deployment(Component.GATEWAY).isPresent() || lacksStorageSet(),
        compact && triesImage(),
        journal
            .filter(_ -> shared == Shape.Shared.YES && !compact)
            .flatMap(AdmittedPods::resources));
  }

  Optional<StatefulSet> set(Component component) {
    return Optional.ofNullable(sets.get(names.of(component)));
  }

  Optional<Deployment> deployment(Component component) {
    return Optional.ofNullable(deployments.get(names.of(component)));
  }

  int ready(Component component) {
    return set(component)
        .map(StatefulSet::getStatus)
        .map(status -> status.getReadyReplicas())
        .orElse(0);
  }

  /** Whether separate storage nodes may have replicas, and need their set back to be drained. */
  boolean lacksStorageSet() {
    return set(Component.STORAGE).isEmpty()
        && SetClaims.haveNodes(names.of(Component.STORAGE), claims.get());
  }

  QuorumClaims claims(Component component) {
    return new QuorumClaims(names, component, claims.get());
  }

  /** The size at which a set mounts all of its claims that may hold data. */
  public int sizeWithData(Component component) {
    return claims(component).sizeWithData();
  }

  /** Pods that a recreated set will adopt keep their arguments, whatever became of their claims. */
  private Founding foundingWithoutSet() {
    return claims(Component.JOURNAL)
        .founding()
        .or(() ->
            journalPods.get().stream()
                .filter(pod ->
                    !pod.isMarkedForDeletion() && pod.getMetadata().getOwnerReferences().isEmpty())
                .flatMap(pod -> Founding.of(AdmittedPods.arguments(pod)).stream())
                .findFirst())
        .orElseGet(this::guessedFounding);
  }

  /**
   * Claims without a record are taken for the founders. They are compact if the resource says so
   * and no other role has left a claim. The process refuses a volume of the other layout.
   */
  private Founding guessedFounding() {
    QuorumClaims left = claims(Component.JOURNAL);
    if (left.isEmpty()) {
      return Founding.of(spec);
    }
    boolean isAlone = claims(Component.ETCD).isEmpty() && claims(Component.STORAGE).isEmpty();
    return new Founding(spec.wantsCompact() && isAlone, left.size());
  }

  private Quorum etcd(Founding founding) {
    int wanted = spec.etcd().members();
    return set(Component.ETCD).isEmpty() && claims(Component.ETCD).isEmpty()
        ? Quorum.of(wanted)
        : quorum(Component.ETCD, wanted, founding);
  }

  /**
   * The claims say how large a quorum is, because its set may be missing or scaled by hand. Only
   * without their record does the set count.
   */
  private Quorum quorum(Component component, int wanted, Founding founding) {
    QuorumClaims left = claims(component);
    Optional<StatefulSet> set = set(component);
    int replicas = set.map(live -> live.getSpec().getReplicas()).orElse(0);
    boolean isMarked = set.filter(ObservedShape::isMarkedAsGrowing).isPresent();
    int known = left.recorded() > 0 || isMarked ? left.recorded() : replicas | 1;
    int settled = Math.max(component == Component.ETCD ? 1 : founding.members(), known);
    // Further claims beside a set at rest were made by hand, and belong to no member.
    int ofGrowth = set.filter(live -> restsAt(live, settled)).isPresent() ? 0 : left.sizeOfNew();
    int pods =
        Collections.max(
            List.of(
                settled,
                Math.min(replicas | 1, Shape.JOURNAL_NODES_MAX),
                ofGrowth,
                left.target(),
                left.sizeOfReverted()));
    // Any two new journal nodes that run would join, unless etcd beside them admits them in order.
    boolean isInOrder =
        component == Component.ETCD || (founding.compact() && spec.etcd().managed() != null);
    int next = isInOrder ? wanted : Math.min(wanted, Math.max(pods, settled + 2));
    int members = Math.max(settled, Math.min(next, left.revertedTo().orElse(next)));
    return new Quorum(pods, members, settled, isMarked || Math.max(pods, members) > settled);
  }

  /** A missing set gets all roles, until the step has found its storage nodes empty. */
  private Shape.Shared shared(Founding founding, Optional<StatefulSet> journal) {
    if (!founding.compact()) {
      return Shape.Shared.NO;
    }
    if (spec.wantsCompact() || journal.filter(ObservedShape::isJournalAlone).isEmpty()) {
      return Shape.Shared.YES;
    }
    return RollStep.settled(journal.get()) ? Shape.Shared.NO : Shape.Shared.ENDING;
  }

  static boolean isJournalAlone(StatefulSet journal) {
    return AdmittedPods.arguments(journal).contains(JOURNAL_ALONE);
  }

  /** From a new image in the resource until all Pods have it, also while their set is recreated. */
  private boolean triesImage() {
    boolean hasBegun = deployment(Component.QUERY).isPresent();
    return (hasBegun && set(Component.JOURNAL).isEmpty())
        || sets.values().stream()
            .anyMatch(set ->
                !AdmittedPods.image(set.getSpec().getTemplate()).equals(spec.image())
                    || (hasBegun && !RollStep.settled(set)));
  }

  /** Whether a set has a size, and does not grow. */
  static boolean restsAt(StatefulSet set, int size) {
    return set.getSpec().getReplicas() == size && !isMarkedAsGrowing(set);
  }

  private static boolean isMarkedAsGrowing(StatefulSet set) {
    return set.getMetadata().getAnnotations().containsKey(Labels.GROWING);
  }
}
