package io.vecraft.operator;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.okhttp.OkHttpClientFactory;
import io.vecraft.operator.status.Unreadable;

/** The operator's client of the Kubernetes API. */
final class ApiServer {
  /** Without pings, a watch at a server whose machine has vanished stays silent for minutes. */
  private static final long PING_MS = 5_000;

  private ApiServer() {}

  static KubernetesClient connect(Config config) {
    return new KubernetesClientBuilder()
        .withConfig(new ConfigBuilder(config).withWebsocketPingInterval(PING_MS).build())
        .withHttpClientFactory(new OkHttpClientFactory())
        .withKubernetesSerialization(Unreadable.tolerating())
        .build();
  }
}
