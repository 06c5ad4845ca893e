package io.vecraft.edge.body;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.proto.api.AlterCollectionRequest;
import io.vecraft.proto.api.CreateCollectionRequest;
import io.vecraft.proto.api.IndexSettings;
import io.vecraft.proto.api.SearchRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One row gives a body and a gRPC message the same checks, defaults and errors. */
class TableTest {
  private static final Checks CHECKS = new Checks(Limits.defaults().with(Limit.HNSW_M, 20));
  private static final Bodies BODIES = new Bodies(CHECKS);

  private static final Table<Map<String, Object>> INDEX =
      table("Index")
          .field("m", Types.upTo(Limit.HNSW_M).orElse(16), put("m"), "")
          .field("layout", Types.choice("a", "b", "c").orElse("a"), put("layout"), "")
          .changeable();
  private static final Table<Map<String, Object>> TABLE =
      table("Definition")
          .field("dimension", Types.whole(2, 9), put("dimension"), "")
          .needs("dimension")
          .field("schema", Types.SCHEMA, put("schema"), "")
          .changeable()
          .object("index", INDEX, "")
          .field("shards", Types.whole(1, 3).documentedDefault(1), put("shards"), "");
  private static final Table<Map<String, Object>> CHANGES = TABLE.changes("Change");

  private static Table<Map<String, Object>> table(String name) {
    return new Table<>(name);
  }

  private static <V> BiConsumer<Map<String, Object>, V> put(String name) {
    return (values, value) -> values.put(name, value);
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static Map<String, Object> read(Table<Map<String, Object>> table, String body) {
    return BODIES.read(json(body), table, new HashMap<>());
  }

  private static Map<String, Object> read(CreateCollectionRequest.Builder message) {
    return new MessageFields<>(TABLE, CreateCollectionRequest.getDescriptor())
        .read(message.build(), CHECKS, new HashMap<>());
  }

  private static String error(Runnable reading) {
    VecraftException e = catchThrowableOfType(VecraftException.class, reading::run);
    assertThat(e).as("an error").isNotNull();
    return e.code().code() + " " + e.field().orElse("") + ": " + e.getMessage();
  }

  @Test
  void bodyAndMessageGiveTheSameValuesAndDefaults() {
    var message =
        CreateCollectionRequest.newBuilder()
            .setDimension(9)
            .putSchema("year", "integer")
            .setIndex(IndexSettings.newBuilder().setM(20));
    assertThat(read(TABLE, "{'dimension': 9, 'schema': {'year': 'integer'}, 'index': {'m': 20}}"))
        .isEqualTo(
            Map.of("dimension", 9, "schema", Map.of("year", "integer"), "m", 20, "layout", "a"))
        .isEqualTo(read(message));
    assertThat(read(TABLE, "{'dimension': 2}"))
        .isEqualTo(Map.of("dimension", 2, "m", 16, "layout", "a"))
        .isEqualTo(read(CreateCollectionRequest.newBuilder().setDimension(2)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1  | 2  | a | bool | invalid_argument dimension: 1 is not in 2..9
          10 | 2  | a | bool | invalid_argument dimension: 10 is not in 2..9
          2  | 1  | a | bool | invalid_argument index.m: 1 is below 2
          2  | 21 | a | bool | limit_exceeded index.m: 21 is over the limit of 20
          2  | 2  | d | bool | invalid_argument index.layout: a, b or c is needed
          2  | 2  | a | blob | invalid_argument schema.x: a type is keyword, integer, float,
          """)
  void bodyAndMessageGiveTheSameErrors(
      int dimension, int m, String layout, String type, String expected) {
    String body =
        "{'dimension': %d, 'index': {'m': %d, 'layout': '%s'}, 'schema': {'x': '%s'}}"
            .formatted(dimension, m, layout, type);
    var message =
        CreateCollectionRequest.newBuilder()
            .setDimension(dimension)
            .setIndex(IndexSettings.newBuilder().setM(m).setLayout(layout))
            .putSchema("x", type);
    assertThat(error(() -> read(TABLE, body)))
        .startsWith(expected)
        .isEqualTo(error(() -> read(message)));
  }

  @Test
  void aChangeHasOnlyWhatIsMarkedAndNoDefaults() {
    assertThat(read(CHANGES, "{}")).isEmpty();
    var flat = AlterCollectionRequest.newBuilder().setLayout("b").build();
    var fields = new MessageFields<>(CHANGES, AlterCollectionRequest.getDescriptor());
    assertThat(read(CHANGES, "{'index': {'layout': 'b'}}"))
        .isEqualTo(Map.of("layout", "b"))
        .isEqualTo(fields.read(flat, CHECKS, new HashMap<>()));
    assertThat(error(() -> read(CHANGES, "{'shards': 1}")))
        .startsWith("invalid_argument shards: cannot be changed");
    assertThat(error(() -> read(CHANGES, "{'index': {'m': 4}}")))
        .startsWith("invalid_argument index.m: cannot be changed");
  }

  @Test
  void anOptionalFieldOfAMessageCountsWhenItIsZero() {
    var table = table("Search").field("score_threshold", Types.number("bound"), put("least"), "");
    var fields = new MessageFields<>(table, SearchRequest.getDescriptor());
    var request = SearchRequest.newBuilder();
    assertThat(fields.read(request.build(), CHECKS, new HashMap<>())).isEmpty();
    assertThat(fields.read(request.setScoreThreshold(0).build(), CHECKS, new HashMap<>()))
        .isEqualTo(Map.of("least", 0f));
    request.setScoreThreshold(Float.NaN);
    assertThat(error(() -> fields.read(request.build(), CHECKS, new HashMap<>())))
        .isEqualTo("invalid_argument score_threshold: the bound is not finite");
  }

  @ParameterizedTest
  @CsvSource({"no_such_field", "text", "vector"})
  void aRowNeedsAFieldOfItsNameAndTypeInTheMessage(String name) {
    var table = table("Search").field(name, Types.whole(0, 1), put(name), "");
    assertThatThrownBy(() -> new MessageFields<>(table, SearchRequest.getDescriptor()))
        .hasMessageContaining("vecraft.v1.SearchRequest needs a field " + name);
  }

  @Test
  void aMissingFieldIsNamedWithItsPath() {
    assertThat(error(() -> read(TABLE, "{}"))).isEqualTo("invalid_argument dimension: needed");
    assertThat(error(() -> new RecordBody(BODIES).patchOne(json("{}"))))
        .isEqualTo("invalid_argument id: either id or filters is needed");
    byte[] body = json("{'operations': [{'delete': {'id': 'a'}}, {'patch': {'id': 'b'}}]}");
    assertThat(error(() -> new TransactionBody(BODIES).read(body)))
        .isEqualTo(
            "invalid_argument operations[1].patch.metadata: metadata, remove, vector or vectors is needed");
  }

  @Test
  void aBatchWithTooManyItemsIsRefusedBeforeItsRestIsRead() {
    String full = "{'upsert': [" + "{},".repeat(9_999) + "{}]},";
    byte[] body = json("{'operations': [" + full + full + " no JSON");
    assertThat(error(() -> new BatchBody(BODIES).read(body)))
        .startsWith("limit_exceeded operations: ");
  }
}
