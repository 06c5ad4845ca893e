package io.vecraft.operator.cluster.etcd;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.ManagedEtcdSpec;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.control.Identity;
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

/** Replaces a member of a managed etcd that has lost its data, as {@link MemberPlan} decides. */
public final class EtcdStep {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdStep.class);

  private final ClusterNames names;
  private final ManagedEtcdSpec spec;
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
      ManagedEtcdSpec spec,
      Optional<StatefulSet> set,
      Supplier<List<Pod>> pods) {
    this.names = names;
    this.spec = spec;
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
    Optional<MemberStart> known = configured.read();
    if (isReady() && known.filter(MemberStart.Refuse.class::isInstance).isPresent()) {
      configure(new MemberStart.Refuse());
      return Optional.empty();
    }
    List<MemberPod> members = pods.get().stream().map(MemberPod::of).toList();
    MemberStart start = start(known, members);
    return switch (MemberPlan.of(start, spec.replicas(), members)) {
      case MemberPlan.Nothing() -> configure(start, members);
      case MemberPlan.Start(MemberStart next) -> configure(next, members);
      case MemberPlan.Replace(String pod) -> {
        LOG.info("replacing etcd member {}/{}, which has no data", names.namespace(), pod);
        try (EtcdMembers etcd =
            connector.connect(
                EtcdAccess.managed(names).endpoints().stream().map(URI::create).toList(),
                Optional.of(identity.get()))) {
          etcd.replace(EtcdObjects.peer(names, pod), spec.replicas());
        }
        report.accept("etcd member %s has lost its data and joins as a new member".formatted(pod));
        yield configure(new MemberStart.Join(pod), members);
      }
    };
  }

  private boolean isReady() {
    return set.map(StatefulSet::getStatus)
        .filter(status -> Integer.valueOf(spec.replicas()).equals(status.getReadyReplicas()))
        .isPresent();
  }

  /** A set that was deleted with its Pods begins again, as the runbook describes. */
  private MemberStart start(Optional<MemberStart> known, List<MemberPod> members) {
    return set.isEmpty() && members.isEmpty()
        ? new MemberStart.Create()
        : known.orElseGet(() ->
            set.map(s -> EtcdStart.of(s.getSpec().getTemplate().getMetadata()))
                .orElseGet(MemberStart.Create::new));
  }

  private void configure(MemberStart start) {
    configured.write(start, EtcdObjects.members(names, spec));
  }

  private Optional<String> configure(MemberStart start, List<MemberPod> members) {
    configure(start);
    return switch (start) {
      case MemberStart.Create() -> Optional.empty();
      case MemberStart.Refuse() ->
          members.stream().filter(MemberPod::lost).map(MemberPod::name).findFirst();
      case MemberStart.Join(String pod) -> Optional.of(pod);
    };
  }
}
