package io.vecraft.operator.cluster.topology;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.operator.apply.AdmittedPods;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.Founding;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.rollout.RollStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The {@link Shape} with which a pass begins, as a pure function of the resource and its objects.
 * It adds Pods and roles, which is always safe. Only the {@link TopologyStep} takes them away.
 *
 * @param sets by name
 * @param deployments by name
 * @param claims reads those of the cluster, which is needed only while a set is missing
 */
public record ObservedShape(
    ClusterSpec spec,
    ClusterNames names,
    Map<String, StatefulSet> sets,
    Map<String, Deployment> deployments,
    Supplier<List<PersistentVolumeClaim>> claims) {

  /** The argument of Pods that have given up the other roles. */
  public static final String JOURNAL_ALONE = "--roles=journal";

  public Shape shape() {
    Optional<StatefulSet> journal = set(Component.JOURNAL);
    Founding founding = journal.flatMap(Founding::of).orElseGet(this::foundingOfClaims);
    int nodes = Math.max(founding.members(), size(Component.JOURNAL, spec.journal().replicas()));
    boolean compact = founding.compact() && spec.wantsCompact();
    Shape.Shared shared = shared(founding, journal);
    return new Shape(
        founding,
        nodes,
        founding.compact() ? nodes : etcdMembers(),
        shared,
        !compact || deployment(Component.GATEWAY).isPresent(),
        compact && triesImage(),
        journal.filter(set -> isGrowing(set, nodes)).isPresent(),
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

  /** Those of the journal's Pods. */
  List<PersistentVolumeClaim> journalClaims() {
    return claims.get().stream().filter(claim -> ordinal(claim, Component.JOURNAL) >= 0).toList();
  }

  private int ordinal(PersistentVolumeClaim claim, Component component) {
    String prefix = PodParts.DATA_VOLUME + "-" + names.of(component) + "-";
    return IntStream.range(0, Shape.JOURNAL_NODES_MAX)
        .filter(n -> claim.getMetadata().getName().equals(prefix + n))
        .filter(_ -> !claim.isMarkedForDeletion())
        .findFirst()
        .orElse(-1);
  }

  private Founding foundingOfClaims() {
    List<PersistentVolumeClaim> left = journalClaims();
    return left.stream()
        .flatMap(claim -> Founding.recordedIn(claim).stream())
        .findFirst()
        .orElseGet(() ->
            left.isEmpty() ? Founding.of(spec) : new Founding(false, spec.journal().replicas()));
  }

  private int etcdMembers() {
    return spec.etcd().managed() == null ? 0 : size(Component.ETCD, spec.etcd().members());
  }

  /** The wanted size of a quorum, or the larger one that it has had. */
  private int size(Component component, int wanted) {
    int there =
        set(component)
            .map(set -> set.getSpec().getReplicas())
            .orElseGet(() ->
                claims.get().stream()
                    .mapToInt(claim -> ordinal(claim, component) + 1)
                    .max()
                    .orElse(0));
    // A quorum has an odd size, also while its last claim is missing.
    return Math.max(wanted, there | 1);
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

  /** From a new image in the resource until all Pods have it. */
  private boolean triesImage() {
    boolean hasBegun = deployment(Component.QUERY).isPresent();
    return sets.values().stream()
        .anyMatch(set ->
            !AdmittedPods.image(set.getSpec().getTemplate()).equals(spec.image())
                || (hasBegun && !RollStep.settled(set)));
  }

  private static boolean isGrowing(StatefulSet journal, int nodes) {
    return journal.getSpec().getReplicas() < nodes
        || journal.getMetadata().getAnnotations().containsKey(Labels.GROWING);
  }
}
