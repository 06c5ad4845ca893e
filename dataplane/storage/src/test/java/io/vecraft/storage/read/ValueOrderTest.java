package io.vecraft.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.filter.Filter.Value;
import io.vecraft.proto.storage.FacetCounts;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.SortKey;
import io.vecraft.proto.storage.SortedIds;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ValueOrderTest {
  private static Value number(String text) {
    return new Value.Num(new BigDecimal(text));
  }

  private static SortedIds.Entry entry(String id, FilterValue key) {
    return SortedIds.Entry.newBuilder().setId(id).addKeys(key).build();
  }

  @Test
  void booleansComeBeforeNumbersTimesAndTexts() {
    List<FilterValue> ascending =
        Stream.of(
                new Value.Bool(false),
                new Value.Bool(true),
                number("-1e400"),
                number("9"),
                number("9007199254740992"),
                number("9007199254740993"),
                new Value.Moment(Instant.ofEpochSecond(-1)),
                new Value.Moment(Instant.ofEpochSecond(0, 1)),
                new Value.Text(""),
                new Value.Text("Z"),
                new Value.Text("a"),
                new Value.Text("\uE000"),
                new Value.Text("\uD83D\uDE00"))
            .map(WireFilters::toWire)
            .toList();
    assertThat(ascending.reversed().stream().sorted(ValueOrder.VALUES)).isEqualTo(ascending);
    assertThat(WireFilters.toWire(number("1.0"))).isEqualTo(WireFilters.toWire(number("1")));
  }

  @Test
  void missingValuesAreLastInBothDirectionsAndTiesGoById() {
    List<SortedIds.Entry> entries =
        List.of(
            entry("a", FilterValue.getDefaultInstance()),
            entry("d", WireFilters.toWire(number("2"))),
            entry("c", WireFilters.toWire(number("10"))),
            entry("b", WireFilters.toWire(number("2"))));
    Map.of(false, "bdca", true, "cbda")
        .forEach((descending, ids) -> {
          var keys = List.of(SortKey.newBuilder().setDescending(descending).build());
          assertThat(entries.stream().sorted(ValueOrder.entries(keys)).map(SortedIds.Entry::getId))
              .containsExactly(ids.split(""));
        });
  }

  @Test
  void countsOfShardsAreSummedBeforeTheLimitCutsThem() {
    FacetCounts one =
        Facets.of(List.of(Map.entry(number("3"), 4L), Map.entry(number("2"), 3L)), true);
    FacetCounts two =
        Facets.of(List.of(Map.entry(number("1"), 4L), Map.entry(number("2"), 2L)), true);
    assertThat(Facets.merge(List.of(one, two), 2))
        .isEqualTo(
            Facets.of(List.of(Map.entry(number("2"), 5L), Map.entry(number("1"), 4L)), true));
    assertThat(Facets.merge(List.of(one, two.toBuilder().setExact(false).build()), 2).getExact())
        .isFalse();
  }
}
