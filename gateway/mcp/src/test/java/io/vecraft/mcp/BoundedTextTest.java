package io.vecraft.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BoundedTextTest {
  private static final int CHARS = EndpointOptions.CHARS_MIN;

  private static String bounded(ObjectNode whole) {
    ObjectNode raw = RawValue.answer(Json.bytes(whole), "items");
    return BoundedText.of(ToolAnswer.of(raw, "items", n -> "skip " + n), CHARS);
  }

  @Test
  void anAnswerFitsAndIsWholeUnlessItSaysOtherwise() throws IOException {
    long seed = Long.getLong("vecraft.seed", 1);
    var random = new Random(seed);
    for (int round = 0; round < 100; round++) {
      ObjectNode whole = Json.object().put("cursor", "next");
      ArrayNode items = whole.putArray("items");
      for (int i = size(random, 100); i > 0; i--) {
        items.addObject().put("id", "r" + i).putObject("metadata").set("v", value(random, 2));
      }
      String text = bounded(whole);
      JsonNode shown = Json.MAPPER.readTree(text);

      assertThat(text).as("seed %d", seed).hasSizeLessThanOrEqualTo(CHARS);
      assertThat(shown.has("cut")).isEqualTo(whole.toString().length() > CHARS);
      int kept = shown.path("items").size();
      assertThat(shown.has("cursor")).isEqualTo(kept == items.size());
      assertThat(shown.path("cut").asText().contains("skip " + kept))
          .isEqualTo(kept < items.size());
      for (int i = 0; i < kept; i++) {
        JsonNode item = shown.path("items").get(i);
        assertThat(item.get("id")).isEqualTo(items.get(i).get("id"));
        assertThat(item.toString().contains("[cut: ")).isNotEqualTo(item.equals(items.get(i)));
      }
    }
  }

  @Test
  void shortValuesStayWholeWhereALongOneIsCut() throws IOException {
    ObjectNode whole = Json.object();
    ObjectNode metadata = whole.putArray("items").addObject().putObject("metadata");
    metadata.put("text", "x".repeat(50_000)).put("title", "y".repeat(900));

    JsonNode shown = Json.MAPPER.readTree(bounded(whole)).at("/items/0/metadata");

    assertThat(shown.get("title")).isEqualTo(metadata.get("title"));
    assertThat(shown.path("text").asText())
        .matches("x{2500,}\\[cut: \\d+ of 50000 characters shown]");
  }

  @Test
  void aValueThatCannotBeShortenedIsLeftOut() {
    ObjectNode whole = Json.object();
    ObjectNode item = whole.putArray("items").addObject().put("id", "a");
    item.putObject("metadata").put("k".repeat(2 * CHARS), 1);

    assertThat(bounded(whole)).contains("{\"id\":\"a\",\"metadata\":\"[cut: all of it]\"}");
  }

  /** Small sizes are as likely as large ones. */
  private static int size(Random random, int most) {
    return (int) Math.pow(most, random.nextDouble()) - 1;
  }

  private static JsonNode value(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 4)) {
      case 0 -> Json.MAPPER.getNodeFactory().numberNode(random.nextInt());
      case 1 -> Json.MAPPER.getNodeFactory().textNode("a\"\n\u0001😀".repeat(size(random, 400)));
      case 2 -> {
        ArrayNode array = Json.MAPPER.createArrayNode();
        for (int i = size(random, 60); i > 0; i--) {
          array.add(value(random, 0));
        }
        yield array;
      }
      default -> {
        ObjectNode object = Json.object();
        for (int i = size(random, 200); i > 0; i--) {
          object.set("k" + i, value(random, random.nextInt(20) == 0 ? depth - 1 : 0));
        }
        yield object;
      }
    };
  }

  @Test
  void theWorstPassagesGoAndTheBestStayWhole() throws IOException {
    ObjectNode whole = Json.object();
    ArrayNode passages = whole.putArray("items").addObject().putArray("passages");
    for (int i = 0; i < 9; i++) {
      passages.addObject().put("text", Integer.toString(i).repeat(CHARS / 3));
    }
    JsonNode shown = Json.MAPPER.readTree(bounded(whole));
    assertThat(shown.at("/items/0/passages")).containsExactly(passages.get(0), passages.get(1));
    assertThat(shown.path("cut").asText()).contains("its best 2 passages");
  }
}
