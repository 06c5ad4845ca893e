package io.vecraft.index.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.filter.FieldPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Lists are long enough here for several windows, and for blocks to be skipped. */
class SegmentScorerTest {
  private static final IndexedField FIELD =
      new IndexedField(FieldPath.parse("t"), Analysis.of("none", 1));
  private static final int ROWS = 24_000;
  private static final long SEED = Long.getLong("vecraft.seed", 1);

  private static Segments segments;

  private final Random random = new Random(SEED + 1);

  private record Hit(int row, float score) {}

  @BeforeAll
  static void index() throws IOException {
    var random = new Random(SEED);
    // Nothing is merged, so that the segments have the sizes below.
    segments = Segments.create(List.of(FIELD), new Merges.Pool(_ -> {}, new Semaphore(0), 0));
    for (int row = 1; row <= ROWS; row++) {
      // A few short rows repeat a word, so that the best scores of blocks differ.
      String text = random.nextInt(500) == 0 ? "1 ".repeat(random.nextInt(9)) : words(random, 12);
      segments.add("{\"t\":\"%s\"}".formatted(text).getBytes(UTF_8), new byte[0]);
      if (List.of(300, 18_000, 23_990, 23_999, ROWS).contains(row)) {
        segments.refresh();
      }
    }
  }

  @AfterAll
  static void close() {
    segments.close();
  }

  @Test
  void findsWhatLuceneFindsWhenItScoresEveryDocument() throws IOException {
    for (int i = 0; i < 120; i++) {
      String words = words(random, i % 10 == 0 ? 20 : 3);
      int end = random.nextBoolean() ? ROWS : random.nextInt(ROWS);
      int limit = random.nextBoolean() ? 1 + random.nextInt(10) : 100;
      int step = List.of(1, 1, 20, 3_000).get(i % 4);
      IntPredicate accepted = i % 3 == 0 ? row -> row % 7 < 3 : _ -> true;
      List<Hit> expected =
          scoreAll(words)
              .filter(hit -> hit.row() < end && hit.row() % step == 0 && accepted.test(hit.row()))
              .limit(limit)
              .toList();
      int[] few = IntStream.range(0, ROWS).filter(row -> row % step == 0).toArray();
      Optional<RoaringBitmap> among =
          Optional.of(RoaringBitmap.bitmapOf(few)).filter(_ -> step > 1);
      assertThat(best(words, end, limit, among, accepted).hits())
          .map(hit -> new Hit(ByteBuffer.wrap(hit.id()).getInt(), hit.score()))
          .as("seed %d, '%s' below %d, every %d", SEED, words, end, step)
          .isEqualTo(expected);
    }
  }

  @Test
  void skipsMostPostingsOfAFrequentTerm() throws IOException {
    long postings = scoreAll("1").count();
    for (String words : List.of("1", "1 700")) {
      assertThat(best(words, ROWS, 1, Optional.empty(), _ -> true).visited())
          .as(words)
          .isLessThan(postings / 2);
    }
  }

  private static TextSearch.Hits best(
      String words, int end, int limit, Optional<RoaringBitmap> among, IntPredicate accepted) {
    var terms = new RankingQuery.Terms(FIELD, 1, List.of(words.split(" ")));
    var query = new RankingQuery(List.of(terms), Optional.empty());
    var records =
        new TextSearch.Records() {
          @Override
          public boolean accepts(int row) {
            return accepted.test(row);
          }

          @Override
          public byte[] id(int row) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
          }
        };
    try (TextView all = segments.view(ROWS);
        TextView view = segments.view(end)) {
      List<FieldStatistics> statistics = all.search(query, () -> {}).statistics();
      return view.search(query, () -> {}).best(limit, statistics, among, records);
    }
  }

  /** Best first, equal scores by row. */
  private static Stream<Hit> scoreAll(String words) throws IOException {
    var any = new BooleanQuery.Builder();
    for (String word : words.split(" ", -1)) {
      any.add(new TermQuery(new Term(FieldNames.of(0).terms(), word)), Occur.SHOULD);
    }
    try (TextView view = segments.view(ROWS)) {
      ScoreDoc[] hits = new IndexSearcher(view.reader()).search(any.build(), ROWS).scoreDocs;
      return Arrays.stream(hits).map(hit -> new Hit(hit.doc, hit.score));
    }
  }

  private static String words(Random random, int most) {
    return Stream.generate(() -> Integer.toString((int) Math.pow(3_000, random.nextDouble())))
        .limit(1 + random.nextInt(most))
        .collect(joining(" "));
  }
}
