package io.vecraft.program.cli.mcp;

import io.vecraft.program.cli.connection.Connection;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.FolderServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The server of a data directory, which has another address after each start. */
final class SharedServer implements AutoCloseable {
  private final FolderServer server;
  private final Connection connection;
  private final Start start;
  private @Nullable RestClient client;

  /** What follows each start. */
  interface Start {
    void with(RestClient api, String key) throws IOException;
  }

  SharedServer(Path directory, Connection connection, Start start) throws IOException {
    Path launcher = Path.of(System.getProperty("vecraft.launcher", "vecraft")).toAbsolutePath();
    this.server = new FolderServer(launcher, directory);
    this.connection = connection;
    this.start = start;
  }

  /** Starts the server if none runs. */
  synchronized RestClient client() throws IOException, InterruptedException {
    URI endpoint = server.endpoint();
    if (client == null || !client.endpoint().equals(endpoint)) {
      Optional.ofNullable(client).ifPresent(RestClient::close);
      client = connection.at(endpoint).openWithOwnKey(server.key());
      start.with(client, server.key().orElse(""));
    }
    return client;
  }

  @Override
  public synchronized void close() throws IOException {
    Optional.ofNullable(client).ifPresent(RestClient::close);
    server.close();
  }
}
