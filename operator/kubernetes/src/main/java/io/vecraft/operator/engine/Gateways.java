package io.vecraft.operator.engine;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.crd.cluster.ClusterStatus;
import io.vecraft.crd.cluster.GatewayTlsSpec;
import io.vecraft.crd.cluster.PodsStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.pki.PkiException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;

/** Finds the gateways of a cluster by its resource. */
public final class Gateways {
  private Gateways() {}

  /** The name of the Secret with the operator's certificate for clients. */
  public static String publicCertificate(String cluster) {
    return cluster + "-gateway-public";
  }

  /** The name of the Secret with the operator's own key. */
  public static String operatorKey(String cluster) {
    return cluster + "-operator-key";
  }

  /** Whether a Secret has the operator's own key. */
  public static boolean hasKey(Optional<Secret> secret) {
    return OperatorKeys.key(secret).isPresent();
  }

  /**
   * The gateways of a cluster, with the operator's key or the first key; empty while the status
   * does not name them, none of a new cluster is ready, or both keys are missing.
   *
   * @param owner name of the resource that owns collections
   * @throws GatewayException when the trusted certificate is unavailable
   */
  public static Optional<Gateway> of(KubernetesClient client, VecraftCluster cluster, String owner)
      throws GatewayException {
    if (cluster.getSpec().stops()) {
      throw new GatewayException(
          "VecraftCluster " + cluster.getMetadata().getName() + " is stopped");
    }
    Optional<ClusterStatus> status = Optional.ofNullable(cluster.getStatus());
    Optional<String> endpoint = status.map(ClusterStatus::endpoint);
    Optional<String> first = status.map(ClusterStatus::bootstrapKeySecret);
    if (endpoint.isEmpty() || first.isEmpty() || hasNotBegun(status.orElseThrow())) {
      return Optional.empty();
    }
    var keys =
        new OperatorKeys(
            client,
            cluster.getMetadata().getNamespace(),
            operatorKey(cluster.getMetadata().getName()),
            first.get());
    Optional<String> key = keys.key();
    if (key.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Gateway(
            connections(client, cluster, endpoint.get()),
            endpoint.get(),
            key.get(),
            keys::insteadOf,
            owner));
  }

  /** Until a new Service is routed, a call to it, with its key, may reach something else. */
  private static boolean hasNotBegun(ClusterStatus status) {
    PodsStatus pods = status.pods();
    return status.release() == null
        && pods != null
        && String.valueOf(pods.gateway() == null ? pods.journal() : pods.gateway())
            .startsWith("0/");
  }

  private static HttpClient connections(
      KubernetesClient client, VecraftCluster cluster, String endpoint) throws GatewayException {
    Optional<GatewayTlsSpec> https = cluster.getSpec().gateway().https();
    if (https.isEmpty() || endpoint.startsWith("http:")) {
      return Connections.plain();
    }
    String name = https.get().given().orElse(publicCertificate(cluster.getMetadata().getName()));
    Secret secret =
        client.secrets().inNamespace(cluster.getMetadata().getNamespace()).withName(name).get();
    return trusting(https.get(), name, Optional.ofNullable(secret));
  }

  /**
   * A client for gateways with the certificate of a Secret. A given certificate may have other
   * names than the Service's and any signer: exactly this certificate is trusted. For a certificate
   * of the operator, its authority is trusted, so that gateways may still present the one before a
   * renewal.
   *
   * @param name of the Secret
   * @throws GatewayException when the Secret is missing or invalid
   */
  static HttpClient trusting(GatewayTlsSpec tls, String name, Optional<Secret> secret)
      throws GatewayException {
    return tls.given().isPresent()
        ? trusting(Connections::pinned, name, secret, "tls.crt")
        : trusting(Connections::trusting, name, secret, "ca.crt");
  }

  private static HttpClient trusting(
      Function<String, HttpClient> connections, String name, Optional<Secret> secret, String entry)
      throws GatewayException {
    String value =
        secret
            .map(Secret::getData)
            .map(data -> data.get(entry))
            .orElseThrow(
                () -> new GatewayException("Secret " + name + " has no entry '" + entry + "' yet"));
    try {
      return connections.apply(
          new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
    } catch (PkiException | IllegalArgumentException e) {
      String why =
          Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse(e.getMessage());
      throw new GatewayException(
          "the certificate in Secret %s cannot be read: %s: %s".formatted(name, entry, why));
    }
  }
}
