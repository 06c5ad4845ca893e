package io.vecraft.operator.cluster.etcd;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.layout.Shape;
import io.vecraft.operator.control.Identity;
import io.vecraft.operator.engine.OpsPorts;
import io.vecraft.operator.etcd.EtcdMembers;
import io.vecraft.operator.etcd.MemberPlan;
import io.vecraft.operator.etcd.MemberPod;
import io.vecraft.operator.etcd.MemberStart;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces and adds members of a managed etcd, as {@link MemberPlan} decides. */
public final class EtcdStep {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdStep.class);

  private final ClusterNames names;
  private final Component group;
  private final int wanted;
  private final Optional<StatefulSet> set;
  private final Supplier<List<Pod>> pods;
  private final EtcdStart configured;

  /**
   * For one pass.
   *
   * @param set of the members, from a cache
   * @param pods reads their Pods
   */
  public EtcdStep(
      KubernetesClient client,
      ClusterNames names,
      Shape shape,
      Optional<StatefulSet> set,
      Supplier<List<Pod>> pods) {
    this.names = names;
    this.group = shape.founding().etcdPods();
    this.wanted = shape.etcdMembers();
    this.set = set;
    this.pods = pods;
    this.configured = new EtcdStart(client, names);
  }

  /**
   * Runs the step.
   *
   * @param connector connects to etcd
   * @param identity the operator's certificate for etcd
   * @param report receives a description of each replacement
   * @return Pod of the member that has lost its data and is not ready yet
   */
  public Optional<String> run(
      EtcdMembers.Connector connector, Supplier<Identity> identity, Consumer<String> report) {
    Optional<EtcdStart.Configured> known = configured.read();
    var complete = new EtcdStart.Configured(new MemberStart.Refuse(), wanted);
    if (isReady() && known.equals(Optional.of(complete))) {
      return configure(complete.start(), wanted, List.of());
    }
    List<Pod> all = pods.get();
    EtcdStart.Configured now = current(known, all);
    int count = now.members();
    List<MemberPod> members =
        all.stream()
            .filter(pod -> names.pods(group, count).contains(pod.getMetadata().getName()))
            .map(this::member)
            .toList();
    Supplier<EtcdMembers> connection =
        () ->
            connector.connect(
                EtcdAccess.managed(names).endpoints().stream().map(URI::create).toList(),
                Optional.of(identity.get()));
    return switch (MemberPlan.of(now.start(), count, wanted, members)) {
      case MemberPlan.Nothing() -> configure(now.start(), count, members);
      case MemberPlan.Start(MemberStart next) -> configure(next, count, members);
      case MemberPlan.Replace(String pod) -> {
        LOG.info("replacing etcd member {}/{}, which has no data", names.namespace(), pod);
        try (EtcdMembers etcd = connection.get()) {
          etcd.replace(EtcdObjects.peer(names, group, pod), count);
        }
        report.accept("etcd member %s has lost its data and joins as a new member".formatted(pod));
        yield configure(new MemberStart.Join(pod), count, members);
      }
      case MemberPlan.Grow() -> {
        String pod = names.pods(group, count + 1).getLast();
        LOG.info("adding etcd member {}/{}", names.namespace(), pod);
        try (EtcdMembers etcd = connection.get()) {
          etcd.grow(EtcdObjects.peer(names, group, pod));
        }
        yield configure(new MemberStart.Learn(pod), count + 1, members);
      }
      case MemberPlan.Promote(String pod) -> {
        try (EtcdMembers etcd = connection.get()) {
          boolean votes = etcd.letVote(EtcdObjects.peer(names, group, pod));
          yield configure(votes ? new MemberStart.Refuse() : now.start(), count, members);
        }
      }
    };
  }

  private MemberPod member(Pod pod) {
    return group == Component.ETCD
        ? MemberPod.of(pod)
        : MemberPod.ofSidecar(pod, one -> OpsPorts.isEtcdReady(one, Ports.ETCD_OPS));
  }

  private boolean isReady() {
    return set.map(StatefulSet::getStatus)
        .filter(status -> Integer.valueOf(wanted).equals(status.getReadyReplicas()))
        .isPresent();
  }

  /** A set that was deleted with its Pods begins again, as the runbook describes. */
  private EtcdStart.Configured current(Optional<EtcdStart.Configured> known, List<Pod> all) {
    var fresh = new EtcdStart.Configured(new MemberStart.Create(), wanted);
    if (set.isEmpty() && all.isEmpty()) {
      return fresh;
    }
    return known.orElseGet(() ->
        set.map(live ->
                new EtcdStart.Configured(
                    EtcdStart.of(live.getSpec().getTemplate().getMetadata()),
                    Math.max(1, live.getSpec().getReplicas())))
            .orElse(fresh));
  }

  private Optional<String> configure(MemberStart start, int count, List<MemberPod> members) {
    configured.write(start, EtcdObjects.members(names, group, count));
    return switch (start) {
      case MemberStart.Create(), MemberStart.Learn(String _) -> Optional.empty();
      case MemberStart.Refuse() ->
          members.stream().filter(MemberPod::lost).map(MemberPod::name).findFirst();
      case MemberStart.Join(String pod) -> Optional.of(pod);
    };
  }
}
