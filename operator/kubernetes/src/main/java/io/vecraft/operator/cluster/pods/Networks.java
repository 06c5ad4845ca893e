package io.vecraft.operator.cluster.pods;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPortBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.vecraft.crd.cluster.GatewayServiceSpec;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.OperatorPods;
import io.vecraft.operator.cluster.layout.PodGroup;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Services, network policies and disruption budgets. */
public final class Networks {
  private Networks() {}

  public static ServicePort port(String name, int number) {
    return new ServicePortBuilder()
        .withName(name)
        .withPort(number)
        .withNewTargetPort(number)
        .withProtocol("TCP")
        .build();
  }

  /** DNS names of the Pods of a StatefulSet, which need each other before they are ready. */
  public static Service headless(ClusterNames names, PodGroup part, ServicePort... ports) {
    return new ServiceBuilder()
        .withMetadata(names.metadata(part, names.of(part)).build())
        .withNewSpec()
        .withType("ClusterIP")
        .withClusterIP("None")
        .withPublishNotReadyAddresses(true)
        .withSelector(names.selector(part))
        .withPorts(ports)
        .endSpec()
        .build();
  }

  /** A Service for the ready Pods. */
  public static Service service(
      ClusterNames names,
      PodGroup part,
      String name,
      GatewayServiceSpec wanted,
      ServicePort... ports) {
    var metadata = names.metadata(part, name);
    if (!wanted.annotations().isEmpty()) {
      metadata.withAnnotations(wanted.annotations());
    }
    return new ServiceBuilder()
        .withMetadata(metadata.build())
        .withNewSpec()
        .withType(wanted.type().text())
        .withLoadBalancerClass(wanted.loadBalancerClass())
        .withLoadBalancerSourceRanges(wanted.loadBalancerSourceRanges())
        .withSelector(names.selector(part))
        .withPorts(ports)
        .endSpec()
        .build();
  }

  /** Admits these components to these ports. */
  public static NetworkPolicyIngressRule from(
      ClusterNames names, List<PodGroup> parts, int... ports) {
    return new NetworkPolicyIngressRuleBuilder()
        .withFrom(parts.stream().map(c -> peer(names, c)).toList())
        .withPorts(policyPorts(ports))
        .build();
  }

  /** The policy with access for the operator, where it needs that. */
  public static NetworkPolicy alsoFrom(
      Optional<OperatorPods> operator, int port, NetworkPolicy policy) {
    return operator
        .map(pods ->
            new NetworkPolicyBuilder(policy)
                .editSpec()
                .addToIngress(
                    new NetworkPolicyIngressRuleBuilder()
                        .withFrom(peer(pods))
                        .withPorts(policyPorts(port))
                        .build())
                .endSpec()
                .build())
        .orElse(policy);
  }

  private static NetworkPolicyPeer peer(OperatorPods pods) {
    return new NetworkPolicyPeerBuilder()
        .withNewNamespaceSelector()
        .addToMatchLabels("kubernetes.io/metadata.name", pods.namespace())
        .endNamespaceSelector()
        .withNewPodSelector()
        .withMatchLabels(pods.labels())
        .endPodSelector()
        .build();
  }

  /** Admits all clients to these ports. */
  public static NetworkPolicyIngressRule fromAnywhere(int... ports) {
    return new NetworkPolicyIngressRuleBuilder().withPorts(policyPorts(ports)).build();
  }

  private static NetworkPolicyPeer peer(ClusterNames names, PodGroup part) {
    return new NetworkPolicyPeerBuilder()
        .withNewPodSelector()
        .withMatchLabels(names.selector(part))
        .endPodSelector()
        .build();
  }

  private static List<NetworkPolicyPort> policyPorts(int... ports) {
    return IntStream.of(ports)
        .mapToObj(p -> new NetworkPolicyPortBuilder().withProtocol("TCP").withNewPort(p).build())
        .toList();
  }

  /** Restricts incoming connections to the given rules. Outgoing connections are not restricted. */
  public static NetworkPolicy policy(
      ClusterNames names, PodGroup part, NetworkPolicyIngressRule... rules) {
    return new NetworkPolicyBuilder()
        .withMetadata(names.metadata(part, names.of(part)).build())
        .withNewSpec()
        .withNewPodSelector()
        .withMatchLabels(names.selector(part))
        .endPodSelector()
        .withPolicyTypes("Ingress")
        .withIngress(rules)
        .endSpec()
        .build();
  }

  /**
   * Limits how many Pods a drain evicts at once. A component of one Pod has no budget, which would
   * block the drain of its node. An unready Pod can always be evicted, for the same reason.
   */
  public static Stream<PodDisruptionBudget> budget(
      ClusterNames names, PodGroup part, int replicas, int away) {
    var selector = new LabelSelectorBuilder().withMatchLabels(names.selector(part));
    return replicas < 2 ? Stream.empty() : Stream.of(budget(names, part, selector.build(), away));
  }

  /** The journal's budget, as one that allows one eviction among its Pods and those of storage. */
  public static PodDisruptionBudget budgetWithStorage(ClusterNames names) {
    var selector =
        new LabelSelectorBuilder()
            .withMatchLabels(Labels.ofInstance(names.cluster()))
            .addNewMatchExpression()
            .withKey(Labels.COMPONENT)
            .withOperator("In")
            .withValues(Component.JOURNAL.text(), Component.STORAGE.text())
            .endMatchExpression();
    return budget(names, Component.JOURNAL, selector.build(), 1);
  }

  private static PodDisruptionBudget budget(
      ClusterNames names, PodGroup part, LabelSelector selector, int away) {
    return new PodDisruptionBudgetBuilder()
        .withMetadata(names.metadata(part, names.of(part)).build())
        .withNewSpec()
        .withNewMaxUnavailable(away)
        .withUnhealthyPodEvictionPolicy("AlwaysAllow")
        .withSelector(selector)
        .endSpec()
        .build();
  }
}
