package io.vecraft.operator.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import java.net.InetAddress;
import java.util.Map;

/** The forwarded ports of all tests. They listen on loopback only. */
final class ForwardedPorts {
  private ForwardedPorts() {}

  /** Forwards a free local port to a port of one of the Service's Pods. */
  static LocalPortForward toService(
      KubernetesClient client, String namespace, String service, int port) {
    Map<String, String> selector =
        client.services().inNamespace(namespace).withName(service).get().getSpec().getSelector();
    Pod pod =
        client.pods().inNamespace(namespace).withLabels(selector).list().getItems().getFirst();
    return toPod(client, pod, port);
  }

  static LocalPortForward toPod(KubernetesClient client, Pod pod, int port) {
    return toPod(client, pod.getMetadata().getNamespace(), pod.getMetadata().getName(), port);
  }

  static LocalPortForward toPod(KubernetesClient client, String namespace, String pod, int port) {
    return client
        .pods()
        .inNamespace(namespace)
        .withName(pod)
        .portForward(port, InetAddress.getLoopbackAddress(), 0);
  }
}
