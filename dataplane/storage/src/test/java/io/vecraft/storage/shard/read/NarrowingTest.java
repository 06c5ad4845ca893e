package io.vecraft.storage.shard.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.storage.shard.task.FieldShard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which rows a filter has to look at. */
class NarrowingTest {
  private static final Deadline LATE = Deadline.afterMillis(3_600_000);

  @Test
  void noTextIsAnalysedAfterTheDeadline() {
    try (FieldShard shard = new FieldShard(Map.of())) {
      var words = new Filter.Words(FieldPath.parse("tag"), Filter.Words.Match.ALL, "x");
      var late =
          new RowConditions(
              shard.state(), Optional.empty(), 0, new Deadline(System.nanoTime() - 1));
      assertThatThrownBy(() -> late.byTexts(words).test(List.of("x")))
          .isInstanceOfSatisfying(
              VecraftException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void idsAreLookedUpWithAndWithoutAnIndex(boolean declared) {
    try (FieldShard shard = new FieldShard(declared ? Map.of("tag", "keyword") : Map.of())) {
      IntStream.range(0, 500).forEach(n -> shard.upsert("r" + n, "{\"tag\":\"x\",\"u\":1}", false));
      Filter filter = FilterParser.fromJson("{\"u\":1,\"$ids\":[\"r7\",\"r400\",\"none\"]}");
      var narrowing = new Narrowing(shard.state(), Optional.empty(), filter, shard.now(), LATE);
      assertThat(narrowing.possible().toArray()).containsExactly(7, 400);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"tag\":{\"$prefix\":\"v12\"}}", "{\"body\":{\"$text\":\"Shoes\"}}"})
  void prefixesAndWordsOfDeclaredFieldsNeedNoMatcher(String json) {
    try (var shard = new FieldShard(Map.of("tag", "keyword"), "body")) {
      for (int n = 100; n < 200; n++) {
        String body = n / 10 == 12 ? "a red shoe" : "a hat";
        shard.upsert("r" + n, "{\"tag\":\"v%d\",\"body\":\"%s\"}".formatted(n, body), false);
      }
      var narrowing =
          new Narrowing(
              shard.state(), Optional.empty(), FilterParser.fromJson(json), shard.now(), LATE);
      assertThat(narrowing.exact()).isTrue();
      assertThat(narrowing.possible().toArray()).isEqualTo(IntStream.range(20, 30).toArray());
    }
  }
}
