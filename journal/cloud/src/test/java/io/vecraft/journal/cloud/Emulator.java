package io.vecraft.journal.cloud;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A store of another maker as a process on this machine. The test runner installs it. */
record Emulator(Process process) implements AutoCloseable {
  /** Starts a program that its variable or the PATH names, and waits until its port is open. */
  static Emulator start(
      Path directory, String name, int port, Map<String, String> environment, String... arguments)
      throws IOException {
    String variable = "VECRAFT_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    var command = new ArrayList<>(List.of(System.getenv().getOrDefault(variable, name)));
    command.addAll(List.of(arguments));
    Path log = directory.resolve(name + ".log");
    var builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    await().atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive() || listens(port));
    if (!process.isAlive()) {
      throw new IOException(name + " has not started: " + Files.readString(log));
    }
    return new Emulator(process);
  }

  private static boolean listens(int port) {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() throws InterruptedException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().waitFor();
  }
}
