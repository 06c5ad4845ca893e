package io.vecraft.program.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.common.CloseStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** In a separate process, because the handlers are global. */
class ServerLogTest {
  static final class Failing {
    public static void main(String[] arguments) {
      ServerLog.install();
      LoggerFactory.getLogger("detail").debug("of the server");
      Logger.getLogger("io.grpc").log(Level.WARNING, "failed", new Exception("of a library"));
      throw new IllegalStateException("of a thread");
    }
  }

  @Test
  void failuresOfLibrariesAndThreadsAreJsonLines() throws Exception {
    var causes = new ArrayList<String>();
    for (String line : log(Map.of())) {
      causes.add(new ObjectMapper().readTree(line).at("/throwable/message").asText());
    }
    assertThat(causes).containsExactly("of a library", "of a thread");
  }

  @Test
  void theEnvironmentChoosesFormatAndLevel() throws Exception {
    assertThat(log(Map.of("VECRAFT_LOG_FORMAT", "Text", "VECRAFT_LOG_LEVEL", "debug")))
        .anyMatch(line -> line.matches("[0-9:.]{12} DEBUG detail: of the server ?"))
        .anyMatch(line -> line.contains("ERROR Threads: uncaught exception"));
  }

  private static List<String> log(Map<String, String> environment) throws IOException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Failing.class.getName());
    builder.environment().clear();
    builder.environment().putAll(environment);
    try (var log = builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().errorReader()) {
      return log.readAllLines();
    }
  }

  @Test
  void aPartThatFailsToCloseIsNoticed() {
    var opened = new CloseStack();
    opened.add(() -> {});
    assertThat(ServerLog.warnsDuring(opened::close)).isFalse();
    opened.add(() -> {
      throw new IllegalStateException("stuck");
    });
    assertThat(ServerLog.warnsDuring(opened::close)).isTrue();
  }
}
