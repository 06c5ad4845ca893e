package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.GatewayServer;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of the role gateway. */
final class GatewayOptions {
  private static final long DRAIN_MS = 2_000;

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
              + " at most "
              + GatewayConfig.DRAIN_MS_MAX
              + ". Default: ${DEFAULT-VALUE}.")
  long drainMs = DRAIN_MS;

  /** Loads the local models, and adds them to the resources. */
  GatewayConfig settings(CommandSpec spec, CloseStack resources) {
    GatewayConfig common = edge.settings();
    if (common.requireKeys() && adminKey.isEmpty()) {
      throw new UsageException("keys are required here: --admin-key-file names the first one");
    }
    GatewayConfig checked =
        common.toBuilder()
            .adminKey(adminKey)
            .drainMs(drainMs)
            .limits(LimitOptions.edgeOfCluster(spec))
            .audit(audit.settings())
            .build();
    return checked.toBuilder().models(resources.add(edge.loadModels(Optional.empty()))).build();
  }

  void announce(Output out, GatewayServer gateway) {
    out.line("Vecraft is ready at %s", edge.endpoint(gateway.port()));
    edge.announceQdrant(out, gateway.furtherPorts());
  }
}
