package io.vecraft.operator.cluster.layout;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.engine.Gateways;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Names and addresses of a cluster's objects and processes. Names never change: volumes are found
 * by them.
 *
 * @param namespace of the cluster
 * @param cluster name of the resource
 * @param uid of the resource
 * @param domain of the Kubernetes cluster's DNS
 */
public record ClusterNames(String namespace, String cluster, String uid, String domain) {

  public static ClusterNames of(VecraftCluster resource, String domain) {
    return new ClusterNames(
        resource.getMetadata().getNamespace(),
        resource.getMetadata().getName(),
        resource.getMetadata().getUid(),
        domain);
  }

  /** Of the StatefulSet or Deployment, its Service, its PodDisruptionBudget, its NetworkPolicy. */
  public String of(PodGroup part) {
    return cluster + "-" + part.text();
  }

  public String etcdClient() {
    return cluster + "-etcd-client";
  }

  /** Secret with the certificate of these Pods. */
  public String certificate(PodGroup part) {
    return of(part.component()) + "-certificate";
  }

  /** Secret with the certificate for clients. */
  public String publicCertificate() {
    return Gateways.publicCertificate(cluster);
  }

  /** ConfigMap with {@code EtcdStart}. */
  public String etcdStart() {
    return cluster + "-etcd-start";
  }

  /** ConfigMap with the roles of compact Pods while their cluster stops. */
  public String stop() {
    return cluster + "-stop";
  }

  /** The name of the storage node in a Pod of the journal. */
  public static String storageNodeIn(String pod) {
    return pod + "-storage";
  }

  /** ConfigMap with the issuers that the gateways trust. */
  public String issuers() {
    return cluster + "-issuers";
  }

  /** Resource of a partition of the journal. */
  public String partition(int number) {
    return cluster + "-partition-" + number;
  }

  /** Service over all Pods, for Prometheus. */
  public String metrics() {
    return cluster + "-metrics";
  }

  public String authority() {
    return cluster + "-authority";
  }

  public String bootstrapKey() {
    return cluster + "-bootstrap-key";
  }

  /** Secret with the operator's own key. */
  public String operatorKey() {
    return Gateways.operatorKey(cluster);
  }

  /** ConfigMap with the authority of the certificate for clients. */
  public String publicAuthority() {
    return cluster + "-gateway-ca";
  }

  /**
   * The name in every certificate of the cluster: Pods without a DNS name are reached by address.
   */
  public String internal() {
    return "internal." + cluster + "." + namespace + ".vecraft";
  }

  /** The fully qualified name of a Service. */
  public String dns(String service) {
    return service + "." + namespace + ".svc." + domain;
  }

  /** Names of the Pods of a StatefulSet. */
  public List<String> pods(PodGroup part, int replicas) {
    return IntStream.range(0, replicas).mapToObj(n -> of(part) + "-" + n).toList();
  }

  /** The DNS name of a Pod of a StatefulSet. */
  public String podDns(PodGroup part, String pod) {
    return pod + "." + dns(of(part));
  }

  /** Selector of the Pods; never changes. */
  public Map<String, String> selector(PodGroup part) {
    var labels = new TreeMap<>(Labels.ofInstance(cluster));
    labels.put(Labels.COMPONENT, part.text());
    return labels;
  }

  /** Labels of a component's objects. */
  public Map<String, String> labels(PodGroup part) {
    var labels = new TreeMap<>(selector(part));
    labels.put(Labels.MANAGED_BY, Labels.OPERATOR);
    return labels;
  }

  private OwnerReference owner() {
    return new OwnerReferenceBuilder()
        .withApiVersion("vecraft.io/v1alpha1")
        .withKind("VecraftCluster")
        .withName(cluster)
        .withUid(uid)
        .withController(true)
        .withBlockOwnerDeletion(true)
        .build();
  }

  /** Name, labels and owner of a component's object. */
  public ObjectMetaBuilder metadata(PodGroup part, String name) {
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace(namespace)
        .withLabels(labels(part))
        .withOwnerReferences(owner());
  }

  /** Name, labels and owner of an object of the cluster as a whole. */
  public ObjectMetaBuilder metadata(String name) {
    var labels = new TreeMap<>(Labels.ofInstance(cluster));
    labels.put(Labels.MANAGED_BY, Labels.OPERATOR);
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace(namespace)
        .withLabels(labels)
        .withOwnerReferences(owner());
  }
}
