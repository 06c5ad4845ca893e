package io.vecraft.inference.model;

import java.util.List;
import java.util.Optional;

/**
 * How sentence-transformers would run a model.
 *
 * @param tokensMax the longest input that the model can take
 * @param padsLeft whether a graph that pools expects padding before a text
 * @param metric that the model was trained for, by its name in a definition; empty for the cosine
 * @param leftToGraph the setting that only the output {@code sentence_embedding} can apply
 * @param unsupported the settings that cannot be applied, each with its file
 * @param prefixHint what suggests that the model needs prefixes which its files do not name
 */
public record ModelConfig(
    ModelOptions options,
    Origin origin,
    int tokensMax,
    boolean padsLeft,
    Optional<String> metric,
    Optional<String> leftToGraph,
    List<String> unsupported,
    Optional<PrefixHint> prefixHint) {

  /** Where the options come from. */
  public enum Origin {
    /** The model itself, or this program's knowledge of it. */
    MODEL,
    /** The model that it was converted from. */
    ORIGINAL,
    /** No file has them. */
    GUESS
  }
}
