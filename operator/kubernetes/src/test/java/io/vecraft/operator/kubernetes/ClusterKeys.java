package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The API keys of a cluster whose gateways use HTTPS. */
record ClusterKeys(KubernetesClient client, LiveCluster cluster) {
  String create(URI gateway, String name) throws IOException {
    try (var rest = new Rest(gateway, Optional.of(cluster.key()))) {
      await("the gateway answers", () -> rest.get("/v1/keys").status() == 200);
      String body = "{\"name\":\"%s\",\"grants\":[\"read\",\"write\",\"admin\"]}".formatted(name);
      return rest.send("POST", "/v1/keys", "", body).ok().path("key").asText();
    }
  }

  void checkNewKeyAtAnotherGateway() throws IOException {
    List<String> gateways = cluster.pods("gateway");
    try (var one = forward(gateways.getFirst());
        var other = forward(gateways.getLast())) {
      String key = create(endpoint(one), "new");
      try (var rest = new Rest(endpoint(other), Optional.of(key))) {
        assertThat(rest.get("/v1/keys").status()).as("a new key at another gateway").isEqualTo(200);
      }
    }
  }

  private LocalPortForward forward(String gateway) throws IOException {
    return ForwardedPorts.toPod(client, cluster.namespace(), gateway, 8750);
  }

  private static URI endpoint(LocalPortForward forward) {
    return URI.create("https://localhost:" + forward.getLocalPort());
  }

  void replaceFirst(List<URI> gateways) {
    String old = cluster.key();
    client.secrets().inNamespace(cluster.namespace()).withName("main-bootstrap-key").delete();
    await("another key", () -> !cluster.key().equals(old));
    for (URI gateway : gateways) {
      try (var before = new Rest(gateway, Optional.of(old));
          var after = new Rest(gateway, Optional.of(cluster.key()))) {
        await("the new key holds", () -> after.get("/v1/collections").status() == 200);
        await("the old key is refused", () -> before.get("/v1/collections").status() == 401);
      }
    }
    cluster.awaitSettled("the cluster with another key");
  }
}
