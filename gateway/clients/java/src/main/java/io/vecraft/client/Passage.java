package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * A part of a text in which words of the query occur.
 *
 * @param ranges the matches
 * @param startCodePoint where the passage begins in the field's text, in code points
 * @param element which text of the field, if that is a list
 */
public record Passage(String text, List<Range> ranges, int startCodePoint, OptionalInt element) {
  /** A match, as the arguments of {@link String#substring(int, int)} for the passage's text. */
  public record Range(int start, int end) {}

  /** The text with marks around each match. Nothing in it is escaped. */
  public String marked(String before, String after) {
    StringBuilder marked = new StringBuilder();
    int at = 0;
    for (Range range : ranges) {
      marked.append(text, at, range.start).append(before);
      marked.append(text, range.start, range.end).append(after);
      at = range.end;
    }
    return marked.append(text, at, text.length()).toString();
  }

  /** The passages of a hit, by field. */
  static Map<String, List<Passage>> byField(JsonNode highlights) {
    if (highlights.isEmpty()) {
      return Map.of();
    }
    Map<String, List<Passage>> all = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : highlights.properties()) {
      List<Passage> passages = new ArrayList<>();
      field.getValue().forEach(passage -> passages.add(of(passage)));
      all.put(field.getKey(), List.copyOf(passages));
    }
    return Collections.unmodifiableMap(all);
  }

  static Passage of(JsonNode passage) {
    String text = Answer.text(passage, "text");
    List<Range> ranges = new ArrayList<>();
    for (JsonNode range : passage.path("ranges")) {
      ranges.add(
          new Range(
              text.offsetByCodePoints(0, range.path(0).asInt()),
              text.offsetByCodePoints(0, range.path(1).asInt())));
    }
    JsonNode element = passage.path("element");
    return new Passage(
        text,
        List.copyOf(ranges),
        passage.path("start").asInt(),
        element.isNumber() ? OptionalInt.of(element.asInt()) : OptionalInt.empty());
  }
}
