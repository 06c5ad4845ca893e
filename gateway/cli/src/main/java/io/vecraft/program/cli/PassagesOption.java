package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Whether the embedding of a new collection has passages. */
final class PassagesOption {
  @Option(
      names = "--passages",
      paramLabel = "true|false|TOKENS",
      description =
          "Whether a new collection embeds long texts in passages, or their size. Default: true with a local model, and for sync and follow.")
  Optional<String> value = Optional.empty();

  void addTo(ObjectNode definition) {
    if (value.isEmpty()) {
      return;
    }
    if (!(definition.get("embedding") instanceof ObjectNode embedding)) {
      throw new UsageException("--passages needs --embedding");
    }
    set(embedding, value.get());
  }

  static void set(ObjectNode embedding, String text) {
    if (text.matches("[0-9]{1,9}")) {
      embedding.putObject("passages").put("tokens", Integer.parseInt(text));
    } else if (text.matches("(?i)true|false")) {
      embedding.put("passages", Boolean.parseBoolean(text));
    } else {
      throw new UsageException("--passages is true, false or a number of tokens, not " + text);
    }
  }

  /** Refuses a value that an existing collection contradicts. */
  void check(JsonNode description) {
    JsonNode has = description.at("/embedding/passages");
    List<String> fitting =
        has.isObject() ? List.of(has.path("tokens").asText(), "true") : List.of("false");
    if (value.isPresent() && !fitting.contains(value.get().toLowerCase(Locale.ROOT))) {
      throw new UsageException(
          "--passages %s: the collection exists with --passages %s; leave the option out or name a new --collection"
              .formatted(value.get(), fitting.getFirst()));
    }
  }
}
