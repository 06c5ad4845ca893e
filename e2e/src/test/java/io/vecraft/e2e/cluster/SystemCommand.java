package io.vecraft.e2e.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Runs the programs with which tests make disks and change networks. */
final class SystemCommand {
  private SystemCommand() {}

  /** Returns what it has printed; an {@link IOException} has that text if it fails. */
  static String run(Object... words) throws IOException {
    List<String> command = Stream.of(words).map(Object::toString).toList();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + ": " + output.strip());
    }
    return output.strip();
  }
}
