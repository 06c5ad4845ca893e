package io.vecraft.program.cli.bench;

import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The server of {@code vecraft bench access}: a single node on loopback, without a cache of
 * results. Unlike {@code standalone --issuers}, it also answers calls without a credential, with
 * which the others are compared.
 */
public final class BenchAccessServer {
  private BenchAccessServer() {}

  /** Takes the data directory and the file of issuers, and runs until its input ends. */
  public static void main(String[] arguments) throws IOException {
    StandaloneConfig config =
        StandaloneConfig.builder(Path.of(arguments[0]))
            .port(0)
            .issuers(Optional.of(Path.of(arguments[1])))
            .engineLimits(Map.of(EngineLimit.CACHE_BYTES, 0L))
            .build();
    try (Standalone server = Standalone.start(config)) {
      System.out.println("Vecraft is ready at http://127.0.0.1:" + server.port());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
