package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import io.vecraft.index.vector.Metric;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.RecordView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchDistanceTest {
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
    var record = new RecordView("a", 1, new byte[0], new float[] {1});
    var hit = new ScoredHit(record, CollectionMetric.score(metric, computed), computed);
    assertThat(SearchExecutor.inRange(metric, hit))
        .isEqualTo(new ScoredHit(record, score, distance));
  }
}
