package io.vecraft.inference.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.inference.embedding.EmbeddingSettings.Reader;
import java.util.Optional;
import java.util.Set;

/**
 * The setting {@code passages} of an embedding. A definition has it last, and written out.
 *
 * @param tokens the most of a passage
 */
public record PassageSettings(int tokens) {
  static final String FIELD = "passages";
  private static final String TOKENS = "tokens";
  private static final String REVISION = "revision";
  private static final int TOKENS_DEFAULT = 256;
  private static final int TOKENS_MIN = 8;
  private static final int TOKENS_MAX = 32_768;

  /** Empty if the settings of an embedding, which may be empty, ask for no passages. */
  public static Optional<PassageSettings> in(String embeddingJson) {
    return embeddingJson.isEmpty()
        ? Optional.empty()
        : read(Reader.read(embeddingJson).path(FIELD), TOKENS_DEFAULT);
  }

  private static Optional<PassageSettings> read(JsonNode value, int byDefault) {
    if (value.isMissingNode() || (value.isBoolean() && !value.booleanValue())) {
      return Optional.empty();
    }
    if (!value.isBoolean() && !value.isObject()) {
      throw Reader.invalid(FIELD, "needs true, false or an object such as {\"tokens\": 128}");
    }
    try {
      Reader.known(value, Set.of(TOKENS, REVISION));
      JsonNode tokens = value.path(TOKENS);
      if (value.has(TOKENS)
          && (!tokens.isInt()
              || tokens.intValue() < TOKENS_MIN
              || tokens.intValue() > TOKENS_MAX)) {
        throw Reader.invalid(
            TOKENS, "needs an integer of %d to %d".formatted(TOKENS_MIN, TOKENS_MAX));
      }
      if (value.has(REVISION)
          && !(value.get(REVISION).isInt()
              && value.get(REVISION).intValue() == PassageSplitter.REVISION)) {
        throw Reader.invalid(
            REVISION,
            "is not %d, the only one that this server has".formatted(PassageSplitter.REVISION));
      }
      return Optional.of(new PassageSettings(tokens.asInt(byDefault)));
    } catch (VecraftException e) {
      throw e.under(FIELD);
    }
  }

  /**
   * Writes the setting of a request into its otherwise complete settings.
   *
   * @param present the settings of the collection, which stand for what the request omits
   */
  static String complete(String completed, String asked, String present) {
    if (asked.isEmpty()) {
      return completed;
    }
    JsonNode named = Reader.read(asked).path(FIELD);
    Optional<PassageSettings> stored = in(present);
    if (named.isMissingNode() && stored.isEmpty()) {
      return completed;
    }
    ObjectNode all = ((ObjectNode) Reader.read(completed)).without(FIELD);
    int most = Math.max(TOKENS_MIN, all.path("max_tokens").asInt(TOKENS_MAX));
    Optional<PassageSettings> wanted =
        named.isMissingNode()
            ? stored
            : read(named, stored.map(PassageSettings::tokens).orElse(TOKENS_DEFAULT));
    wanted.ifPresent(one ->
        all.putObject(FIELD)
            .put(TOKENS, Math.min(most, one.tokens))
            .put(REVISION, PassageSplitter.REVISION));
    return all.toString();
  }

  /** Moves it behind a setting that was added, so that equal settings have equal texts. */
  static ObjectNode last(ObjectNode settings) {
    return settings.has(FIELD) ? settings.set(FIELD, settings.remove(FIELD)) : settings;
  }
}
