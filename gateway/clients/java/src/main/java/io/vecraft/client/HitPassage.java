package io.vecraft.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A part of a record's text as a search has chosen it.
 *
 * @param passage its text, its beginning, and the words of the query in it
 * @param line of its beginning, from 1
 * @param page of the query's words in it, if form feeds end the pages of the text
 * @param score its similarity to the vector of the query; NaN if the query has none
 */
public record HitPassage(
    Passage passage, int endCodePoint, int line, OptionalInt page, double score) {
  /** The text of the passage. */
  public String text() {
    return passage.text();
  }

  /**
   * The heading above the words of the query, if the text is Markdown. It also names a slide or a
   * sheet.
   */
  public Optional<String> heading() {
    return LaterParts.heading(passage);
  }

  @JsonProperty(value = "heading", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable String headingOrNull() {
    return heading().orElse(null);
  }

  /** The header row of the table in whose later rows it begins. */
  public Optional<String> header() {
    return LaterParts.header(passage);
  }

  @JsonProperty(value = "header", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable String headerOrNull() {
    return header().orElse(null);
  }

  static List<HitPassage> listOf(JsonNode passages) {
    if (passages.isEmpty()) {
      return List.of();
    }
    List<HitPassage> all = new ArrayList<>();
    for (JsonNode one : passages) {
      JsonNode page = one.path("page");
      all.add(
          new HitPassage(
              LaterParts.withContext(
                  Passage.of(one), one.path("heading").asText(), one.path("header").asText()),
              one.path("end").asInt(),
              one.path("line").asInt(),
              page.isNumber() ? OptionalInt.of(page.asInt()) : OptionalInt.empty(),
              one.path("score").asDouble(Double.NaN)));
    }
    return List.copyOf(all);
  }
}
