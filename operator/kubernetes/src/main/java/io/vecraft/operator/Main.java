package io.vecraft.operator;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vecraft.common.Threads;
import io.vecraft.operator.cluster.layout.OperatorPods;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program {@code vecraft-operator}. */
@Command(
    name = "vecraft-operator",
    mixinStandardHelpOptions = true,
    description =
        "Creates and maintains Vecraft clusters and collections from their Kubernetes resources.")
public final class Main implements Callable<Integer> {
  @Option(
      names = "--namespaces",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "${env:VECRAFT_NAMESPACES:-}",
      description = "Namespaces to watch, separated by commas. Default: all.")
  List<String> namespaces = List.of();

  @Option(
      names = "--cluster-domain",
      paramLabel = "DOMAIN",
      defaultValue = "${env:VECRAFT_CLUSTER_DOMAIN:-cluster.local}",
      description = "Domain of the Kubernetes cluster's DNS. Default: cluster.local.")
  String domain = "cluster.local";

  @Option(
      names = "--leader-election-namespace",
      paramLabel = "NAME",
      defaultValue = "${env:VECRAFT_LEADER_ELECTION_NAMESPACE:-}",
      description =
          "Namespace of the lease that elects one of several operators. Default: no lease, for a"
              + " single operator.")
  String leaderNamespace = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "${env:HOSTNAME:-vecraft-operator}",
      description =
          "Name under which this process registers in clusters that it controls. Default: the host"
              + " name.")
  String name = "vecraft-operator";

  @Option(
      names = "--pod-namespace",
      paramLabel = "NAME",
      defaultValue = "${env:VECRAFT_POD_NAMESPACE:-}",
      description =
          "Namespace of the operator's Pods; with --pod-labels, network policies of clusters that"
              + " it controls admit them. Default: it does not run in a Pod.")
  String podNamespace = "";

  @Option(
      names = "--pod-labels",
      split = ",",
      paramLabel = "NAME=VALUE",
      defaultValue = "${env:VECRAFT_POD_LABELS:-}",
      description = "Labels that identify the operator's Pods, separated by commas.")
  List<String> podLabels = List.of();

  @Option(
      names = "--health-port",
      paramLabel = "PORT",
      defaultValue = "${env:VECRAFT_HEALTH_PORT:-8080}",
      description = "Port of /healthz and /readyz. Default: 8080.")
  int healthPort = 8_080;

  /** Runs until the process is stopped. */
  public static void main(String[] arguments) {
    // gRPC logs through java.util.logging.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Thread.setDefaultUncaughtExceptionHandler(Threads::uncaught);
    System.exit(new CommandLine(new Main()).execute(arguments));
  }

  /** The settings of the arguments and the environment. */
  OperatorSettings settings() {
    var named = new LinkedHashSet<>(namespaces);
    named.removeIf(String::isBlank);
    return new OperatorSettings(
        named,
        domain,
        Optional.of(leaderNamespace).filter(n -> !n.isBlank()),
        name,
        pods(),
        healthPort);
  }

  private Optional<OperatorPods> pods() {
    var labels = new TreeMap<String, String>();
    podLabels.stream()
        .filter(label -> !label.isBlank())
        .map(label -> label.split("=", 2))
        .forEach(parts -> labels.put(parts[0], parts.length > 1 ? parts[1] : ""));
    return podNamespace.isBlank() || labels.isEmpty()
        ? Optional.empty()
        : Optional.of(new OperatorPods(podNamespace, labels));
  }

  @Override
  public Integer call() throws InterruptedException {
    var end = new CountDownLatch(1);
    try (KubernetesClient client = ApiServer.connect(Config.autoConfigure(null));
        VecraftOperator operator = VecraftOperator.start(client, settings())) {
      Threads.atExit(operator::close);
      end.await();
    }
    return 0;
  }
}
