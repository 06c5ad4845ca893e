package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.edge.GatewayServer;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.program.assembly.GatewaySettings;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of the role gateway. */
final class GatewayOptions {
  private static final long DRAIN_MS = 2_000;
  private static final long DRAIN_MS_MAX = 60_000;

  @Mixin EdgeOptions edge = new EdgeOptions();
  @Mixin AuditOptions audit = new AuditOptions();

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

  /** Loads the local models, and adds them to the resources. */
  GatewaySettings settings(CommandSpec spec, CloseStack resources) {
    if (edge.keysRequired() && adminKey.isEmpty()) {
      throw new UsageException("keys are required here: --admin-key-file names the first one");
    }
    if (drainMs < 0 || drainMs > DRAIN_MS_MAX) {
      throw new UsageException("--drain-ms " + drainMs + " is not in 0.." + DRAIN_MS_MAX);
    }
    LocalModels models = resources.add(edge.loadModels(Optional.empty()));
    return new GatewaySettings(
        edge.host,
        edge.port,
        edge.keysRequired(),
        edge.allowedHosts,
        edge.origins(),
        !edge.noConsole,
        edge.qdrant.ports(),
        edge.qdrantSmallNumbers,
        edge.tls().map(StandaloneConfig.Tls::files),
        adminKey,
        edge.issuers,
        edge.embeddingUrls,
        edge.embeddingKeys,
        models,
        LimitOptions.edgeOfCluster(spec),
        drainMs,
        audit.settings());
  }

  void announce(Output out, GatewayServer gateway) {
    out.line("Vecraft is ready at %s", edge.endpoint(gateway.port()));
    edge.announceQdrant(out, gateway.furtherPorts());
  }
}
