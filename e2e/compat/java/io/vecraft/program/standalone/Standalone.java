package io.vecraft.program.standalone;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Today's server as a process of the launcher in the property {@code vecraft.launcher}. It has the
 * name of the class with which a release's tests start their server, so they run unchanged.
 */
public record Standalone(Process process, int port) implements AutoCloseable {
  private static final String READY = "Vecraft is ready at ";

  public static Standalone start(StandaloneConfig config) {
    var command = new ArrayList<>(List.of(System.getProperty("vecraft.launcher"), "standalone"));
    command.addAll(config.options());
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String line =
          process
              .inputReader()
              .lines()
              .filter(text -> text.startsWith(READY))
              .findFirst()
              .orElseThrow(() -> new IOException("the server ended before it was ready"));
      return new Standalone(process, URI.create(line.substring(READY.length())).getPort());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
