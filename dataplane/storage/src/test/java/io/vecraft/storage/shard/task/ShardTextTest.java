package io.vecraft.storage.shard.task;

import static io.vecraft.storage.shard.task.TextShards.language;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.Words;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.proto.storage.TextTask;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.StateProbe;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class ShardTextTest {
  private static final Map<String, TextField> TEXT = Map.of("text", language(""));
  private static final Map<String, TextField> BOTH =
      Map.of("text", language(""), "title", language("german"));

  private final ShardState shard = TextShards.create(TEXT);
  private final AtomicLong stamp = new AtomicLong();

  @AfterEach
  void close() {
    shard.close();
  }

  @Test
  void anEmptyShardOrFieldHasNoHits() {
    assertThat(ids("word")).isEmpty();
    apply(TextShards.upsert("a", "{\"text\":7}"), TextShards.upsert("b", ""), text("c", ""));
    assertThat(ids("word 7")).isEmpty();
    apply(text("d", "word"), TextShards.delete("d"));
    assertThat(ids("word")).isEmpty();
  }

  @Test
  void deletedRecordsAreNeitherFoundNorCounted() {
    apply(text("a", "red shoes"), text("b", "blue shoes"));
    RankedIds before = search(TextShards.query(TEXT, "red shoes"), 10);
    apply(text("c", "red red red"), text("d", "red hats"));
    assertThat(ids("red")).hasSize(3);
    apply(TextShards.delete("c"), TextShards.patch("d", "{\"text\":null}"));
    RankedIds after = search(TextShards.query(TEXT, "red shoes"), 10);
    assertThat(after.getIdsList()).containsExactly("a", "b");
    assertThat(after.getScoresList()).isEqualTo(before.getScoresList());
  }

  @Test
  void stopWordsAloneFindTheirRecordsAndNoTermsFindNothing() {
    apply(text("band", "The Who"), text("other", "red shoes"));
    assertThat(ids("the who")).containsExactly("band");
    assertThat(ids("*:* ~")).isEmpty();
  }

  @Test
  void identifiersAndUnspacedScriptsAreFoundByPartsAndRankedByTheWhole() {
    apply(text("parts", "user get"), text("whole", "getUser now"), text("cjk", "東京都の天気"));
    assertThat(ids("user")).containsExactlyInAnyOrder("parts", "whole");
    assertThat(ids("getUser")).containsExactly("whole", "parts");
    assertThat(ids("天気")).containsExactly("cjk");
  }

  @Test
  void equalScoresAreOrderedByTheBytesOfTheirIdsAtTheCutToo() {
    apply(text("😀", "same"), text("\uff5e", "same"));
    apply(
        IntStream.range(0, 9_000)
            .mapToObj(i -> text("é" + (9_999 - i), "same"))
            .toArray(Operation[]::new));
    assertThat(search(TextShards.query(TEXT, "same"), 2).getIdsList())
        .containsExactly("é1000", "é1001");
    assertThat(search(TextShards.query(TEXT, "same"), 10_000).getIdsList())
        .endsWith("\uff5e", "😀");
  }

  /** Bounds that were stored for the former average length would skip the best record. */
  @Test
  void skippingLosesNoHitWhenTheAverageLengthHasChanged() {
    apply(
        IntStream.range(0, 3_000)
            .mapToObj(
                i -> text("r" + i, i == 2_500 ? "word ".repeat(9) + "x ".repeat(90) : "word x"))
            .toArray(Operation[]::new));
    assertThat(search(TextShards.query(TEXT, "word"), 1).getIdsList()).containsExactly("r0");
    apply(
        IntStream.range(0, 30)
            .mapToObj(i -> text("long" + i, "x ".repeat(10_000)))
            .toArray(Operation[]::new));
    assertThat(search(TextShards.query(TEXT, "word"), 1).getIdsList()).containsExactly("r2500");
  }

  @Test
  void allWordsMayBeInDifferentFieldsAndKeepTheirScores() {
    shard.define(TextShards.shape(BOTH));
    apply(
        TextShards.upsert("split", "{\"title\":\"Häuser\",\"text\":\"an iphone\"}"),
        TextShards.upsert("one", "{\"title\":\"Häuser\",\"text\":\"a phone\"}"),
        TextShards.upsert("stop", "{\"text\":\"the end\"}"));
    TextQuery any = TextShards.query(BOTH, "the Haus iPhone");
    TextQuery all = any.toBuilder().setAllOf("the Haus iPhone").build();
    assertThat(search(any, 10).getIdsList()).containsExactlyInAnyOrder("split", "one");
    assertThat(search(all, 10).getIdsList()).containsExactly("split");
    assertThat(search(any, 10).getScoresList()).contains(search(all, 10).getScores(0));
    assertThat(TextShards.tasks(shard, stamp.get()).rows(all).toArray()).containsExactly(0);
    assertThat(TextShards.tasks(shard, stamp.get()).rows(any).toArray()).containsExactly(0, 1);
  }

  @Test
  void aQueryMayHaveTenTimesTheTermsThatTheCoordinatorAllows() {
    String words =
        IntStream.range(0, 10_240).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    apply(text("a", words.substring(0, 40_000)), text("b", words));
    assertThat(
            search(TextShards.query(TEXT, words).toBuilder().setAllOf(words).build(), 5)
                .getIdsList())
        .containsExactly("b");
  }

  @Test
  void aNewFieldIsBuiltFromStoredRecordsAlsoForThePast() {
    apply(TextShards.upsert("a", "{\"title\":\"Häuser\"}"));
    long past = stamp.get();
    apply(TextShards.delete("a"));
    shard.define(TextShards.shape(BOTH));
    var task = TextTask.newBuilder().setQuery(TextShards.query(BOTH, "Haus")).setLimit(5).build();
    assertThat(TextShards.tasks(shard, past).text(task).getIdsList()).containsExactly("a");
    assertThat(TextShards.tasks(shard, stamp.get()).text(task).getIdsList()).isEmpty();
  }

  @Test
  void whileAFieldIsBuiltItsQueriesAreNotReadyAndOthersAreAnswered() {
    apply(
        IntStream.range(0, 24_000)
            .mapToObj(i -> TextShards.upsert("r" + i, "{\"text\":\"a\",\"title\":\"b " + i + "\"}"))
            .toArray(Operation[]::new));
    assertThat(shard.text().isOverloaded()).isTrue();
    assertThat(ids("a")).hasSize(10);
    shard.define(TextShards.shape(BOTH));
    assertThat(shard.text().isOverloaded()).isFalse();
    var task = TextTask.newBuilder().setQuery(TextShards.query(BOTH, "23999")).setLimit(5).build();
    assertThatThrownBy(() -> new TextTasks(shard, stamp.get(), Deadline.afterMillis(1)).text(task))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY))
        .hasMessageMatching(".*shard 0 \\(text, title\\) is being built: \\d+ of 24000 versions.*");
    assertThat(phrase("title", "german", "b 23999")).isEmpty();

    int backlog = shard.text().backlog();
    assertThat(ids("a")).hasSize(10);
    assertThat(shard.text().backlog()).isEqualTo(backlog).isPositive();

    while (shard.text().backlog() > 0) {
      shard.text().follow(true);
    }
    assertThat(TextShards.tasks(shard, stamp.get()).text(task).getIdsList())
        .containsExactly("r23999");
    assertThat(phrase("title", "german", "b 23999")).contains(RoaringBitmap.bitmapOf(23_999));
    assertThat(phrase("title", "english", "b 23999")).isEmpty();
  }

  @Test
  void aFewLargeRecordsOverloadItUntilTheyAreIndexed() {
    String large = "{\"text\":\"word\",\"other\":\"" + "x".repeat(1_000_000) + "\"}";
    for (int i = 0; i < 11; i++) {
      assertThat(shard.text().isOverloaded()).isFalse();
      apply(TextShards.upsert("r" + i, large));
    }
    assertThat(shard.text().isOverloaded()).isTrue();
    while (shard.text().backlog() > 0) {
      shard.text().follow(true);
    }
    apply(TextShards.upsert("next", large));
    assertThat(shard.text().isOverloaded()).isFalse();
  }

  @Test
  void aChangedWeightNeedsNoNewIndexAndNoFieldsNeedNoMemory() {
    apply(text("a", "word"));
    assertThat(ids("word")).containsExactly("a");
    shard.define(
        TextShards.shape(Map.of("text", language("english").toBuilder().setWeight(3).build())));
    assertThat(shard.text().backlog()).isZero();
    assertThat(shard.text().offHeapBytes()).isPositive();
    shard.define(TextShards.shape(Map.of()));
    assertThat(shard.text().offHeapBytes()).isZero();
    assertThatThrownBy(() ->
            new TextTasks(shard, 1, Deadline.afterMillis(1)).rows(TextShards.query(TEXT, "word")))
        .hasMessageContaining("does not exist on this replica");
  }

  @Test
  void anUnknownAnalysisStopsNeitherReplayNorOtherFields() {
    shard.define(TextShards.shape(Map.of("text", language(""), "title", language("klingon"))));
    apply(text("a", "word"));
    assertThat(ids("word")).containsExactly("a");
  }

  @Test
  void concurrentReadsSeeEveryWriteUpToTheirStamp() {
    int writes = 300;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Void>> readers =
          IntStream.range(0, 3)
              .mapToObj(_ -> CompletableFuture.runAsync(() -> readUpTo(writes), threads))
              .toList();
      for (int i = 0; i < writes; i++) {
        apply(text("r" + i, "word"), text("same", "other " + i));
        shard.text().follow(true);
        if (i % 10 == 0) {
          assertThat(ids(Integer.toString(i))).containsExactly("same");
        }
      }
      readers.forEach(CompletableFuture::join);
    }
  }

  /**
   * The formula of docs/operations/sizing.md, for a small vocabulary and for words that never
   * repeat.
   */
  @Test
  void memoryFollowsTheFormula() {
    var random = new Random(1);
    long versions = 0;
    long terms = 0;
    long rare = 0;
    for (int bound : new int[] {2_000, 2_000, Integer.MAX_VALUE}) {
      terms += (versions == 0 ? 1 : 2) * 500 * 60;
      versions += 500;
      rare += Math.min(bound, 500 * 60) * (10 + 12);
      apply(
          IntStream.range(0, 500)
              .mapToObj(i ->
                  text(
                      "r" + i,
                      random
                          .ints(60, 0, bound)
                          .mapToObj(Integer::toString)
                          .collect(Collectors.joining(" "))))
              .toArray(Operation[]::new));
      assertThat(ids("")).isEmpty();
      long formula = 12 * versions + 4 * terms + rare;
      assertThat(shard.text().offHeapBytes()).isBetween(formula / 4, formula);
      assertThat(shard.offHeapBytes()).isGreaterThan(StateProbe.bytesOfTables(shard));
    }
  }

  private void readUpTo(long last) {
    for (long now = 0; now < last; Thread.yield()) {
      now = stamp.get();
      var statistics =
          TextShards.tasks(shard, now).textStatistics(TextShards.query(TEXT, "word word"));
      assertThat(statistics.getFields(0).getDocumentFrequenciesList()).containsExactly(now, now);
    }
  }

  private Optional<RoaringBitmap> phrase(String field, String language, String words) {
    Words phrase = Analysis.of(language, 1).words(words, Words.Match.PHRASE);
    return shard
        .text()
        .rows(FieldPath.parse(field), phrase, shard.size(), Deadline.afterMillis(600_000));
  }

  private static Operation text(String id, String text) {
    return TextShards.upsert(id, "{\"text\":\"" + text + "\"}");
  }

  private void apply(Operation... operations) {
    TextShards.apply(shard, stamp.get() + 1, List.of(operations));
    stamp.incrementAndGet();
  }

  private List<String> ids(String words) {
    return search(TextShards.query(TEXT, words), 10).getIdsList();
  }

  private RankedIds search(TextQuery query, int limit) {
    return TextShards.tasks(shard, stamp.get())
        .text(TextTask.newBuilder().setQuery(query).setLimit(limit).build());
  }
}
