package io.vecraft.index.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.filter.FieldPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BestWindowTest {
  private static final IndexedField FIELD =
      new IndexedField(FieldPath.parse("t"), Analysis.of("none", 1));

  /** Lucene does not round lengths up to this one. */
  private static final int WINDOW = 16;

  /** Enough for the blocks of a frequent term to be skipped. */
  private static final int ROWS = 3_000;

  private static final TextSearch.Records ALL =
      new TextSearch.Records() {
        @Override
        public boolean accepts(int row) {
          return true;
        }

        @Override
        public byte[] id(int row) {
          return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
        }
      };

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  @Test
  void findsTheBestTextsThatScoringEveryWindowFinds() throws IOException {
    List<List<String>> texts = Stream.generate(() -> words(80)).limit(ROWS).toList();
    Segments segments =
        Segments.create(List.of(FIELD), new Merges.Pool(_ -> {}, new Semaphore(0), 0));
    for (int row = 0; row < ROWS; row++) {
      segments.add(
          "{\"t\":\"%s\"}".formatted(String.join(" ", texts.get(row))).getBytes(UTF_8),
          new byte[0]);
      if (row == 50 || row == ROWS - 1) {
        segments.refresh();
      }
    }
    try (TextView view = segments.view(ROWS)) {
      for (int i = 0; i < 30; i++) {
        List<String> words = words(5);
        var terms = new RankingQuery.Terms(FIELD, 1, words, List.of(), WINDOW);
        TextSearch search =
            view.search(new RankingQuery(List.of(terms), Optional.empty()), () -> {});
        List<FieldStatistics> statistics = search.statistics();
        double[] expected =
            texts.stream().mapToDouble(text -> score(text, words, statistics.getFirst())).toArray();
        double[] ranked = Arrays.stream(expected).filter(score -> score > 0).sorted().toArray();
        int limit = i % 3 == 0 ? ROWS : 5;
        List<TextSearch.Hit> hits = search.best(limit, statistics, Optional.empty(), ALL).hits();
        assertThat(hits).hasSize(Math.min(limit, ranked.length));
        for (int rank = 0; rank < hits.size(); rank++) {
          assertThat((double) hits.get(rank).score())
              .as("%s, rank %d", words, rank)
              .isCloseTo(expected[hits.get(rank).row()], within(1e-4))
              .isCloseTo(ranked[ranked.length - 1 - rank], within(1e-4));
        }
      }
    } finally {
      segments.close();
    }
  }

  /** The average text is longer than the window. */
  private static double score(List<String> text, List<String> words, FieldStatistics statistics) {
    double saturation = 1.2 * (0.25 + 0.75 * Math.min(text.size(), WINDOW) / WINDOW);
    double best = 0;
    for (int from = 0; from < text.size(); from += WINDOW / 2) {
      List<String> window = text.subList(from, Math.min(text.size(), from + WINDOW));
      double sum = 0;
      for (int i = 0; i < words.size(); i++) {
        long records = statistics.frequencies().get(i);
        int frequency = Collections.frequency(window, words.get(i));
        sum +=
            Math.log(1 + (ROWS - records + 0.5) / (records + 0.5))
                * frequency
                / (frequency + saturation);
      }
      best = Math.max(best, sum);
    }
    return best;
  }

  private List<String> words(int most) {
    return Stream.generate(() -> Integer.toString((int) Math.pow(200, random.nextDouble())))
        .limit(1 + random.nextInt(most))
        .toList();
  }
}
