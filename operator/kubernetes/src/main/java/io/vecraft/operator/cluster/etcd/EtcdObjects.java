package io.vecraft.operator.cluster.etcd;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.GatewayServiceSpec;
import io.vecraft.crd.cluster.ManagedEtcdSpec;
import io.vecraft.crd.cluster.PodSettings;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Component;
import io.vecraft.operator.cluster.layout.PodGroup;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.pods.Networks;
import io.vecraft.operator.cluster.pods.PodCustomization;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.cluster.pods.Workloads;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** The etcd of a cluster: mutual TLS on both ports, members found by the names of their Pods. */
public final class EtcdObjects {
  private static final int PROBE_SECONDS = 5;
  private static final int START_SECONDS = 2;
  private static final int START_FAILURES = 150;
  private static final int FAILURES = 3;
  private static final int LIVE_FAILURES = 8;

  private EtcdObjects() {}

  public static Stream<HasMetadata> of(
      ClusterNames names,
      ClusterSpec spec,
      ManagedEtcdSpec etcd,
      EtcdTemplate template,
      List<PodGroup> clients) {
    return Stream.concat(
        Stream.of(
            Networks.headless(
                names,
                Component.ETCD,
                Networks.port("client", Ports.ETCD_CLIENT),
                Networks.port("peer", Ports.ETCD_PEER)),
            Networks.service(
                names,
                Component.ETCD,
                names.etcdClient(),
                GatewayServiceSpec.DEFAULT,
                Networks.port("client", Ports.ETCD_CLIENT)),
            Workloads.statefulSet(
                names,
                Component.ETCD,
                etcd.replicas(),
                etcd.volume(),
                spec.deletionPolicy(),
                PodCustomization.of(
                    marked(
                        PodParts.template(
                            names, Component.ETCD, container(names, etcd), volumes(names)),
                        template),
                    Optional.ofNullable(spec.pods())
                        .map(EtcdObjects::withoutVariables)
                        .orElse(null),
                    etcd.pods())),
            Networks.alsoFrom(
                template.operator(),
                Ports.ETCD_CLIENT,
                Networks.policy(
                    names,
                    Component.ETCD,
                    Networks.from(names, clients, Ports.ETCD_CLIENT),
                    Networks.from(
                        names, List.of(Component.ETCD), Ports.ETCD_CLIENT, Ports.ETCD_PEER),
                    Networks.fromAnywhere(Ports.ETCD_OPS)))),
        Networks.budget(names, Component.ETCD, etcd.replicas(), (etcd.replicas() - 1) / 2));
  }

  /** Variables of the cluster are for processes of Vecraft. */
  private static PodSettings withoutVariables(PodSettings all) {
    return new PodSettings(
        all.imagePullSecrets(),
        all.nodeSelector(),
        all.tolerations(),
        all.affinity(),
        all.priorityClassName(),
        all.labels(),
        all.annotations(),
        null,
        all.platformUser(),
        null,
        null);
  }

  private static PodTemplateSpec marked(PodTemplateSpec pod, EtcdTemplate template) {
    template
        .trust()
        .ifPresent(mark -> pod.getMetadata().setAnnotations(Map.of(Labels.TRUST, mark)));
    return pod;
  }

  private static List<Volume> volumes(ClusterNames names) {
    return List.of(PodParts.secret("tls", names.certificate(Component.ETCD)), PodParts.scratch());
  }

  private static Container container(ClusterNames names, ManagedEtcdSpec etcd) {
    String self = "$(POD_NAME)." + names.dns(names.of(Component.ETCD));
    return PodParts.withResources(
        new ContainerBuilder()
            .withName(Component.ETCD.text())
            .withImage(etcd.image())
            .withImagePullPolicy("IfNotPresent")
            .withCommand("/usr/local/bin/etcd")
            .withArgs(
                List.of(
                    "--name=$(POD_NAME)",
                    "--data-dir=" + PodParts.DATA + "/etcd",
                    "--listen-client-urls=https://0.0.0.0:" + Ports.ETCD_CLIENT,
                    "--advertise-client-urls=https://" + self + ":" + Ports.ETCD_CLIENT,
                    "--listen-peer-urls=https://0.0.0.0:" + Ports.ETCD_PEER,
                    "--initial-advertise-peer-urls=https://" + self + ":" + Ports.ETCD_PEER,
                    "--initial-cluster-token=" + names.cluster() + "-" + names.uid(),
                    "--listen-metrics-urls=http://0.0.0.0:" + Ports.ETCD_OPS,
                    "--cert-file=" + PodParts.TLS + "/tls.crt",
                    "--key-file=" + PodParts.TLS + "/tls.key",
                    "--trusted-ca-file=" + PodParts.TLS + "/ca.crt",
                    "--client-cert-auth",
                    "--peer-cert-file=" + PodParts.TLS + "/tls.crt",
                    "--peer-key-file=" + PodParts.TLS + "/tls.key",
                    "--peer-trusted-ca-file=" + PodParts.TLS + "/ca.crt",
                    "--peer-client-cert-auth",
                    "--auto-compaction-mode=periodic",
                    "--auto-compaction-retention=1h",
                    "--log-level=warn"))
            .withEnv(PodParts.fromPod("POD_NAME", "metadata.name"))
            .addNewEnvFrom()
            .withNewConfigMapRef()
            .withName(names.etcdStart())
            .endConfigMapRef()
            .endEnvFrom()
            .withPorts(
                PodParts.port("client", Ports.ETCD_CLIENT),
                PodParts.port("peer", Ports.ETCD_PEER),
                PodParts.port("ops", Ports.ETCD_OPS))
            .withStartupProbe(
                PodParts.probe("/readyz", Ports.ETCD_OPS, START_SECONDS, START_FAILURES))
            .withLivenessProbe(
                PodParts.probe("/livez", Ports.ETCD_OPS, PROBE_SECONDS, LIVE_FAILURES))
            .withReadinessProbe(PodParts.probe("/readyz", Ports.ETCD_OPS, PROBE_SECONDS, FAILURES))
            .withSecurityContext(PodParts.containerSecurity())
            // Shows why etcd has ended, which MemberPod reads.
            .withTerminationMessagePolicy("FallbackToLogsOnError")
            .withVolumeMounts(
                PodParts.mount(PodParts.DATA_VOLUME, PodParts.DATA, false),
                PodParts.mount("tls", PodParts.TLS, true),
                PodParts.mount("tmp", "/tmp", false))
            .build(),
        etcd.resources(),
        Component.ETCD);
  }

  /** URLs of all members for other members, by the names of their Pods. */
  static SequencedMap<String, URI> members(ClusterNames names, ManagedEtcdSpec etcd) {
    var members = new LinkedHashMap<String, URI>();
    names.pods(Component.ETCD, etcd.replicas()).forEach(pod -> members.put(pod, peer(names, pod)));
    return members;
  }

  /** The URL of a member for other members. */
  static URI peer(ClusterNames names, String pod) {
    return URI.create("https://" + names.podDns(Component.ETCD, pod) + ":" + Ports.ETCD_PEER);
  }
}
