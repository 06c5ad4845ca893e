package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** In a separate process, because the handlers are global. */
class ServerLogTest {
  static final class Failing {
    public static void main(String[] arguments) {
      ServerLog.install();
      Logger.getLogger("io.grpc").log(Level.WARNING, "failed", new Exception("of a library"));
      throw new IllegalStateException("of a thread");
    }
  }

  @Test
  void failuresOfLibrariesAndThreadsAreJsonLines() throws Exception {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            "-Dlogback.configurationFile=logback.xml",
            Failing.class.getName());
    builder.environment().clear();
    var causes = new ArrayList<String>();
    try (var log = builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().errorReader()) {
      for (String line : log.readAllLines()) {
        causes.add(new ObjectMapper().readTree(line).at("/throwable/message").asText());
      }
    }
    assertThat(causes).containsExactly("of a library", "of a thread");
  }
}
