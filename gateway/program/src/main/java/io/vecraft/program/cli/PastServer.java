package io.vecraft.program.cli;

import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.program.standalone.StandaloneConfig.Past;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A server of a past moment that runs in this process, for a command that reads from it.
 *
 * @param api its client
 */
record PastServer(Standalone server, RestClient api) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * Replays the journal of the moment; returns when all of its data can be read.
   *
   * @param data directory for temporary files
   */
  static PastServer start(Path data, Past past) throws IOException {
    StandaloneConfig config =
        StandaloneConfig.builder(data.resolve("restore"))
            .port(0)
            // Other users of this machine must not read what the database protects.
            .requireKeys(true)
            .past(Optional.of(past))
            .build();
    Standalone server = Standalone.start(config);
    // Temporary files of a killed process are deleted by the next one, those of Ctrl-C at once.
    Running.closing(server::close);
    try {
      String key = Files.readString(config.dataDirectory().resolve("admin.key")).strip();
      URI endpoint = URI.create("http://127.0.0.1:" + server.port());
      return new PastServer(server, new RestClient(endpoint, Optional.of(key), TIMEOUT, PATIENCE));
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  Instant moment() {
    return server.now();
  }

  @Override
  public void close() {
    api.close();
    server.close();
  }
}
