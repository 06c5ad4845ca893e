package io.vecraft.inference.model;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What Python's library transformers makes of the two files of a tokenizer.
 *
 * @param steps the settings in {@code tokenizer.json}, without the vocabulary
 * @param config the content of {@code tokenizer_config.json}, which takes precedence
 */
record TokenizerConfig(JsonNode steps, ObjectNode config) {
  static final String FILE = "tokenizer_config.json";

  private static final int TOKENS_DEFAULT = 512;

  /** Tokenizers without a limit declare a huge number. */
  private static final int TOKENS_PLAUSIBLE = 1 << 20;

  private static final Set<String> STEPS =
      Set.of("normalizer", "post_processor", "truncation", "padding");

  /** These classes run {@code tokenizer.json} as it is. */
  private static final Set<String> PLAIN_CLASSES =
      Set.of("PreTrainedTokenizerFast", "TokenizersBackend");

  static TokenizerConfig read(Path tokenizer, JsonNode config) {
    ObjectNode steps = Repository.JSON.createObjectNode();
    try (JsonParser in = Repository.JSON.createParser(tokenizer.toFile())) {
      for (in.nextToken(); in.nextToken() == JsonToken.FIELD_NAME; in.skipChildren()) {
        String name = in.currentName();
        in.nextToken();
        if (STEPS.contains(name)) {
          steps.set(name, in.readValueAsTree());
        }
      }
    } catch (IOException e) {
      throw new ModelException(tokenizer + " is not a tokenizer: it cannot be read as JSON");
    }
    return new TokenizerConfig(steps, Repository.JSON.createObjectNode()).with(config);
  }

  /** With settings that take precedence. */
  TokenizerConfig with(JsonNode settings) {
    ObjectNode all = config.deepCopy();
    settings.forEachEntry(all::set);
    return new TokenizerConfig(steps, all);
  }

  /** The side of {@code truncation} or of {@code padding}. */
  boolean isLeft(String step) {
    String inSteps = steps.path(step).path("direction").asText();
    return config.path(step + "_side").asText(inSteps).equalsIgnoreCase("left");
  }

  boolean lowersCase() {
    return steps.at("/normalizer/lowercase").asBoolean();
  }

  /** The longest input that the model of that {@code config.json} can take. */
  int tokensMax(JsonNode architecture) {
    int unused = Encoder.of(architecture).map(one -> one.firstPosition(architecture)).orElse(0);
    return Stream.of(
            length(architecture.path("max_position_embeddings")).map(rows -> rows - unused),
            length(config.path("model_max_length")))
        .flatMap(Optional::stream)
        .min(Integer::compare)
        .orElse(TOKENS_DEFAULT);
  }

  static Optional<Integer> length(JsonNode value) {
    return value.asDouble() >= 1 && value.asDouble() <= TOKENS_PLAUSIBLE
        ? Optional.of(value.asInt())
        : Optional.empty();
  }

  /** The settings with which transformers would change the steps, and so give other tokens. */
  List<String> contradictions() {
    if (PLAIN_CLASSES.contains(config.path("tokenizer_class").asText())) {
      return List.of();
    }
    var names = new ArrayList<String>();
    JsonNode normalizer = steps.path("normalizer");
    if (normalizer.path("type").asText().equals("BertNormalizer")) {
      compare("do_lower_case", lowersCase(), names);
      compare("strip_accents", normalizer.path("strip_accents").asBoolean(lowersCase()), names);
      compare("tokenize_chinese_chars", normalizer.path("handle_chinese_chars").asBoolean(), names);
    }
    JsonNode last = config.path("eos_token");
    if (config.path("add_eos_token").asBoolean()
        && !steps
            .path("post_processor")
            .toString()
            .contains(last.path("content").asText(last.asText()))) {
      names.add("add_eos_token");
    }
    return names.stream()
        .map(name -> "%s in %s, which contradicts tokenizer.json".formatted(name, FILE))
        .toList();
  }

  private void compare(String name, boolean inSteps, List<String> differing) {
    if (config.path(name).asBoolean(inSteps) != inSteps) {
      differing.add(name);
    }
  }
}
