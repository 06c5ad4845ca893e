package io.vecraft.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.vecraft.crd.cluster.DatabaseStatus;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/** The database of the example for GitOps, in a namespace and with a place of that name. */
record DeclaredDatabase(OneNode node, String namespace) {
  static final String DOCUMENTS = "/v1/collections/documents";

  /** No registry is asked for a missing image, and short-lived Pods need no optimizing compiler. */
  private static final String QUICK =
      "  imagePullPolicy: Never\n  pods: {env: [{name: JDK_JAVA_OPTIONS, value: '-XX:TieredStopAtLevel=1'}]}\n";

  /** With the Secret, for which a real repository has a sealed or an external one. */
  String manifests() throws IOException {
    return ObjectStorePod.SECRET
        + "---\n"
        + edit(
            Files.readString(OneNode.CHARTS.resolve("examples/gitops/vecraft/database.yaml")),
            "s3://BUCKET/main?region=eu-west-1",
            ObjectStorePod.url(namespace),
            "  archive:\n",
            QUICK + "  archive:\n");
  }

  /** Replaces texts, which must be there; the arguments are old and new ones in turns. */
  static String edit(String manifests, String... pairs) {
    String edited = manifests;
    for (int i = 0; i < pairs.length; i += 2) {
      assertThat(edited).contains(pairs[i]);
      edited = edited.replace(pairs[i], pairs[i + 1]);
    }
    return edited;
  }

  <T extends HasMetadata> T get(Class<T> kind, String name) {
    return node.client().resources(kind).inNamespace(namespace).withName(name).get();
  }

  DatabaseStatus status() {
    return get(VecraftCluster.class, "main").getStatus().database();
  }

  /** Waits until a condition has the reason, and returns its message. */
  String await(
      Class<? extends CustomResource<?, ? extends HasConditions>> kind,
      String name,
      String type,
      String reason) {
    var messages = new ArrayList<String>();
    OneNode.await(
        "%s of %s is %s".formatted(type, name, reason),
        () ->
            messages.addAll(
                get(kind, name).getStatus().conditions().stream()
                    .filter(c -> c.type().equals(type) && c.reason().equals(reason))
                    .map(ConditionState::message)
                    .toList()));
    System.out.printf("%s of %s: %s%n", type, name, messages.getFirst());
    return messages.getFirst();
  }

  GatewayClient.Answer call(Secret key, String method, String path, String body)
      throws IOException, InterruptedException {
    var pods = node.client().pods().inNamespace(namespace);
    Pod ready =
        pods
            .withLabels(get(Service.class, "main-gateway").getSpec().getSelector())
            .list()
            .getItems()
            .stream()
            .filter(Readiness::isPodReady)
            .findFirst()
            .orElseThrow();
    try (var gateway = GatewayClient.http(ForwardedPorts.toPod(node.client(), ready, 8750), key)) {
      return gateway.send(method, path, body);
    }
  }

  /** A call with the first key, which must succeed. */
  JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
    GatewayClient.Answer answer = call(get(Secret.class, "main-bootstrap-key"), method, path, body);
    assertThat(answer.status()).as("%s", answer.body()).isBetween(200, 299);
    return answer.body();
  }

  /** Writes a hundred records with the application's key. */
  void write(int first) throws IOException, InterruptedException {
    String body =
        IntStream.range(first, first + 100)
            .mapToObj(
                "{\"id\":\"r%1$d\",\"vector\":[1,%1$d,0],\"metadata\":{\"year\":%1$d}}"::formatted)
            .collect(Collectors.joining(",", "{\"vectors\":[", "]}"));
    assertThat(call(get(Secret.class, "shop-key"), "POST", DOCUMENTS + "/vectors", body).status())
        .isEqualTo(200);
  }

  JsonNode records() throws IOException, InterruptedException {
    return call(
            "POST",
            DOCUMENTS + "/vectors/scroll",
            "{\"limit\":1000,\"consistency_level\":\"strong\"}")
        .required("vectors");
  }

  /** Waits until the namespace is gone, or is another one of its name. */
  void lose() {
    var resource = node.client().namespaces().withName(namespace);
    String uid = resource.get().getMetadata().getUid();
    resource.delete();
    OneNode.await(
        "the namespace is lost",
        () ->
            Optional.ofNullable(resource.get())
                .filter(now -> now.getMetadata().getUid().equals(uid))
                .isEmpty());
  }

  /** Runs steps, and prints what explains their failure. */
  void explaining(Executable steps) throws Throwable {
    try {
      steps.execute();
    } catch (Throwable e) {
      System.out.println(
          node.exec(
              "kubectl",
              "-n",
              namespace,
              "get",
              "vc,vcol,apikeys,accesspolicies,vecraftsnapshots",
              "-o",
              "jsonpath={.items[*].status}"));
      System.out.println(node.describe(namespace));
      throw e;
    }
  }
}
