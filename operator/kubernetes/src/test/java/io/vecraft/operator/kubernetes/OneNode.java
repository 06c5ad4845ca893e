package io.vecraft.operator.kubernetes;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Statistics;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.k3s.K3sContainer;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * A Kubernetes of one node that all tests of a run share: that of {@link SharedNode}, or one that
 * is started when first asked for, and is gone with the last test. The definitions are there.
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

  private final ContainerState container;
  private final String kubeconfig;
  private final KubernetesClient client;
  private final long usedEarlierNanos;

  /** Starts a node with the definitions of these charts, and with further image archives. */
  OneNode(Path charts, Path... images) throws IOException {
    var started = withStrictAdmission(new K3sContainer(K3S));
    started.addExposedPort(ThreeNodes.NODE_PORT);
    Images.giveTo(List.of(started), images);
    started.start();
    this(started, started.getKubeConfigYaml(), 0);
    Definitions.apply(client, charts);
  }

  /** Uses a node that another process has started, and leaves it running. */
  OneNode(ContainerState running, String kubeconfig) {
    this(running, kubeconfig, usedNanos(running));
  }

  private OneNode(ContainerState container, String kubeconfig, long usedEarlierNanos) {
    this.container = container;
    this.kubeconfig = kubeconfig;
    this.usedEarlierNanos = usedEarlierNanos;
    client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig)).build();
  }

  /** Adds OpenShift's check of owners, and policies that can rewrite objects, to the command. */
  static K3sContainer withStrictAdmission(K3sContainer server) {
    Stream<String> admission =
        Stream.of(
                "enable-admission-plugins=OwnerReferencesPermissionEnforcement",
                "feature-gates=MutatingAdmissionPolicy=true",
                "runtime-config=admissionregistration.k8s.io/v1beta1=true")
            .map(argument -> "--kube-apiserver-arg=" + argument);
    return server.withCommand(
        Stream.concat(Stream.of(server.getCommandParts()), admission).toArray(String[]::new));
  }

  private static long usedNanos(ContainerState container) {
    var used = new CompletableFuture<Long>();
    container
        .getDockerClient()
        .statsCmd(container.getContainerId())
        .withNoStream(true)
        .exec(
            new ResultCallback.Adapter<Statistics>() {
              @Override
              public void onNext(Statistics statistics) {
                used.complete(statistics.getCpuStats().getCpuUsage().getTotalUsage());
              }
            });
    return used.orTimeout(2, TimeUnit.MINUTES).join();
  }

  /** The runner adds this line to the cost of the unit. It includes the Pods. */
  void printProcessorTime() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(usedNanos(container) - usedEarlierNanos);
    System.out.println("Seconds of processor time in a container: " + seconds);
  }

  String containerId() {
    return container.getContainerId();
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

  /** Removes the operator that an earlier test may have installed. */
  void removeOperator() {
    client.apps().deployments().inNamespace("vecraft-system").withName("vecraft-operator").delete();
    await(
        "the operator has ended",
        () -> client.pods().inNamespace("vecraft-system").list().getItems().isEmpty());
  }

  /** Writes the file with which other programs reach it. */
  Path kubeconfig(Path folder) throws IOException {
    return Files.writeString(folder.resolve("kubeconfig"), kubeconfig);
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
    try {
      printProcessorTime();
    } finally {
      if (container instanceof K3sContainer own) {
        own.stop();
      }
    }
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
                  return SharedNode.isOffered() ? SharedNode.join() : new OneNode(CHARTS);
                } catch (IOException e) {
                  throw new IllegalStateException("no Kubernetes", e);
                }
              },
              OneNode.class);
    }
  }
}
