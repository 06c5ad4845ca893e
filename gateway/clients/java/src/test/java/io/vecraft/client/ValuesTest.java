package io.vecraft.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import org.junit.jupiter.api.Test;

/** A value is stored as it is, or refused. {@link OlderJacksonTest} repeats these tests. */
class ValuesTest {
  private record Author(String name, Optional<LocalDate> born) {}

  private record Book(
      @JsonProperty("book_title") String title,
      int year,
      List<Author> authors,
      Instant added,
      @JsonIgnore String draft) {}

  private static String written(Object value) {
    return new String(Json.write(value, "metadata"), UTF_8);
  }

  @Test
  void everyCharacterStays() {
    String text = "你好，世界 \uD83D\uDE00 \uFFFD";
    assertThat(written(Map.of(text, text))).isEqualTo("{\"%s\":\"%<s\"}".formatted(text));
    String longer = (text + "\"\\\n\u0000").repeat(3_000);
    assertThat(Json.parse(Json.write(longer, "")).textValue()).isEqualTo(longer);
  }

  @Test
  void treesNumbersAndDatesKeepTheirValues() throws IOException {
    String json = "{\"color\":\"red\",\"size\":42,\"more\":[1.5,null,true,{}]}";
    assertThat(written(new ObjectMapper().readTree(json))).isEqualTo(json);
    var sum = new DoubleAdder();
    sum.add(2.5);
    var moment = java.sql.Timestamp.from(Instant.parse("2026-03-01T00:00:00.123456789Z"));
    assertThat(
            written(
                List.of(
                    sum,
                    new AtomicLong(7),
                    (short) 3,
                    java.sql.Date.valueOf("2026-03-01"),
                    moment)))
        .isEqualTo("[2.5,7,3,\"2026-03-01T00:00:00Z\",\"2026-03-01T00:00:00.123456789Z\"]");
  }

  @Test
  void whatWouldChangeIsRefused() {
    for (Object value :
        List.of(
            Map.of(1, "a", "1", "b"),
            Collections.singletonMap(null, 1),
            Path.of("a", "b"),
            MissingNode.getInstance(),
            new DoubleNode(Double.NaN),
            new Object())) {
      assertThatThrownBy(() -> written(Map.of("x", value)))
          .isInstanceOf(InvalidArgumentException.class)
          .hasMessageContaining("(metadata.x");
    }
  }

  @Test
  void aRecordComesBack() {
    List<Author> authors =
        List.of(
            new Author("F", Optional.of(LocalDate.of(1920, 10, 8))),
            new Author("G", Optional.empty()));
    Instant added = Instant.parse("2026-03-01T12:00:00Z");
    Upsert upsert = Upsert.of("a", 1f).metadata(new Book("Dune", 1965, authors, added, "private"));
    StoredRecord stored = StoredRecord.of(Json.parse(Json.write(upsert.body(), "")));
    assertThat(stored.metadata()).containsOnlyKeys("book_title", "year", "authors", "added");
    assertThat(new SearchHit(stored, 1, 0).as(Book.class))
        .isEqualTo(new Book("Dune", 1965, authors, added, null));
    for (Map<String, Object> bad :
        List.<Map<String, Object>>of(
            Map.of(), Map.of("year", 1.5), Map.of("year", 1, "added", "x"))) {
      assertThatThrownBy(() -> new StoredRecord("a", 1, bad, new float[0]).as(Book.class))
          .isInstanceOf(InvalidArgumentException.class);
    }
  }

  @Test
  void jacksonSeesFacetsAndHighlights() {
    String answer =
        """
        {"results": [{"id": "a", "version": "1", "score": 1, "group": "g", "vectors": {"title": [1]},
          "highlights": {"text": [{"text": "red", "ranges": [[0, 3]], "start": 0}]}}],
         "facets": {"tag": {"values": [{"value": "x", "count": 2}], "scope": "all", "exact": true}},
         "total": {"count": 2, "scope": "all"}, "consistency_info": {"as_of": "5"}, "search_info": {}}
        """;
    // Spring has modules for these types.
    var modules = new SimpleModule();
    List.of(Duration.class, Instant.class, Optional.class, OptionalInt.class)
        .forEach(type -> modules.addSerializer(type, ToStringSerializer.instance));
    try (MockServer server = new MockServer(MockServer.ok(answer));
        VecraftClient client = server.client()) {
      JsonNode json =
          new ObjectMapper()
              .registerModule(modules)
              .valueToTree(client.search("c", Search.text("red")));
      assertThat(json.at("/facets/tag/counts/x").asInt()).isEqualTo(2);
      assertThat(json.at("/total/count").asInt()).isEqualTo(2);
      assertThat(json.at("/hits/0/highlights/text/0/text").asText()).isEqualTo("red");
      assertThat(json.at("/hits/0/group").asText()).isEqualTo("g");
      assertThat(json.at("/hits/0/record/vectors/title/0").asInt()).isEqualTo(1);
      assertThat(json.has("nextId")).isFalse();
    }
  }
}
