package io.vecraft.e2e.everything.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Deadline;
import io.vecraft.e2e.http.Rest;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.inference.embedding.HashingEmbedder;
import java.util.List;
import java.util.Optional;

/** What an embedding with passages adds to the records of the model. */
final class Embeddings {
  private static final String PASSAGES = "passages";

  private Embeddings() {}

  /** Gives a changed record the passages that the manual promises; none is taken from before. */
  static void apply(
      JsonNode definition, Change change, Optional<JsonNode> before, ObjectNode after) {
    JsonNode old = before.orElse(Rest.object());
    boolean follows =
        change.kind().equals(Change.UPSERT)
            ? change.body().has("text")
            : old.has(PASSAGES) || (!old.has("vector") && !text(old).isTextual());
    if (!definition.has("embedding") || change.body().has("vector") || !follows) {
      return;
    }
    after.remove("vector");
    if (text(after).isTextual()) {
      after.set(PASSAGES, passages(definition, text(after).asText()));
      after.set("vector", after.at("/passages/0/vector"));
    }
  }

  private static JsonNode text(JsonNode record) {
    return record.at("/metadata/text");
  }

  /** The texts have no code point that takes two characters. */
  private static ArrayNode passages(JsonNode definition, String text) {
    Deadline later = Deadline.afterMillis(600_000);
    var embedder = new HashingEmbedder(definition.get("dimension").asInt());
    ArrayNode passages = Rest.JSON.createArrayNode();
    for (PassageSplitter.Span span :
        embedder
            .splitter(definition.at("/embedding/passages/tokens").asInt(), later)
            .split(text, () -> {})) {
      ArrayNode vector =
          passages.addObject().put("start", span.start()).put("end", span.end()).putArray("vector");
      for (float number :
          embedder.embed(List.of(text.substring(span.start(), span.end())), later)[0]) {
        vector.add(Double.parseDouble(Float.toString(number)));
      }
    }
    return passages;
  }

  /** A record has all passages with their vectors, and a hit some with their texts. */
  static void assertPassages(JsonNode found, JsonNode expected) {
    if (found.at("/passages/0").has("vector")) {
      assertThat(found.get(PASSAGES).equals(View.BY_VALUE, expected.path(PASSAGES)))
          .as("%s has the passages of %s", found, expected)
          .isTrue();
      return;
    }
    for (JsonNode shown : found.path(PASSAGES)) {
      int start = shown.get("start").asInt();
      int end = shown.get("end").asInt();
      if (expected.has(PASSAGES)) {
        assertThat(expected.path(PASSAGES))
            .anyMatch(one -> one.get("start").asInt() == start && one.get("end").asInt() == end);
      } else {
        assertThat(
                new HashingEmbedder(8)
                    .splitter(256, Deadline.afterMillis(600_000))
                    .split(text(expected).asText(), () -> {}))
            .contains(new PassageSplitter.Span(start, end));
      }
      assertThat(shown.get("text").asText())
          .isEqualTo(text(expected).asText().substring(start, end));
    }
  }
}
