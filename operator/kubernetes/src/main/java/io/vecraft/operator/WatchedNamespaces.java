package io.vecraft.operator;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;
import io.vecraft.crd.cluster.VecraftCluster;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Those of the configured namespaces that exist, with the operator's rights in them. */
final class WatchedNamespaces {
  static final Duration CHECK_EVERY = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(WatchedNamespaces.class);

  private final KubernetesClient client;
  private final Set<String> wanted;
  private final Gauge missing;

  WatchedNamespaces(KubernetesClient client, Set<String> wanted, CollectorRegistry metrics) {
    this.client = client;
    this.wanted = wanted;
    missing =
        Gauge.build(
                "vecraft_operator_namespace_missing",
                "1 if a namespace of watchNamespaces cannot be watched")
            .labelNames("watched")
            .register(metrics);
  }

  /** Waits until there is one, because none would stand for all. */
  Set<String> await() {
    while (true) {
      Set<String> usable = wanted.stream().filter(this::isUsable).collect(Collectors.toSet());
      if (wanted.isEmpty() || !usable.isEmpty()) {
        return usable;
      }
      Uninterruptibles.sleepUninterruptibly(CHECK_EVERY);
    }
  }

  private boolean isUsable(String namespace) {
    try {
      client.resources(VecraftCluster.class).inNamespace(namespace).list();
      missing.labels(namespace).set(0);
      return true;
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      if (missing.labels(namespace).get() == 0) {
        LOG.warn("namespace {} is not served: it is missing, or lacks the chart's Role", namespace);
      }
      missing.labels(namespace).set(1);
      return false;
    }
  }
}
