package io.vecraft.index.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PassageWordsTest {
  @Test
  void theSamePassagesAreScoredByEachAnalysis() {
    List<String> passages = List.of("Die Häuser am See", "Ein Boot");
    for (String language : List.of("german", "german", "english", "german")) {
      float[] scores =
          new PassageWords(Analysis.of(language, 2), List.of("Haus"), List.of()).scores(passages);
      assertThat(scores[0] > 0).as(language).isEqualTo(language.equals("german"));
      assertThat(scores[1]).isZero();
    }
  }
}
