package io.vecraft.index.filter;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.index.filter.Tokenizer.Split;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Reads the options of a {@link Tokenizer}, which stand next to the words of a condition.
 *
 * @param json an object
 * @param at its place in the filter
 */
record TokenizerReader(JsonNode json, String at) {
  private static final List<String> KEYS =
      List.of(
          "words", "split", "lowercase", "ascii_folding", "min_length", "max_length", "stop_words");

  Tokenizer read() {
    json.fieldNames()
        .forEachRemaining(key -> {
          if (!KEYS.contains(key)) {
            throw new FilterException(
                "unknown option " + FilterBudget.shortened(key),
                at,
                "known are " + String.join(", ", KEYS));
          }
        });
    try {
      return new Tokenizer(
          split(),
          flag("lowercase", Tokenizer.DEFAULT.lowercase()),
          flag("ascii_folding", Tokenizer.DEFAULT.asciiFolding()),
          length("min_length"),
          length("max_length"),
          stopWords());
    } catch (IllegalArgumentException e) {
      throw new FilterException(String.valueOf(e.getMessage()), at);
    }
  }

  private Split split() {
    if (!json.has("split")) {
      return Tokenizer.DEFAULT.split();
    }
    return Stream.of(Split.values())
        .filter(split -> split.name().toLowerCase(Locale.ROOT).equals(json.path("split").asText()))
        .findFirst()
        .orElseThrow(() -> needs("split", "word, whitespace or prefix"));
  }

  private boolean flag(String key, boolean usual) {
    if (json.has(key) && !json.path(key).isBoolean()) {
      throw needs(key, "true or false");
    }
    return json.path(key).asBoolean(usual);
  }

  private int length(String key) {
    JsonNode value = json.path(key);
    if (json.has(key)
        && !(value.isIntegralNumber() && value.canConvertToInt() && value.asInt() >= 0)) {
      throw needs(key, "a whole number from 0 to " + Integer.MAX_VALUE);
    }
    return value.asInt();
  }

  private List<String> stopWords() {
    JsonNode list = json.path("stop_words");
    if (!list.isMissingNode()
        && !(list.isArray() && list.valueStream().allMatch(JsonNode::isTextual))) {
      throw needs("stop_words", "an array of texts");
    }
    return list.valueStream().map(JsonNode::textValue).toList();
  }

  private FilterException needs(String key, String what) {
    return new FilterException("it needs " + what, at + "." + key);
  }
}
