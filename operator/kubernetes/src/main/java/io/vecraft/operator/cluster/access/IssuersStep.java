package io.vecraft.operator.cluster.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.vecraft.crd.cluster.AuthenticationSpec;
import io.vecraft.crd.cluster.IssuerSpec;
import io.vecraft.operator.apply.Applier;
import io.vecraft.operator.apply.Refusals;
import io.vecraft.operator.cluster.access.IssuerFiles.ApiServer;
import io.vecraft.operator.cluster.layout.ClusterNames;
import java.util.Optional;

/**
 * Writes the ConfigMap with the issuers of a cluster. It copies the public keys of the API server,
 * so that gateways need neither a token of Kubernetes nor a way to it.
 */
public final class IssuersStep {
  private static final String DISCOVERY = "/.well-known/openid-configuration";

  /** The address in the discovery document may be one that Pods cannot reach. */
  private static final String KEYS = "/openid/v1/jwks";

  private IssuersStep() {}

  /**
   * Runs the step. If the API server does not give its keys, the earlier ones stay, the other
   * settings are written, and then it fails.
   */
  public static void run(KubernetesClient client, ClusterNames names, AuthenticationSpec spec) {
    if (spec.trusted().isEmpty()) {
      return;
    }
    Optional<ConfigMap> live =
        Optional.ofNullable(
            client.configMaps().inNamespace(names.namespace()).withName(names.issuers()).get());
    Optional<ApiServer> server = live.flatMap(ApiServer::in);
    try {
      if (spec.trusted().stream().anyMatch(i -> i.kind() == IssuerSpec.Kind.KUBERNETES)) {
        server =
            Optional.of(
                new ApiServer(
                    read(client, DISCOVERY, "/issuer").path("issuer").asText(),
                    read(client, KEYS, "/keys/0").toString()));
      }
    } finally {
      new Applier(client).apply(IssuerFiles.configMap(names, spec, server), live);
    }
  }

  private static JsonNode read(KubernetesClient client, String path, String needed) {
    String reason;
    try {
      String text = client.raw(path);
      JsonNode document =
          client.getKubernetesSerialization().unmarshal(text == null ? "{}" : text, JsonNode.class);
      if (!document.at(needed).isMissingNode()) {
        return document;
      }
      reason = "it does not serve that document";
    } catch (KubernetesClientException e) {
      reason =
          Refusals.message(e)
              + "; the operator needs the ClusterRole system:service-account-issuer-discovery";
    }
    throw new IllegalStateException(path + " of the API server cannot be read: " + reason);
  }
}
