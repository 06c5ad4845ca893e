package io.vecraft.program.cli.serve;

import io.vecraft.inference.model.LocalModels;
import io.vecraft.program.assembly.GatewaySettings;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.role.GatewayProcess;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a gateway of a cluster. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a gateway of a cluster: REST and gRPC for clients.")
public final class GatewayCommand implements Callable<Integer> {
  private static final long DRAIN_MS = 2_000;
  private static final long DRAIN_MS_MAX = 60_000;

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin EdgeOptions edge = new EdgeOptions();
  @Mixin AuditOptions audit = new AuditOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--admin-key-file",
      paramLabel = "FILE",
      description =
          "File with a key that may do everything, at least 32 characters; the same for all"
              + " gateways. Other keys are made with it.")
  Optional<Path> adminKey = Optional.empty();

  @Option(
      names = "--drain-ms",
      paramLabel = "MS",
      defaultValue = "2000",
      description =
          "How long it keeps answering after SIGTERM, while /readyz reports that it is stopping;"
              + " at most 60000. Default: ${DEFAULT-VALUE}.")
  long drainMs = DRAIN_MS;

  @Override
  public Integer call() throws InterruptedException {
    ServerLog.install();
    if (edge.keysRequired() && adminKey.isEmpty()) {
      throw new UsageException("keys are required here: --admin-key-file names the first one");
    }
    if (drainMs < 0 || drainMs > DRAIN_MS_MAX) {
      throw new UsageException("--drain-ms " + drainMs + " is not in 0.." + DRAIN_MS_MAX);
    }
    LocalModels models = edge.loadModels(Optional.empty());
    GatewayProcess process =
        GatewayProcess.start(
            node.settings(),
            new GatewaySettings(
                edge.host,
                edge.port,
                edge.keysRequired(),
                edge.allowedHosts,
                !edge.noConsole,
                edge.qdrant.ports(),
                edge.tls().map(StandaloneConfig.Tls::files),
                adminKey,
                edge.issuers,
                edge.embeddingUrls,
                edge.embeddingKeys,
                models,
                LimitOptions.edgeOfCluster(spec),
                drainMs,
                audit.settings()));
    Running running =
        Running.closing(() -> {
          try (models) {
            process.close();
          }
        });
    var out = new Output(spec.commandLine().getOut());
    out.line("Vecraft is ready at %s", edge.endpoint(process.port()));
    edge.announceQdrant(out, process.qdrantPorts());
    return running.await();
  }
}
