package io.vecraft.program.cli.arguments;

import io.vecraft.edge.GatewayConfig;
import io.vecraft.program.failure.UsageException;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that switch Qdrant's API on. */
public final class QdrantOptions {
  private static final List<Integer> USUAL_PORTS = List.of(6333, 6334);

  @Option(
      names = "--qdrant",
      description = "Also serve Qdrant's REST and gRPC API, on the ports 6333 and 6334.")
  boolean enabled;

  @Option(
      names = "--qdrant-port",
      paramLabel = "PORT",
      description =
          "Serve Qdrant's REST and gRPC API on this port instead; 0 picks a free one; may be"
              + " repeated.")
  List<Integer> given = List.of();

  /** None if the API is off. */
  public List<Integer> ports() {
    for (int port : given) {
      if (!GatewayConfig.isPort(port)) {
        throw new UsageException(
            "--qdrant-port " + port + " is not in 0.." + GatewayConfig.PORT_MAX);
      }
    }
    return given.isEmpty() && enabled ? USUAL_PORTS : given;
  }
}
