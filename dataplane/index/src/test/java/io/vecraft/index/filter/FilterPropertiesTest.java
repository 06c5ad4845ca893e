package io.vecraft.index.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.filter.Filter.Operator;
import io.vecraft.index.filter.Filter.Value;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Random filters over records with odd names, missing fields and mixed types: each form reads back
 * as the tree, and matches what a plain evaluation matches, with a schema and without.
 */
class FilterPropertiesTest {
  private static final List<String> KEYS =
      List.of(
          "$cost",
          "",
          "@id",
          "a.b",
          "a\\b",
          "a",
          "b",
          "$and",
          "\\$x",
          "e",
          "\\e",
          ".",
          "with blank",
          "\"",
          "it's",
          "größe",
          "datetime",
          "NOT",
          "1");
  private static final List<String> TEXTS =
      List.of("", "x", "1", "true", "it's", "2026-03-01", "2026-03-01T01:00:00+01:00", "a\\b\"");
  private static final List<String> NUMBERS =
      List.of("0", "1", "-1", "2.5", "1750000000000000123", "1e2", "0.1");

  private final long seed = Long.getLong("vecraft.seed", 1);
  private final Random random = new Random(seed);

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private FieldPath field() {
    var keys = new ArrayList<String>(List.of(any(KEYS)));
    while (random.nextInt(4) == 0) {
      keys.add(any(KEYS));
    }
    return new FieldPath(keys);
  }

  private Value value() {
    return switch (random.nextInt(3)) {
      case 0 -> new Value.Num(new BigDecimal(any(NUMBERS)));
      case 1 -> new Value.Bool(random.nextBoolean());
      default -> new Value.Text(any(TEXTS));
    };
  }

  private Filter filter(int depth) {
    return switch (random.nextInt(depth > 0 ? 6 : 3)) {
      case 0 -> new Filter.Exists(field());
      case 1 -> new Filter.In(field(), List.of(value(), value()));
      case 2 -> new Filter.Compare(field(), any(List.of(Operator.values())), value());
      case 3 -> new Filter.Not(filter(depth - 1));
      case 4 -> new Filter.And(List.of(filter(depth - 1), filter(depth - 1)));
      default -> new Filter.Or(List.of(filter(depth - 1), filter(depth - 1), filter(depth - 1)));
    };
  }

  private String json(int depth) {
    return switch (random.nextInt(depth > 0 ? 7 : 4)) {
      case 0 -> any(NUMBERS);
      case 1 -> String.valueOf(random.nextBoolean());
      case 2 -> "null";
      case 3 -> RandomFilters.quote(any(TEXTS));
      case 4 -> "[" + json(depth - 1) + "," + json(depth - 1) + "]";
      default -> record(depth - 1);
    };
  }

  private String record(int depth) {
    var fields = new LinkedHashMap<String, String>();
    for (int i = random.nextInt(8); i > 0; i--) {
      fields.put(any(KEYS), json(depth));
    }
    return "{"
        + String.join(
            ",",
            fields.entrySet().stream()
                .map(f -> RandomFilters.quote(f.getKey()) + ":" + f.getValue())
                .toList())
        + "}";
  }

  @Test
  void everyNameIsReachedInBothFormsAndMatchesAsPlainlyEvaluated() {
    for (int i = 0; i < 2_000; i++) {
      Filter filter = filter(3);
      String json = RandomFilters.json(filter);
      String sql = RandomFilters.sql(filter);
      assertThat(FilterParser.fromJson(json)).as("seed %d: %s", seed, json).isEqualTo(filter);
      assertThat(FilterParser.fromSql(sql)).as("seed %d: %s", seed, sql).isEqualTo(filter);
      for (int n = 0; n < 5; n++) {
        byte[] record = record(3).getBytes(StandardCharsets.UTF_8);
        assertThat(FilterMatcher.of(filter, MetadataSchema.EMPTY).matches(record))
            .as("seed %d: %s on %s", seed, json, new String(record, StandardCharsets.UTF_8))
            .isEqualTo(ReferenceFilter.matches(filter, MetadataSchema.EMPTY, record));
      }
    }
  }

  @Test
  void aDeclaredTypeChangesNothingButTimes() {
    for (int i = 0; i < 2_000; i++) {
      var types = new LinkedHashMap<FieldPath, FieldType>();
      for (int n = random.nextInt(6); n > 0; n--) {
        types.put(field(), any(List.of(FieldType.values())));
      }
      boolean times = types.containsValue(FieldType.DATETIME);
      Filter filter = filter(3);
      TypedFilter typed;
      try {
        typed = TypedFilter.of(filter, field -> java.util.Optional.ofNullable(types.get(field)));
      } catch (FilterException e) {
        assertThat(times).isTrue();
        assertThat(e).hasMessageContaining("is declared datetime");
        continue;
      }
      if (!times) {
        assertThat(typed.filter()).isEqualTo(filter);
      }
      var schema = new MetadataSchema(types);
      byte[] record = record(3).getBytes(StandardCharsets.UTF_8);
      boolean expected = ReferenceFilter.matches(typed.filter(), MetadataSchema.EMPTY, record);
      for (MetadataSchema known : List.of(schema, MetadataSchema.EMPTY)) {
        assertThat(FilterMatcher.of(typed.filter(), known).matches(record))
            .as("seed %d: %s", seed, RandomFilters.sql(filter))
            .isEqualTo(expected);
      }
    }
  }

  @Test
  void aMapOfTextsReachesTheSameNames() {
    for (String key : KEYS) {
      FieldPath field = new FieldPath(List.of(key));
      assertThat(FilterParser.fromTextMap(Map.of(RandomFilters.name(field, true), "x")))
          .isEqualTo(new Filter.Compare(field, Operator.EQ, new Value.Text("x")));
    }
  }
}
