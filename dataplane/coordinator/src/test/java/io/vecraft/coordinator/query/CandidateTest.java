package io.vecraft.coordinator.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.vector.Metric;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.TaskResult;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CandidateTest {
  @ParameterizedTest
  @CsvSource({
    "COSINE, -1.1920929E-7, 0, 1",
    "COSINE, 2.0000002, 2, -1",
    "COSINE, 0.5, 0.5, 0.5",
    "DOT, -3, -3, 3",
    "L2, 3, 3, 0.25"
  })
  void aDistanceIsInTheRangeOfItsMetric(
      Metric metric, float computed, float distance, float score) {
    Candidate hit = merged(metric, shard("a", computed)).getFirst();
    assertThat(List.of(hit.score(), hit.distance())).containsExactly(score, distance);
  }

  @Test
  void equalScoresAreOrderedByDistanceAndThenById() {
    List<Candidate> hits =
        merged(Metric.L2, shard("a", 2e-9f), shard("c", 1e-9f), shard("b", 1e-9f));
    assertThat(hits).extracting(Candidate::score).containsOnly(1f);
    assertThat(hits).extracting(Candidate::id).containsExactly("b", "c", "a");
  }

  private static TaskResult shard(String id, float distance) {
    return TaskResult.newBuilder()
        .setRanked(RankedIds.newBuilder().addIds(id).addDistances(distance))
        .build();
  }

  private static List<Candidate> merged(Metric metric, TaskResult... shards) {
    return Candidate.merged(List.of(shards), "vector", Optional.of(metric));
  }
}
