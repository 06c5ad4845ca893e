package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.vecraft.crd.collection.Collection;
import io.vecraft.e2e.http.Rest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A collection that is created, changed and dropped through its resource. */
record CollectionLifecycle(KubernetesClient client, String namespace) {
  void run(ClusterLoad load) throws IOException {
    String path = "/v1/collections/notes";
    client
        .load(
            new ByteArrayInputStream(
                """
                apiVersion: vecraft.io/v1alpha1
                kind: Collection
                metadata: {name: notes, namespace: %s}
                spec:
                  cluster: main
                  vector: {dimension: 2}
                  embedding: {provider: Hashing}
                  shards: 2
                  deletionPolicy: Delete
                """
                    .formatted(namespace)
                    .getBytes(StandardCharsets.UTF_8)))
        .create();
    await("the collection is Ready", () -> collectionIs(true));
    try (Rest rest = load.rest()) {
      rest.send(
              "POST",
              path + "/vectors",
              "",
              "{\"vectors\":[{\"id\":\"a\",\"vector\":[1,2],\"metadata\":{\"text\":\"one\"}}"
                  + ",{\"id\":\"b\",\"vector\":[2,1],\"metadata\":{\"text\":\"two\"}}]}")
          .ok();
      patch(Collection.class, "notes", "{\"schema\":{\"year\":\"integer\"},\"replicas\":3}");
      await(
          "the collection is as its resource was changed",
          () -> {
            JsonNode told = rest.get(path).ok();
            return told.at("/schema/year").asText().equals("integer")
                && told.at("/shard_states/0/replicas").size() == 3
                && told.at("/shard_states/1/replicas").size() == 3
                && collectionIs(true);
          });
      patch(
          Collection.class,
          "notes",
          "{\"vector\":{\"dimension\":16},\"embedding\":{\"passages\":{}}}");
      await(
          "the new model serves, and the former one is removed",
          () -> {
            JsonNode told = rest.get(path).ok();
            return told.path("dimension").asInt() == 16
                && !told.has("standby")
                && collectionIs(true);
          });
      assertThat(
              rest.send(
                      "POST",
                      path + "/search",
                      "",
                      "{\"text\":\"two\",\"consistency_level\":\"strong\"}")
                  .ok()
                  .at("/results/0/passages/0/text")
                  .asText())
          .isEqualTo("two");
      JsonNode count =
          rest.send("POST", path + "/vectors/count", "", "{\"consistency_level\":\"strong\"}").ok();
      assertThat(count.path("count").asInt()).as("%s", count).isEqualTo(2);
      client.resources(Collection.class).inNamespace(namespace).withName("notes").delete();
      await("the collection is dropped", () -> collectionIs(false));
      assertThat(rest.get(path).code()).isEqualTo("collection_not_found");
    }
  }

  /** Whether its resource is Ready, as it stands; or is gone. */
  private boolean collectionIs(boolean ready) {
    Collection now =
        client.resources(Collection.class).inNamespace(namespace).withName("notes").get();
    return now == null
        ? !ready
        : ready
            && now.getStatus() != null
            && now.getStatus()
                .condition("Ready")
                .filter(c -> c.holds())
                .filter(c -> c.observedGeneration() == now.getMetadata().getGeneration())
                .isPresent();
  }

  private void patch(Class<? extends HasMetadata> kind, String name, String spec) {
    client
        .resources(kind)
        .inNamespace(namespace)
        .withName(name)
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":%s}".formatted(spec));
  }
}
