package io.vecraft.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.journal.JournalPart;
import io.vecraft.bench.journal.RatisPart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The harness and the measurements that need no server; how fast anything is is not judged. */
final class HarnessTest {
  @TempDir Path work;
  private final List<String> shown = new ArrayList<>();
  private Harness harness;

  @BeforeEach
  void begin() throws IOException {
    harness = new Harness(work, new Harness.Screen(shown::add, _ -> {}, (_, _) -> {}));
  }

  @AfterEach
  void nothingRemains() throws IOException {
    harness.close();
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void enginesTakeTurnsAndTheBestPeerHasTheBestMedian() throws IOException {
    Map<String, List<Double>> figures =
        Map.of(
            "vecraft", List.of(1.0, 1.0, 1.0),
            "steady", List.of(4.0, 4.0, 4.0),
            "lucky", List.of(2.0, 8.0, 5.0),
            "without the figure", List.of(Double.NaN, Double.NaN, Double.NaN));
    List<String> engines = List.of("vecraft", "without the figure", "lucky", "steady");
    var turns = new ArrayList<String>();
    Contest.Turn<Double> turn =
        engine -> {
          turns.add(engine);
          return figures.get(engine).get((turns.size() - 1) / engines.size());
        };

    var contest = new Contest<>(harness, "test", rounds(3), engines, turn);

    assertThat(turns).hasSize(12).startsWith(engines.toArray(String[]::new));
    assertThat(contest.median("lucky", x -> x)).isEqualTo(5);
    assertThat(contest.spread("lucky", x -> x)).isEqualTo(4);
    assertThat(contest.bestPeer(x -> x, false)).contains("steady");
    assertThat(contest.bestPeer(x -> x, true)).contains("lucky");
  }

  @Test
  void aPeerCanBeLeftOutOrGetOnlyOneTurn() throws IOException {
    var lineup = new Lineup(3, List.of("quick"), List.of("slow"));
    var turns = new ArrayList<String>();

    List<String> engines = lineup.among(List.of("slow", "unwanted", "quick"));
    var contest = new Contest<>(harness, "test", lineup, engines, turns::add);

    assertThat(turns).containsExactly("slow", "quick", "quick", "quick");
    assertThat(contest.of("slow")).hasSize(1);
  }

  private static Lineup rounds(int rounds) {
    return new Lineup(rounds, List.of(), List.of());
  }

  @Test
  void aPeerThatFailsIsNamedAndLeftOutButVecraftEndsTheRun() throws IOException {
    Contest.Turn<Double> turn =
        engine -> {
          if (engine.endsWith("broken")) {
            throw new IOException("no wheel");
          }
          return 1.0;
        };

    var contest = new Contest<>(harness, "test", rounds(2), List.of("broken", "vecraft"), turn);

    assertThat(contest.engines()).containsExactly("vecraft");
    assertThat(shown).containsOnlyOnce("Not compared: broken, all queries: no wheel");
    assertThat(harness.finish().path("not_compared").findValuesAsText("package"))
        .containsExactly("broken");
    assertThatThrownBy(
            () -> new Contest<>(harness, "test", rounds(1), List.of("vecraft broken"), turn))
        .hasMessage("no wheel");
  }

  @Test
  void theJournalAndThePlainLoopWrite() throws IOException {
    JournalPart.run(harness, true);
    JsonNode row = harness.finish().path("journal").path(0);
    assertThat(row.path("journal/s").asDouble()).isPositive();
    assertThat(row.path("plain MB/s").asDouble()).isPositive();
  }

  @Test
  @Tag("last_tier")
  void theReplicatedJournalAndRatisAcknowledge() throws IOException {
    RatisPart.run(harness, true);
    JsonNode row = harness.finish().path("ratis").path(0);
    assertThat(row.path("journal/s").asDouble()).isPositive();
    assertThat(row.path("ratis/s").asDouble()).isPositive();
  }
}
