package io.vecraft.storage.shard.task;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.proto.storage.TextStatistics;
import io.vecraft.proto.storage.TextTask;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.task.FreshLucene.Hit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scores at any stamp are, bit for bit, those of a fresh Lucene index of the records visible then:
 * whatever was changed, deleted, reopened or compacted, and however the records are sharded.
 */
class TextScoresTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<String, TextField> FIELDS =
      Map.of(
          "text", TextShards.language(""),
          "head.title", TextShards.language("german").toBuilder().setWeight(2.3f).build());
  private static final List<String> ODD_WORDS =
      List.of("the", "die", "getUser", "get_user", "user", "東京都", "京都", "Häuser", "...");
  private static final int NUMBERS = 40;

  @TempDir Path directory;

  @Test
  void equalThoseOfAFreshIndex() throws IOException {
    run(Long.getLong("vecraft.seed", 1), 16, 150, 1_000);
  }

  /** Posting lists have many blocks here, so that most are skipped. */
  @Test
  @Tag("last_tier")
  void equalThoseOfAFreshIndexInLargeShards() throws IOException {
    run(Long.getLong("vecraft.seed", 1) + 1, 14, 1_500, 8_000);
  }

  private void run(long seed, int rounds, int writesMax, int ids) throws IOException {
    var history = new History(seed, ids, directory.resolve("seed-" + seed));
    try {
      for (int round = 0; round < rounds; round++) {
        for (int records = 1 + history.random.nextInt(3); records > 0; records--) {
          history.write(1 + history.random.nextInt(writesMax));
        }
        history.disturb();
        history.compare();
      }
      assertThat(history.compared).isGreaterThan(rounds * 20);
    } finally {
      history.shards.forEach(ShardState::close);
    }
  }

  /** The strings of a record's fields, and its number. */
  private record Content(Map<String, List<String>> texts, int number) {}

  /** The first shard has all records; the five others have a part each. */
  private static final class History {
    final Random random;
    final List<ShardState> shards = new ArrayList<>();
    final List<Map<String, Content>> byStamp = new ArrayList<>(List.of(Map.of()));
    final long seed;
    final int ids;
    final Path directory;
    int horizon;
    int generation;
    int compared;

    History(long seed, int ids, Path directory) {
      this.seed = seed;
      this.random = new Random(seed);
      this.ids = ids;
      this.directory = directory;
      IntStream.range(0, 6).forEach(_ -> shards.add(TextShards.create(FIELDS)));
    }

    void write(int count) {
      Map<String, Content> records = new TreeMap<>(byStamp.getLast());
      List<List<Operation>> byShard =
          Stream.<List<Operation>>generate(ArrayList::new).limit(6).toList();
      for (int i = 0; i < count; i++) {
        int id = random.nextInt(ids);
        Operation operation = operation("r" + id, records);
        byShard.getFirst().add(operation);
        byShard.get(1 + id % 5).add(operation);
      }
      for (int i = 0; i < shards.size(); i++) {
        TextShards.apply(shards.get(i), byStamp.size(), byShard.get(i));
      }
      byStamp.add(records);
    }

    private Operation operation(String id, Map<String, Content> records) {
      Content fresh = content();
      switch (random.nextInt(10)) {
        case 0 -> {
          records.remove(id);
          return TextShards.delete(id);
        }
        case 1 -> {
          records.computeIfPresent(id, (_, old) -> new Content(old.texts(), fresh.number()));
          return TextShards.patch(id, "{\"n\":" + fresh.number() + "}");
        }
        case 2 -> {
          String text = words(20);
          records.computeIfPresent(
              id,
              (_, old) -> {
                Map<String, List<String>> texts = new HashMap<>(old.texts());
                texts.put("text", List.of(text));
                return new Content(texts, old.number());
              });
          return TextShards.patch(id, JSON.createObjectNode().put("text", text).toString());
        }
        case 3 -> {
          var failing = TextShards.upsert(id, json(fresh)).toBuilder();
          failing
              .getUpsertBuilder()
              .setPrecondition(Precondition.newBuilder().setIfVersion(1L << 40));
          return failing.build();
        }
        default -> {
          records.put(id, fresh);
          return TextShards.upsert(id, json(fresh));
        }
      }
    }

    private Content content() {
      List<String> text =
          Stream.generate(() -> words(random.nextBoolean() ? 3 : 60))
              .limit(random.nextInt(3))
              .toList();
      List<String> title = random.nextBoolean() ? List.of(words(3)) : List.of();
      return new Content(Map.of("text", text, "head.title", title), random.nextInt(NUMBERS));
    }

    private static String json(Content content) {
      ObjectNode json = JSON.createObjectNode().put("n", content.number());
      content.texts().get("text").forEach(json.putArray("text")::add);
      content
          .texts()
          .get("head.title")
          .forEach(title -> json.putObject("head").put("title", title));
      return json.toString();
    }

    private String words(int most) {
      return Stream.generate(() ->
              random.nextInt(8) == 0
                  ? ODD_WORDS.get(random.nextInt(ODD_WORDS.size()))
                  : Integer.toString((int) Math.pow(300, random.nextDouble())))
          .limit(1 + random.nextInt(most))
          .collect(joining(" "));
    }

    /** An index is behind its rows when this begins, and may be stored so. */
    void disturb() throws IOException {
      if (random.nextInt(4) == 0) {
        horizon = random.nextInt(horizon, byStamp.size());
      }
      for (int i = 0; i < shards.size(); i++) {
        ShardState shard = shards.get(i);
        switch (random.nextInt(8)) {
          case 0 ->
              shards.set(i, TextShards.reopen(shard, directory.resolve("s" + i), ++generation));
          case 1 -> shards.set(i, TextShards.compact(shard, new Horizon(horizon, horizon / 2)));
          case 2 -> shard.text().follow(true);
          default -> {}
        }
      }
    }

    void compare() throws IOException {
      int stamp =
          random.nextBoolean() ? byStamp.size() - 1 : random.nextInt(horizon, byStamp.size());
      Map<String, Content> visible = byStamp.get(stamp);
      Map<String, Map<String, List<String>>> texts = new TreeMap<>();
      visible.forEach((id, content) -> texts.put(id, content.texts()));
      try (var fresh = new FreshLucene(FIELDS, texts)) {
        for (int i = 0; i < 8; i++) {
          String words = words(i == 0 ? 30 : 4);
          TextQuery query = TextShards.query(FIELDS, words);
          int limit = random.nextBoolean() ? 1 + random.nextInt(10) : 100;
          int below = List.of(NUMBERS, NUMBERS, NUMBERS / 2, 1).get(i % 4);
          var task = TextTask.newBuilder().setQuery(query).setLimit(limit);
          if (below < NUMBERS) {
            task.setFilter(WireFilters.toWire(FilterParser.fromSql("n < " + below)));
          }
          List<Hit> expected =
              fresh.search(query).stream()
                  .filter(hit -> visible.get(hit.id()).number() < below)
                  .limit(limit)
                  .toList();
          String what = "seed %d, stamp %d, '%s', n < %d".formatted(seed, stamp, words, below);
          assertThat(hits(shards.getFirst(), task.build(), stamp)).as(what).isEqualTo(expected);
          assertThat(merged(task, stamp)).as("five shards, " + what).isEqualTo(expected);
          compared += expected.size();
        }
      }
    }

    private List<Hit> merged(TextTask.Builder task, int stamp) {
      List<ShardState> five = shards.subList(1, shards.size());
      task.setStatistics(
          five.stream()
              .map(shard -> TextShards.tasks(shard, stamp).textStatistics(task.getQuery()))
              .reduce(History::sum)
              .orElseThrow());
      return five.stream()
          .flatMap(shard -> hits(shard, task.build(), stamp).stream())
          .sorted(FreshLucene.BEST_FIRST)
          .limit(task.getLimit())
          .toList();
    }

    private static TextStatistics sum(TextStatistics a, TextStatistics b) {
      var sum = a.toBuilder();
      for (int i = 0; i < b.getFieldsCount(); i++) {
        TextStatistics.Field.Builder field = sum.getFieldsBuilder(i);
        TextStatistics.Field more = b.getFields(i);
        field.setDocuments(field.getDocuments() + more.getDocuments());
        field.setTokens(field.getTokens() + more.getTokens());
        for (int term = 0; term < more.getDocumentFrequenciesCount(); term++) {
          field.setDocumentFrequencies(
              term, field.getDocumentFrequencies(term) + more.getDocumentFrequencies(term));
        }
      }
      return sum.build();
    }

    private static List<Hit> hits(ShardState shard, TextTask task, int stamp) {
      RankedIds ranked = TextShards.tasks(shard, stamp).text(task);
      return IntStream.range(0, ranked.getIdsCount())
          .mapToObj(i -> new Hit(ranked.getIds(i), ranked.getScores(i)))
          .toList();
    }
  }
}
