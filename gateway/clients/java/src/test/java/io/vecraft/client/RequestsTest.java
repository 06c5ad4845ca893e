package io.vecraft.client;

import static io.vecraft.client.MockServer.WRITTEN;
import static io.vecraft.client.MockServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How values, ids and names get into a request, or are refused before it is sent. */
class RequestsTest {
  static Stream<Arguments> values() {
    return Stream.of(
        Arguments.of("é😀", "\"é😀\""),
        Arguments.of('c', "\"c\""),
        Arguments.of(2020, "2020"),
        Arguments.of((byte) 1, "1"),
        Arguments.of(new AtomicLong(7), "7"),
        Arguments.of(0.1f, "0.1"),
        Arguments.of(0.1, "0.1"),
        Arguments.of(new BigDecimal("1.10"), "1.10"),
        Arguments.of(BigInteger.TEN.pow(30), "1" + "0".repeat(30)),
        Arguments.of(true, "true"),
        Arguments.of(null, "null"),
        Arguments.of(Optional.empty(), "null"),
        Arguments.of(Optional.of(1), "1"),
        Arguments.of(Metric.L2, "\"L2\""),
        Arguments.of(new UUID(0, 1), "\"00000000-0000-0000-0000-000000000001\""),
        Arguments.of(Instant.parse("2024-03-01T10:00:00.5Z"), "\"2024-03-01T10:00:00.500Z\""),
        Arguments.of(
            OffsetDateTime.parse("2024-03-01T00:00+01:00"), "\"2024-03-01T00:00:00+01:00\""),
        Arguments.of(
            OffsetDateTime.parse("1890-01-01T00:00:00+00:53:28"), "\"1889-12-31T23:06:32Z\""),
        Arguments.of(
            ZonedDateTime.parse("2024-03-01T00:00+01:00[Europe/Berlin]"),
            "\"2024-03-01T00:00:00+01:00\""),
        Arguments.of(LocalDateTime.parse("2024-03-01T10:00"), "\"2024-03-01T10:00:00Z\""),
        Arguments.of(LocalDate.parse("2024-03-01"), "\"2024-03-01T00:00:00Z\""),
        Arguments.of(LocalTime.parse("10:30"), "\"10:30\""),
        Arguments.of(new Date(0), "\"1970-01-01T00:00:00Z\""),
        Arguments.of(new int[] {1, 2}, "[1,2]"),
        Arguments.of(new String[] {"a", null}, "[\"a\",null]"),
        Arguments.of(List.of(1, "a"), "[1,\"a\"]"),
        Arguments.of(Set.of("c", "b", "a"), "[\"a\",\"b\",\"c\"]"),
        Arguments.of(Map.of("c", 1, "b", Map.of(), "a", 2), "{\"a\":2,\"b\":{},\"c\":1}"));
  }

  @ParameterizedTest
  @MethodSource("values")
  void metadataMayBeAnythingThatJsonHas(Object given, String json) {
    String body = new String(Json.write(Upsert.of("a", 1f).with("x", given).body(), ""));
    assertThat(body).isEqualTo("{\"id\":\"a\",\"vector\":[1.0],\"metadata\":{\"x\":" + json + "}}");
  }

  static Stream<Arguments> badRecords() {
    List<Object> loop = new ArrayList<>();
    loop.add(loop);
    Upsert good = Upsert.of("a", 1f);
    return Stream.of(
        Arguments.of(good.with("price", Double.POSITIVE_INFINITY), "metadata.price"),
        Arguments.of(good.with("price", Float.NaN), "metadata.price"),
        Arguments.of(good.with("a", Map.of("b", List.of(1, Duration.ZERO))), "metadata.a.b[1]"),
        Arguments.of(good.with("half", "\ud800"), "metadata.half"),
        Arguments.of(good.with("half\udc00", 1), "metadata.half\udc00"),
        Arguments.of(Upsert.of("a", 1f, Float.NaN), "vector[1]"),
        Arguments.of(Upsert.ofText("a", "x\ud800y"), "text"),
        Arguments.of(Upsert.of("", 1f), "id"),
        Arguments.of(Upsert.of("x".repeat(513), 1f), "id"),
        Arguments.of(Upsert.of("\ud800", 1f), "id"));
  }

  @ParameterizedTest
  @MethodSource("badRecords")
  void aBadRecordIsRefusedByItsFieldBeforeAnythingIsSent(Upsert record, String field) {
    try (MockServer server = new MockServer(ok(WRITTEN));
        VecraftClient client = server.client()) {
      var error =
          catchThrowableOfType(
              InvalidArgumentException.class,
              () -> client.upsert("c", Upsert.of("first", 1f), record));
      assertThat(error.field()).contains("vectors[1]." + field);
      assertThat(error.status()).isZero();
      assertThat(server.requests()).isEmpty();
    }
  }

  @Test
  void aValueThatContainsItselfIsRefused() {
    List<Object> loop = new ArrayList<>();
    loop.add(loop);
    assertThatThrownBy(() -> Json.write(loop, "x")).hasMessageContaining("contains itself");
    assertThatThrownBy(() -> Upsert.of("a", 1, 1e39)).hasMessageContaining("vector[1]");
  }

  @Test
  void everyFloatIsReadBackAsItWas() {
    Random random = new Random(1);
    float[] floats = new float[20_000];
    for (int i = 0; i < floats.length; i++) {
      float any = Float.intBitsToFloat(random.nextInt());
      floats[i] = Float.isFinite(any) ? any : i;
    }
    assertThat(Json.vector(Json.parse(Json.write(floats, "")))).isEqualTo(floats);
  }

  @Test
  void metadataIsReadAsPlainValues() {
    JsonNode json =
        Json.parse(
            "{\"i\":1,\"l\":5000000000,\"b\":100000000000000000000,\"d\":1.5,\"n\":null,\"a\":[true,{}]}"
                .getBytes());
    assertThat(Json.map(json).values())
        .containsExactly(
            1L, 5_000_000_000L, BigInteger.TEN.pow(20), 1.5, null, List.of(true, Map.of()));
  }

  @Test
  void filtersHaveTheFormOfTheApi() {
    Instant time = Instant.parse("2024-03-01T00:00:00Z");
    Filter filter =
        Filter.and(
            Filter.in("year", Set.of(2, 1)),
            Filter.or(Filter.lt("when", time), Filter.not(Filter.exists(Filter.path("a.b", "")))));
    assertThat(new String(Json.write(Map.of("filters", filter), "")))
        .isEqualTo(
            "{\"filters\":{\"$and\":[{\"year\":{\"$in\":[1,2]}},{\"$or\":["
                + "{\"when\":{\"$lt\":{\"$datetime\":\"2024-03-01T00:00:00Z\"}}},"
                + "{\"$not\":{\"a\\\\.b.\\\\e\":{\"$exists\":true}}}]}]}}");
    assertThat(Filter.path("$cost", "$x\\y")).isEqualTo("\\$cost.$x\\\\y");
    assertThat(new String(Json.write(Filter.of("a = 'é'"), ""))).isEqualTo("\"a = 'é'\"");
    assertThatThrownBy(() -> Filter.not(Filter.of("a = 1")))
        .isInstanceOf(InvalidArgumentException.class);
  }

  private static final List<String> PIECES =
      List.of(
          ".",
          "..",
          "/",
          "\\",
          "%",
          "%2e",
          "%2F",
          "?",
          "#",
          "\n",
          "\t",
          "\0",
          " ",
          "a",
          "7",
          "é",
          "😀",
          "\u2028",
          "count",
          "history",
          "vectors",
          "collections",
          "v1",
          "+",
          ";",
          "&");

  static List<String> ids() {
    Random random = new Random(2);
    Stream<String> mixed =
        IntStream.range(0, 60)
            .mapToObj(i ->
                IntStream.rangeClosed(0, random.nextInt(5))
                    .mapToObj(j -> PIECES.get(random.nextInt(PIECES.size())))
                    .collect(Collectors.joining()));
    return Stream.concat(Stream.concat(PIECES.stream(), mixed), Stream.of("x".repeat(512)))
        .toList();
  }

  @Test
  void noIdChangesWhichRouteIsCalled() {
    try (MockServer server = new MockServer(ok(WRITTEN.replace("{", "{\"versions\":[],")));
        VecraftClient client = server.client()) {
      for (String id : ids()) {
        int before = server.requests().size();
        client.get("c", id);
        client.patch("c", Patch.of(id).remove("x"));
        client.deleteIfVersion("c", id, 7);
        client.history("c", id);
        List<MockServer.Request> calls = server.requests();
        for (MockServer.Request call : calls.subList(before, before + 4)) {
          String last =
              call.path()
                  .replaceFirst("^/v1/collections/c/vectors/", "")
                  .replaceFirst("/history", "")
                  .replaceFirst("\\?.*", "");
          if (call.method().equals("POST")) {
            assertThat(last).isIn("get", "patch", "delete", "history");
            assertThat(call.json().path("id").asText()).isEqualTo(id);
          } else {
            assertThat(last).isNotEmpty().doesNotContain("/", "..").isNotEqualTo(".");
            assertThat(URLDecoder.decode(last, StandardCharsets.UTF_8)).isEqualTo(id);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "", "a/b", "a.b", "a\n", "a?b", "\ud800"})
  void anotherCollectionNameIsRefused(String name) {
    List<Consumer<VecraftClient>> calls =
        List.of(
            c -> c.get(name, "a"),
            c -> c.delete(name, "a"),
            c -> c.patch(name, Patch.of("a")),
            c -> c.history(name, "a"),
            c -> c.insert(name, Upsert.of("a", 1f)),
            c -> c.upsert(name, Upsert.of("a", 1f)),
            c -> c.upload(name, Stream.of(Upsert.of("a", 1f))),
            c -> c.getMany(name, List.of("a")),
            c -> c.deleteMany(name, List.of("a")),
            c -> c.deleteMatching(name, Filter.ALL),
            c -> c.count(name),
            c -> c.scroll(name).toList(),
            c -> c.search(name, Search.nearest(1f)),
            c -> c.transact(new Transaction().delete(name, "a")),
            c -> c.collection(name),
            c -> c.createCollection(name, CollectionSpec.ofDimension(1)),
            c -> c.alterCollection(name, CollectionSpec.changes().replicas(1)),
            c -> c.swapCollections(name, "b"),
            c -> c.swapCollections("a", name),
            c -> c.compactCollection(name),
            c -> c.dropCollection(name));
    try (MockServer server = new MockServer(ok(WRITTEN));
        VecraftClient client = server.client()) {
      for (Consumer<VecraftClient> call : calls) {
        assertThatThrownBy(() -> call.accept(client))
            .isInstanceOfSatisfying(
                InvalidArgumentException.class, e -> assertThat(e.field()).contains("collection"));
      }
      assertThat(server.requests()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/b", "a b", "é", "a\n", ""})
  void anotherRequestIdIsRefused(String id) {
    try (MockServer server = new MockServer(ok(WRITTEN));
        VecraftClient client = server.client()) {
      assertThatThrownBy(() -> client.operation(id)).hasMessageContaining("request_id");
      assertThatThrownBy(() -> WriteOptions.DEFAULT.requestId(id))
          .hasMessageContaining("request_id");
      assertThat(server.requests()).isEmpty();
    }
  }

  @Test
  void definitionsHaveTheFormOfTheApi() {
    CollectionSpec spec =
        CollectionSpec.ofDimension(4)
            .metric(Metric.L2)
            .field("year", FieldType.INTEGER)
            .field("at", FieldType.DATETIME)
            .timeTravelWindow(Duration.ofHours(2))
            .index("m", 8);
    assertThat(new String(Json.write(spec.body(), "")))
        .isEqualTo(
            "{\"dimension\":4,\"metric\":\"l2\",\"schema\":{\"year\":\"integer\",\"at\":\"datetime\"},"
                + "\"time_travel_window_s\":7200,\"index\":{\"m\":8}}");
  }
}
