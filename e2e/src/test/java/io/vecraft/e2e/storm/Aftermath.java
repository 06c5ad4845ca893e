package io.vecraft.e2e.storm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What must hold of each process after a storm. */
final class Aftermath {
  /** Netty then follows every buffer, and records only where it was made. */
  static final List<String> OPTIONS =
      List.of(
          "-Dio.netty.leakDetection.level=paranoid", "-Dio.netty.leakDetection.targetRecords=0");

  private static final String RESERVED = "vecraft_process_request_memory_bytes ";

  private Aftermath() {}

  static void check(ProcessHandle process, URI endpoint, Path log) {
    try {
      assertThat(process.isAlive()).as("%s is alive", log).isTrue();
      await()
          .atMost(Storm.PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() ->
              assertThat(metrics(endpoint))
                  .filteredOn(line -> line.startsWith(RESERVED))
                  .allMatch(line -> line.endsWith(" 0.0")));
      // Netty reports a leak at the next allocation after the buffer was collected.
      String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
      assertThat(
              new ProcessBuilder(jcmd, Long.toString(process.pid()), "GC.run")
                  .start()
                  .onExit()
                  .join()
                  .exitValue())
          .isZero();
      metrics(endpoint).stream()
          .filter(line -> line.matches("vecraft_(process_refused|gateway_stalled).*"))
          .forEach(line -> System.out.println(log.getFileName() + ": " + line));
      assertThat(Files.readAllLines(log))
          .filteredOn(line ->
              line.matches(
                  ".*(LEAK:|OutOfMemory|OutOfDirectMemory|unexpected failure|uncaught exception).*"))
          .isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> metrics(URI endpoint) throws IOException {
    try (InputStream in = endpoint.resolve("/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}
