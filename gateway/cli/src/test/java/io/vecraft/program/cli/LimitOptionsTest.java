package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.edge.limits.Limit;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.arguments.Defaults;
import io.vecraft.program.cli.serve.LimitOptions;
import io.vecraft.program.failure.UsageException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class LimitOptionsTest {
  private static CommandSpec parse(Map<String, String> environment, String... arguments) {
    return Vecraft.commandLine()
        .setDefaultValueProvider(Defaults.of(arguments, environment))
        .parseArgs(arguments)
        .asCommandLineList()
        .getLast()
        .getCommandSpec();
  }

  @Test
  void theEnvironmentSetsLimits() {
    CommandSpec journal =
        parse(
            Map.of("VECRAFT_DEDUP_WINDOW_S", "120"),
            "journal serve --name j --data j --etcd http://localhost:1 --listen localhost:2"
                .split(" "));
    assertThat(LimitOptions.engine(journal)).isEqualTo(Map.of(EngineLimit.DEDUP_WINDOW_S, 120L));
  }

  @Test
  void aFlagOverridesTheEnvironment() {
    CommandSpec spec =
        parse(Map.of("VECRAFT_MAX_K", "7", "VECRAFT_MAX_PAGE", "8"), "standalone", "--max-k=9");
    assertThat(LimitOptions.edge(spec).get(Limit.K)).isEqualTo(9);
    assertThat(LimitOptions.edge(spec).get(Limit.PAGE)).isEqualTo(8);
  }

  @Test
  void aValueThatIsNoNumberIsRefused() {
    assertThatThrownBy(
            () -> LimitOptions.edge(parse(Map.of("VECRAFT_MAX_K", "many"), "standalone")))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("max-k is 'many'");
  }
}
