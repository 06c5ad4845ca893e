package io.vecraft.operator.kubernetes;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.IllegalFormatException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * A Kubernetes of one node that all tests of a run share: started when first asked for, gone with
 * the last test. The definitions are there.
 */
final class OneNode implements ExtensionContext.Store.CloseableResource {
  static final Path CHARTS = Path.of("../../charts");
  static final DockerImageName K3S = DockerImageName.parse("rancher/k3s:v1.34.4-k3s1");

  private static final List<Class<? extends Throwable>> MISTAKES =
      List.of(
          ClassCastException.class,
          IllegalFormatException.class,
          LinkageError.class,
          UnsupportedOperationException.class,
          VirtualMachineError.class);

  private final K3sContainer container;
  private final KubernetesClient client;

  /** Starts a node with the definitions of these charts, and with further image archives. */
  OneNode(Path charts, Path... images) throws IOException {
    container = new K3sContainer(K3S);
    container.addExposedPort(ThreeNodes.NODE_PORT);
    Images.giveTo(List.of(container), images);
    container.start();
    client =
        new KubernetesClientBuilder()
            .withConfig(Config.fromKubeconfig(container.getKubeConfigYaml()))
            .build();
    Definitions.apply(client, charts);
  }

  /**
   * Waits for a condition. It may fail meanwhile, because resources lack their status at first and
   * servers restart; each new failure is printed. A mistake of the test ends the wait at once.
   */
  static void await(String what, Callable<Boolean> condition) {
    Set<String> printed = ConcurrentHashMap.newKeySet();
    Awaitility.await(what)
        .atMost(Duration.ofMinutes(8))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsMatching(failure -> {
          // By origin, since messages have request ids.
          if (printed.add(failure.getClass() + Arrays.toString(failure.getStackTrace()))) {
            System.out.printf("While waiting until %s: %s%n", what, failure);
          }
          return MISTAKES.stream().noneMatch(mistake -> mistake.isInstance(failure));
        })
        .until(condition);
  }

  KubernetesClient client() {
    return client;
  }

  /** Installs the operator as the docs do; more than once without effect. */
  void installOperator() throws IOException {
    client.load(Files.newInputStream(CHARTS.resolve("install.yaml"))).serverSideApply();
  }

  /** Writes the file with which other programs reach it. */
  Path kubeconfig(Path folder) throws IOException {
    return Files.writeString(folder.resolve("kubeconfig"), container.getKubeConfigYaml());
  }

  /** What explains a failure in a namespace. */
  String describe(String namespace) throws IOException, InterruptedException {
    return exec("kubectl", "-n", namespace, "get", "pods,events")
        + exec(
            "kubectl",
            "-n",
            namespace,
            "logs",
            "-l",
            "app.kubernetes.io/component=journal",
            "--tail=40")
        + exec("kubectl", "-n", "vecraft-system", "logs", "deploy/vecraft-operator", "--tail=100");
  }

  /** Address of {@link ThreeNodes#NODE_PORT}. */
  URI endpoint() {
    return URI.create(
        "http://" + container.getHost() + ":" + container.getMappedPort(ThreeNodes.NODE_PORT));
  }

  /** What a command says, in the node. */
  String exec(String... command) throws IOException, InterruptedException {
    var result = container.execInContainer(command);
    return result.getStdout() + result.getStderr();
  }

  /** Copies a program into the node. */
  void copy(Path program, String to) {
    container.copyFileToContainer(MountableFile.forHostPath(program, 0755), to);
  }

  @Override
  public void close() {
    client.close();
    container.stop();
  }

  /** Gives it to tests that ask for it. */
  static final class Given implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == OneNode.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(Namespace.create(OneNode.class))
          .getOrComputeIfAbsent(
              OneNode.class,
              key -> {
                try {
                  return new OneNode(CHARTS);
                } catch (IOException e) {
                  throw new IllegalStateException("no Kubernetes", e);
                }
              },
              OneNode.class);
    }
  }
}
