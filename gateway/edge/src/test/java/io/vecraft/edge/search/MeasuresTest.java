package io.vecraft.edge.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.proto.query.QueryHit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasuresTest {
  /** Each hit is its id, which ends with its score. */
  private static List<QueryHit> hits(String ids) {
    return Stream.of(ids.split(" "))
        .map(id -> {
          var hit = QueryHit.newBuilder().setScore(id.charAt(1));
          hit.getRecordBuilder().setId(id);
          return hit.build();
        })
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "a9 b7 c5 d5, 1, ''",
    "a9 b7 x5 y5, 1, ''",
    "a9 b7 x5 y4, 0.75, d5",
    "c5 d5 x5 y5, 0.5, a9 b7",
    "a9, 0.25, b7 c5 d5"
  })
  void aTieWithTheLastExactHitReplacesItButNoBetterOne(String found, double recall, String missed) {
    Evaluation.Ranked ranked = Measures.recall(0, hits(found), hits("a9 b7 c5 d5"));
    assertThat(ranked.value()).isEqualTo(recall);
    assertThat(String.join(" ", ranked.missed())).isEqualTo(missed);
  }

  @Test
  void aRecordThatIsRankedTwiceCountsOnce() {
    assertThat(Measures.ndcg(0, List.of("a", "a"), Map.of("a", 1f), 10).value()).isEqualTo(1);
  }

  @Test
  void theMarginIsThatOfThePairedDifferences() {
    Evaluation.Variant better = of(0.1, 0.7, 1).summary("better", of(0, 0.5, 0.7));
    assertThat(better.gain()).isCloseTo(0.2, within(1e-9));
    assertThat(better.margin()).isCloseTo(1.96 * 0.1 / Math.sqrt(3), within(1e-9));
  }

  private static Measures of(double... values) {
    var measures = new Measures();
    for (int i = 0; i < values.length; i++) {
      measures.add(new Evaluation.Ranked(i, values[i], List.of(), List.of()), 0);
    }
    return measures;
  }
}
