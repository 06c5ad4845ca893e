package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The image runs as a user that the platform has chosen. OpenShift takes one with a high number
 * from the range of the namespace, in the group 0, and has volumes belong to a group of that range.
 */
@Tag("kubernetes")
@ExtendWith(OneNode.Given.class)
class PlatformUserTest {
  private static final String SERVER =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: any-user, namespace: default}
      spec:
        automountServiceAccountToken: false
        securityContext:
          runAsNonRoot: true
          runAsUser: 1000680000
          runAsGroup: 0
          fsGroup: 1000680000
          seccompProfile: {type: RuntimeDefault}
        containers:
          - name: server
            image: vecraft:dev
            args: [standalone, --data, /data, --host, 0.0.0.0, --qdrant]
            readinessProbe: {httpGet: {path: /readyz, port: 8750}, periodSeconds: 1}
            resources:
              requests: {cpu: 50m, memory: 512Mi}
              limits: {memory: 768Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeMounts:
              - {name: data, mountPath: /data}
              - {name: tmp, mountPath: /tmp}
        volumes:
          - {name: data, emptyDir: {}}
          - {name: tmp, emptyDir: {}}
      """;

  private final OneNode node;

  PlatformUserTest(OneNode node) {
    this.node = node;
  }

  @Test
  void theImageServesItsInterfacesAsAnyUser() throws Throwable {
    withServer(pod -> {
      assertThat(get(pod, 8750, "/")).contains("console/main.js");
      assertThat(get(pod, 8750, "/console/vendor/preact.js")).contains("export");
      assertThat(get(pod, 6333, "/")).contains("\"version\"");
    });
  }

  @Test
  @Tag("last_tier")
  void aBrowserUsesTheConsoleBehindAForwardedPort() throws Throwable {
    withServer(pod -> {
      // The image has no program that could print its first key.
      String volumes = "/var/lib/kubelet/pods/" + pod.get().getMetadata().getUid() + "/volumes";
      String key = node.exec("cat", volumes + "/kubernetes.io~empty-dir/data/admin.key").strip();
      try (LocalPortForward forward = ForwardedPorts.toPod(node.client(), pod.get(), 8750)) {
        String visit =
            "\"$(../../e2e/python-environment)/python\" ../../e2e/console/visit.py \"$@\"";
        Process browser =
            new ProcessBuilder(
                    "sh", "-c", visit, "visit", "http://localhost:" + forward.getLocalPort(), key)
                .redirectErrorStream(true)
                .start();
        String output = new String(browser.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(browser.waitFor()).as(output).isZero();
      }
    });
  }

  private void withServer(ThrowingConsumer<PodResource> steps) throws Throwable {
    var pod = node.client().pods().inNamespace("default").withName("any-user");
    node.client()
        .load(new ByteArrayInputStream(SERVER.getBytes(StandardCharsets.UTF_8)))
        .serverSideApply();
    try {
      await("the server is ready", () -> Readiness.isPodReady(pod.get()));
      steps.accept(pod);
    } catch (RuntimeException e) {
      System.out.println(node.exec("kubectl", "logs", "any-user", "--tail=50"));
      throw e;
    } finally {
      pod.withGracePeriod(0).delete();
      await("the server is gone", () -> pod.get() == null);
    }
  }

  /** Asks as a browser does behind {@code kubectl port-forward}. */
  private String get(PodResource pod, int port, String path) throws Exception {
    try (LocalPortForward forward = ForwardedPorts.toPod(node.client(), pod.get(), port);
        HttpClient http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://localhost:" + forward.getLocalPort() + path))
              .version(HttpClient.Version.HTTP_1_1)
              .header("Accept", "text/html,*/*")
              .build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
