package io.vecraft.operator.cluster.etcd;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.operator.cluster.etcd.EtcdStart.Configured;
import io.vecraft.operator.cluster.layout.Quorum;
import io.vecraft.operator.etcd.EtcdMembers;
import io.vecraft.operator.etcd.MemberPlan;
import io.vecraft.operator.etcd.MemberPod;
import io.vecraft.operator.etcd.MemberStart;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces and adds members of a managed etcd, as {@link MemberPlan} decides. */
public final class EtcdStep {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdStep.class);

  private final EtcdMembership membership;
  private final int wanted;
  private final int settled;
  private final boolean isGrowing;
  private final Optional<StatefulSet> set;
  private final int withData;

  /**
   * For one pass.
   *
   * @param set of the members, from a cache
   * @param withData the size at which that set mounts all claims that may hold data
   */
  public EtcdStep(
      EtcdMembership membership, Quorum quorum, Optional<StatefulSet> set, int withData) {
    this.membership = membership;
    this.wanted = Math.min(quorum.pods(), quorum.members());
    this.settled = quorum.settled();
    this.isGrowing = quorum.growing();
    this.set = set;
    this.withData = withData;
  }

  /**
   * Runs the step.
   *
   * @param report receives a description of each replacement
   * @return Pod of the member that has lost its data and is not ready yet
   */
  public Optional<String> run(Consumer<String> report) {
    Optional<Configured> known = membership.read();
    if (isReady() && known.equals(Optional.of(Configured.complete(wanted)))) {
      return configure(known.get().start(), wanted, List.of());
    }
    List<Pod> all = membership.pods();
    Configured now = current(known, all);
    List<MemberPod> members = members(all, now.members());
    Optional<Configured> listed = isInDoubt(now, members) ? membership.ask() : Optional.empty();
    if (listed.isPresent() && !listed.get().equals(now)) {
      return configure(listed.get().start(), listed.get().members(), List.of());
    }
    if (listed.isPresent() && hasMembersWithoutPods(now, all)) {
      Optional<String> refusal = membership.shrinkTo(wanted);
      if (refusal.isPresent()) {
        throw new IllegalStateException(refusal.get());
      }
      return Optional.empty();
    }
    int count = now.members();
    return switch (MemberPlan.of(now.start(), count, admitted(now, all), members)) {
      case MemberPlan.Nothing() -> {
        Optional<String> lost = configure(now.start(), count, members);
        requireMajority(now, all);
        yield lost;
      }
      case MemberPlan.Start(MemberStart next) ->
          configure(
              next,
              next instanceof MemberStart.Create
                  ? Quorum.oddFloor(now.start().voters(count))
                  : count,
              members);
      case MemberPlan.Replace(String pod) -> {
        LOG.info("replacing etcd member {}, which has no data", membership.peer(pod));
        try (EtcdMembers etcd = membership.connect()) {
          etcd.replace(membership.peer(pod), count);
        }
        report.accept("etcd member %s has lost its data and joins as a new member".formatted(pod));
        yield configure(new MemberStart.Join(pod), count, members);
      }
      case MemberPlan.Grow() -> {
        String pod = membership.podNames(count + 1).getLast();
        LOG.info("adding etcd member {}", membership.peer(pod));
        try (EtcdMembers etcd = membership.connect()) {
          etcd.grow(membership.peer(pod));
        }
        yield configure(new MemberStart.Learn(pod), count + 1, members);
      }
      case MemberPlan.Promote(String pod) -> {
        requireMajority(now, all);
        requireNoFormerData(pod, all);
        try (EtcdMembers etcd = membership.connect()) {
          boolean votes = etcd.letVote(membership.peer(pod));
          yield configure(votes ? new MemberStart.Refuse() : now.start(), count, members);
        }
      }
    };
  }

  /**
   * Claims that were annotated by hand may record fewer Pods than a growth had given members. Those
   * would never return, and etcd could spare no further one.
   */
  private boolean hasMembersWithoutPods(Configured now, List<Pod> all) {
    return !isGrowing && now.members() > wanted && isReady() && all.size() == wanted;
  }

  /** Only a person can bring back a majority of the voters that have lost their data. */
  private void requireMajority(Configured now, List<Pod> all) {
    int voters = now.start().voters(now.members());
    List<String> lost =
        members(all, voters).stream().filter(MemberPod::lost).map(MemberPod::name).toList();
    if (2 * lost.size() >= voters
        && first(all, voters).stream().filter(MemberPod::hasRun).count() == voters) {
      throw new IllegalStateException(
          "etcd has no majority without the lost data of %s: recreate etcd"
              .formatted(String.join(", ", lost)));
    }
  }

  /** A revert leaves such data if it keeps a claim, or if the journal grows at its last moment. */
  private static void requireNoFormerData(String learner, List<Pod> all) {
    if (all.stream()
        .anyMatch(
            pod -> pod.getMetadata().getName().equals(learner) && MemberPod.wasRemoved(pod))) {
      throw new IllegalStateException(
          ("Pod %s has the data of a member that etcd has removed: delete only etcd's data on its"
                  + " volume, and then the Pod")
              .formatted(learner));
    }
  }

  /** A missing Pod may have its data. */
  private List<MemberPod> members(List<Pod> all, int count) {
    return membership.podNames(count).stream()
        .map(name ->
            all.stream()
                .filter(pod -> pod.getMetadata().getName().equals(name))
                .findFirst()
                .map(membership::member)
                .orElseGet(() -> new MemberPod(name, MemberPod.State.AWAY)))
        .toList();
  }

  private List<Pod> first(List<Pod> all, int count) {
    List<String> names = membership.podNames(count);
    return all.stream().filter(pod -> names.contains(pod.getMetadata().getName())).toList();
  }

  /** The claims of an unfinished growth do not show which of their Pods have become members. */
  private boolean isInDoubt(Configured now, List<MemberPod> members) {
    long ready = members.stream().filter(MemberPod::ready).count();
    return now.start() instanceof MemberStart.Refuse
        && now.members() > settled
        && ready > 0
        && ready < now.members();
  }

  /**
   * The size to which etcd may grow now. An even number of voters needs a new Pod for its majority,
   * so etcd leaves an odd number only when all new Pods have run with their volumes.
   */
  private int admitted(Configured now, List<Pod> all) {
    int voters = now.start().voters(now.members());
    boolean haveRun = first(all, wanted).stream().filter(MemberPod::hasRun).count() == wanted;
    return Math.min(wanted, haveRun ? wanted : voters | 1);
  }

  private boolean isReady() {
    return set.map(StatefulSet::getStatus)
        .filter(status -> Integer.valueOf(wanted).equals(status.getReadyReplicas()))
        .isPresent();
  }

  /**
   * A set that was deleted with its Pods and claims begins again, as the runbook describes. Members
   * with data ignore their configuration, so others must not found a second etcd beside them.
   */
  private Configured current(Optional<Configured> known, List<Pod> all) {
    if (set.isEmpty() && all.isEmpty() && withData == 0) {
      return new Configured(new MemberStart.Create(), settled);
    }
    return known.orElseGet(() -> {
      MemberStart earlier =
          set.map(live -> EtcdStart.of(live.getSpec().getTemplate().getMetadata()))
              .orElseGet(MemberStart.Create::new);
      int count = Math.max(settled, withData);
      return earlier instanceof MemberStart.Create && withData > 0
          ? Configured.complete(count)
          : new Configured(earlier, count);
    });
  }

  private Optional<String> configure(MemberStart start, int count, List<MemberPod> members) {
    membership.write(new Configured(start, count));
    return switch (start) {
      case MemberStart.Create(), MemberStart.Learn(String _) -> Optional.empty();
      case MemberStart.Refuse() ->
          members.stream().filter(MemberPod::lost).map(MemberPod::name).findFirst();
      case MemberStart.Join(String pod) -> Optional.of(pod);
    };
  }
}
