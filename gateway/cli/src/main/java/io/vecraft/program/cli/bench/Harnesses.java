package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.consistency.ServerStarter;
import io.vecraft.bench.driver.Rounds;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.replay.ReplayGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Connects the bench with the program. Help and completion inspect the commands, so no field or
 * method of a command has a type of the bench: the methods that need one are here.
 */
final class Harnesses {
  private Harnesses() {}

  /** Begins a run that shows its results on the output of the command. */
  static Harness open(ReportOptions options) throws IOException {
    var out = new Output(options.spec.commandLine().getOut());
    var screen =
        new Harness.Screen(out::line, options.spec.commandLine().getErr()::println, out::table);
    Path usual = Path.of(System.getProperty("vecraft.work", ".vecraft"), "bench");
    return new Harness(options.work.orElse(usual), screen);
  }

  static ServerStarter.Running startServer(Path data, ReplayGate gate) throws IOException {
    var server = Standalone.start(StandaloneConfig.builder(data).port(0).gates(_ -> gate).build());
    return new ServerStarter.Running(
        server.port(), () -> server.nodes().forEach(node -> node.checkpoint()), server::close);
  }

  static Lineup lineup(int rounds, List<String> peers, List<String> once, List<String> known) {
    ReportOptions.requireWithin("--rounds", rounds, 1, Integer.MAX_VALUE);
    requireKnown("--peers", peers, known);
    requireKnown("--once", once, known);
    return new Lineup(rounds, peers, once);
  }

  static void requireKnown(String option, List<String> peers, List<String> known) {
    for (String peer : peers) {
      if (!known.contains(peer)) {
        throw new UsageException(
            "%s must be some of %s, not %s".formatted(option, String.join(", ", known), peer));
      }
    }
  }

  static Rounds.Plan plan(RoundsOptions options) {
    ReportOptions.requireWithin("--vectors", options.vectors, 100, 200_000);
    ReportOptions.requireWithin("--dimension", options.dimension, 2, 1_024);
    ReportOptions.requireWithin("--seconds", options.seconds, 1, 3_600);
    return new Rounds.Plan(options.vectors, options.dimension, options.seconds, options.seed);
  }
}
