package io.vecraft.operator.cluster.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchiveStateTest {
  private static Optional<ArchiveState> of(String nodes) throws JsonProcessingException {
    return ArchiveState.of(new ObjectMapper().readTree("{\"journal_nodes\":[" + nodes + "]}"));
  }

  @Test
  void theNodeThatIsBehindIsNamed() throws JsonProcessingException {
    assertThat(of("{\"name\":\"main-journal-0\"}")).isEmpty();
    String good = "{\"name\":\"main-journal-0\",\"archive_lag_ms\":9000}";
    String bad = "{\"name\":\"main-journal-1\",\"archive_lag_ms\":90000}";
    assertThat(of(good)).map(ArchiveState::isReady).contains(true);
    ArchiveState state = of(good + "," + bad).orElseThrow();
    assertThat(state.isReady()).isFalse();
    assertThat(state.reason()).isEqualTo("Behind");
    assertThat(state.message()).contains("main-journal-1");
  }

  @Test
  void aVanishedOrForkedArchiveIsReportedAtOnce() throws JsonProcessingException {
    String node = "{\"archive_lag_ms\":9,\"archive_problem\":\"%s\"}";
    String missing = "the archive is missing: database 1 was archived to s3://b";
    String fork = "the archive has a fork: two data directories have the identity 1";
    assertThat(of(node.formatted(missing))).contains(new ArchiveState("Missing", missing));
    assertThat(of(node.formatted(fork))).contains(new ArchiveState("Forked", fork));
    String superseded = "the database is superseded: database 2 continues it";
    assertThat(of(node.formatted(superseded))).contains(new ArchiveState("Superseded", superseded));
  }

  @Test
  void aGapIsReportedAlthoughUploadsAreOnTime() throws JsonProcessingException {
    String node = "{\"archive_lag_ms\":9,\"archive_problem\":\"PROBLEM\"}";
    String gap = "the archive has a gap: records 1 to 7 of partition 3 are missing";
    assertThat(of(node.replace("PROBLEM", "timed out"))).map(ArchiveState::isReady).contains(true);
    ArchiveState state =
        of("{\"archive_lag_ms\":9000}," + node.replace("PROBLEM", "timed out; " + gap))
            .orElseThrow();
    assertThat(state).isEqualTo(new ArchiveState("Gap", gap));
    assertThat(state.isReady()).isFalse();
  }
}
