package io.vecraft.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Argo CD's controller and repository server as processes, with the shipped applications and health
 * checks.
 */
final class ArgoCd implements Delivery, AutoCloseable {
  private static final String OPERATOR = "vecraft-operator";
  private static final String CLUSTERS = "vecraft-clusters";
  private static final Path EXAMPLES = OneNode.CHARTS.resolve("examples/gitops");

  private final OneNode node;
  private final Programs programs;
  private final List<Process> processes = new ArrayList<>();

  ArgoCd(OneNode node, Path home) throws IOException {
    this.node = node;
    programs = new Programs(home, node.kubeconfig(home));
  }

  void start() throws Exception {
    Path home = programs.home();
    node.copy(Path.of("src/test/resources/gitops/argocd.yaml"), "/tmp/argocd.yaml");
    OneNode.await(
        "the project exists",
        () ->
            node.exec("kubectl", "apply", "-f", "/tmp/argocd.yaml")
                .contains("appproject.argoproj.io/default"));
    node.copy(EXAMPLES.resolve("argocd-health.yaml"), "/tmp/health.yaml");
    assertThat(
            node.exec(
                "sh",
                "-c",
                "kubectl -n argocd patch configmap argocd-cm --type merge --patch-file /tmp/health.yaml"))
        .contains("patched");

    Files.writeString(
        home.resolve(".gitconfig"), "[user]\nname = test\nemail = test@example.org\n");
    programs.run("git init -b main vecraft.git");
    programs.run("cp -R " + OneNode.CHARTS.toAbsolutePath() + " vecraft.git");
    programs.run("git -C vecraft.git add .");
    programs.run("git -C vecraft.git commit -m chart");
    programs.run("git init -b main deployment.git");

    int redis = freePort();
    int repositories = freePort();
    launch("redis", "redis-server --bind 127.0.0.1 --port " + redis);
    String argo = "argocd --redis 127.0.0.1:%d --metrics-port %d ";
    launch(
        "argocd-repo-server",
        argo.formatted(redis, freePort())
            + "--address 127.0.0.1 --metrics-address 127.0.0.1 --port "
            + repositories);
    launch(
        "argocd-application-controller",
        argo.formatted(redis, freePort())
            + "--namespace argocd --app-resync 20 --app-resync-jitter 0 --repo-server 127.0.0.1:"
            + repositories);
    node.client()
        .resourceList(
            Files.readString(EXAMPLES.resolve("argocd.yaml"))
                .replace("https://git.example.com", "file://" + home))
        .create();
    await(OPERATOR, "vecraft.git", "Healthy");
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  private void launch(String name, String line) throws IOException {
    ProcessBuilder command =
        programs.command(line).redirectOutput(Path.of("target", name + ".log").toFile());
    command
        .environment()
        .putAll(
            Map.of(
                "ARGOCD_BINARY_NAME",
                name,
                "ARGOCD_FAKE_IN_CLUSTER",
                "true",
                "ARGOCD_GPG_ENABLED",
                "false"));
    processes.add(command.start());
  }

  @Override
  public void commit(String manifests) throws Exception {
    Files.writeString(
        Files.createDirectories(programs.home().resolve("deployment.git/vecraft"))
            .resolve("database.yaml"),
        manifests);
    programs.run("git -C deployment.git add .");
    programs.run("git -C deployment.git commit -m change");
    refresh();
  }

  @Override
  public void revert() throws Exception {
    programs.run("git -C deployment.git revert --no-edit HEAD");
    refresh();
  }

  /** As the webhook of a git server does. */
  private void refresh() throws Exception {
    node.exec(
        "kubectl",
        "-n",
        "argocd",
        "annotate",
        "application",
        CLUSTERS,
        "argocd.argoproj.io/refresh=normal");
  }

  @Override
  public void awaitHealthy() throws Exception {
    await(CLUSTERS, "deployment.git", "Healthy");
  }

  @Override
  public void awaitDegraded() throws Exception {
    await(CLUSTERS, "deployment.git", "Degraded");
  }

  private void await(String application, String repository, String health) throws Exception {
    String wanted =
        "Synced "
            + programs.run("git -C " + repository + " rev-parse HEAD")
            + " Succeeded "
            + health;
    OneNode.await(
        application + " is " + wanted,
        () ->
            fields(
                    application,
                    "/sync/status",
                    "/sync/revision",
                    "/operationState/phase",
                    "/health/status")
                .equals(wanted));
  }

  /** Both applications stay synced through two comparisons, without being applied again. */
  void assertNoDrift() {
    for (String application : List.of(OPERATOR, CLUSTERS)) {
      String applied = fields(application, "/operationState/startedAt");
      for (int i = 0; i < 2; i++) {
        String compared = fields(application, "/reconciledAt");
        OneNode.await(
            "the next comparison", () -> !fields(application, "/reconciledAt").equals(compared));
      }
      assertThat(fields(application, "/sync/status", "/operationState/startedAt"))
          .isEqualTo("Synced " + applied);
    }
  }

  private String fields(String application, String... paths) {
    KubernetesClient client = node.client();
    JsonNode status =
        client
            .getKubernetesSerialization()
            .convertValue(
                client
                    .genericKubernetesResources("argoproj.io/v1alpha1", "Application")
                    .inNamespace("argocd")
                    .withName(application)
                    .get(),
                JsonNode.class)
            .path("status");
    return Stream.of(paths).map(path -> status.at(path).asText()).collect(Collectors.joining(" "));
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
