package io.vecraft.operator.cluster.etcd;

import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ExternalEtcdSpec;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.pods.PodParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How the processes of a cluster reach etcd.
 *
 * @param endpoints client URLs
 * @param namespace prefix of the cluster's keys
 * @param arguments that configure this
 * @param secrets Secrets to mount, in addition to the process's certificate
 */
public record EtcdAccess(
    List<String> endpoints, String namespace, List<String> arguments, List<Mounted> secrets) {
  /** The name of a member within its Pod. */
  public static final String SIDECAR = "localhost";

  private static final String TLS = "/etc/vecraft/etcd";
  private static final String USER = "/etc/vecraft/etcd-user";

  /** A Secret as files of a directory. */
  public record Mounted(String volume, String secret, String directory) {}

  public static EtcdAccess of(ClusterSpec spec, ClusterNames names) {
    return Optional.ofNullable(spec.etcd().external())
        .map(external -> external(external, names))
        .orElseGet(() -> managed(names));
  }

  /** For a process beside a member: the Service lists only Pods that are ready. */
  public static EtcdAccess ofSidecar(ClusterNames names) {
    return managed(names, SIDECAR);
  }

  static EtcdAccess managed(ClusterNames names) {
    return managed(names, names.dns(names.etcdClient()));
  }

  private static EtcdAccess managed(ClusterNames names, String host) {
    List<String> endpoints = List.of("https://" + host + ":" + Ports.ETCD_CLIENT);
    List<String> arguments = arguments(endpoints, names);
    arguments.add("--etcd-ca=" + PodParts.TLS + "/ca.crt");
    arguments.add("--etcd-cert=" + PodParts.TLS + "/tls.crt");
    arguments.add("--etcd-key=" + PodParts.TLS + "/tls.key");
    return new EtcdAccess(endpoints, namespace(names), List.copyOf(arguments), List.of());
  }

  private static EtcdAccess external(ExternalEtcdSpec external, ClusterNames names) {
    List<String> arguments = arguments(external.endpoints(), names);
    var secrets = new ArrayList<Mounted>();
    if (external.tlsSecret() != null) {
      arguments.add("--etcd-ca=" + TLS + "/ca.crt");
      arguments.add("--etcd-cert=" + TLS + "/tls.crt");
      arguments.add("--etcd-key=" + TLS + "/tls.key");
      secrets.add(new Mounted("etcd-tls", external.tlsSecret(), TLS));
    }
    if (external.userSecret() != null) {
      arguments.add("--etcd-user=$(ETCD_USER)");
      arguments.add("--etcd-password-file=" + USER + "/password");
      secrets.add(new Mounted("etcd-user", external.userSecret(), USER));
    }
    return new EtcdAccess(
        external.endpoints(), namespace(names), List.copyOf(arguments), List.copyOf(secrets));
  }

  private static List<String> arguments(List<String> endpoints, ClusterNames names) {
    var arguments = new ArrayList<String>();
    arguments.add("--etcd=" + String.join(",", endpoints));
    arguments.add("--etcd-namespace=" + namespace(names));
    return arguments;
  }

  private static String namespace(ClusterNames names) {
    return "/vecraft/" + names.namespace() + "/" + names.cluster() + "/";
  }
}
