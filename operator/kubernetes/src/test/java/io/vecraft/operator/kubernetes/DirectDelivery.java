package io.vecraft.operator.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Applies manifests as {@code kubectl} does, and judges them by the rules of kstatus. */
final class DirectDelivery implements Delivery {
  private final KubernetesClient client;
  private final String namespace;
  private final List<String> commits = new ArrayList<>();
  private List<GenericKubernetesResource> applied = List.of();

  DirectDelivery(OneNode node, String namespace) {
    this.client = node.client();
    this.namespace = namespace;
  }

  @Override
  public void commit(String manifests) {
    commits.add(manifests);
    apply();
  }

  @Override
  public void revert() {
    commits.removeLast();
    apply();
  }

  private void apply() {
    client
        .resource(
            new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build())
        .serverSideApply();
    List<GenericKubernetesResource> wanted =
        Stream.of(commits.getLast().split("(?m)^---\n"))
            .map(text ->
                client
                    .getKubernetesSerialization()
                    .unmarshal(text, GenericKubernetesResource.class))
            .toList();
    // Pruning comes first, as in Argo CD by default, which is the harder order for a rename.
    applied.stream()
        .filter(old -> wanted.stream().noneMatch(one -> name(one).equals(name(old))))
        .forEach(old -> client.resource(old).delete());
    applied =
        wanted.stream()
            .map(one -> client.resource(one).inNamespace(namespace).serverSideApply())
            .toList();
  }

  private static String name(HasMetadata one) {
    return one.getKind() + "/" + one.getMetadata().getName();
  }

  @Override
  public void awaitHealthy() {
    apply();
    OneNode.await(
        "all resources are current",
        () ->
            states()
                .allMatch(is ->
                    is.contains("Ready")
                        && !is.contains("Stalled")
                        && !is.contains("Reconciling")));
  }

  @Override
  public void awaitDegraded() {
    OneNode.await("a resource has failed", () -> states().anyMatch(is -> is.contains("Stalled")));
  }

  /** The true conditions of each resource, for its present generation. */
  private Stream<List<String>> states() {
    return applied.stream()
        .filter(one -> one.getApiVersion().startsWith("vecraft.io/"))
        .map(one ->
            client
                .getKubernetesSerialization()
                .convertValue(client.resource(one).get(), JsonNode.class))
        .map(one ->
            one.at("/status/conditions")
                .valueStream()
                .filter(c ->
                    c.path("status").asText().equals("True")
                        && one.at("/status/observedGeneration").asLong()
                            == one.at("/metadata/generation").asLong())
                .map(c -> c.path("type").asText())
                .toList());
  }
}
