package io.vecraft.inference.embedding;

import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.common.error.Warning;
import io.vecraft.inference.model.ModelConfig;
import io.vecraft.inference.model.ModelOptions;
import io.vecraft.inference.model.Pooling;
import io.vecraft.inference.model.PrefixHint;
import io.vecraft.inference.model.SentenceModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where the settings of a collection are not those that its model's files ask for. The collection
 * keeps them, because its stored vectors were made with them.
 */
record OnnxWarnings(OnnxSettings settings, SentenceModel model) {
  private static final String WAY_OUT =
      "A collection keeps its settings: to change them, write the texts into a new one";

  /** The settings in the model's files that no definition can apply. */
  List<String> unsupported() {
    ModelConfig config = model.config();
    ModelOptions options = settings.options();
    var causes = new ArrayList<>(config.unsupported());
    if (options.pooling() != Pooling.MODEL) {
      config.leftToGraph().ifPresent(causes::add);
    } else if (options.hasPrefix() && config.options().rare().skipPrefix()) {
      causes.add("include_prompt false where the ONNX file pools");
    }
    return causes;
  }

  /** All but the prefixes. */
  List<Warning> differences() {
    var warnings = new ArrayList<Warning>();
    if (!settings.digest().equals(model.digest())) {
      List<String> files = model.furtherWeights();
      warnings.add(
          new Warning(
              "digest_incomplete",
              "embedding.digest",
              ("the digest of the collection does not cover %s%s of model %s, so a change there"
                      + " goes unnoticed. %s")
                  .formatted(
                      files.getFirst(),
                      files.size() > 1 ? " and %d more files".formatted(files.size() - 1) : "",
                      settings.model(),
                      WAY_OUT)));
    }
    var ignored = new ArrayList<>(unsupported());
    ignored.addAll(otherOptions());
    if (!ignored.isEmpty()) {
      warnings.add(
          new Warning(
              EmbeddingProvider.MODEL_DIFFERS,
              "embedding",
              "the collection does not apply what the files of model %s ask for: %s. %s"
                  .formatted(settings.model(), String.join("; ", ignored), WAY_OUT)));
    }
    return warnings;
  }

  private List<String> otherOptions() {
    ModelConfig config = model.config();
    ModelOptions has = settings.options();
    ModelOptions asks = config.options();
    var names = new ArrayList<String>();
    if (config.origin() != ModelConfig.Origin.GUESS
        && has.pooling() != asks.pooling()
        && has.pooling() != Pooling.MODEL
        && asks.pooling() != Pooling.MODEL) {
      names.add("the pooling %s, not %s".formatted(asks.pooling().text(), has.pooling().text()));
    }
    // Another limit is its owner's choice, except for the one that an unread original leaves.
    if (config.origin() == ModelConfig.Origin.ORIGINAL
        && has.maxTokens() == config.tokensMax()
        && has.maxTokens() != asks.maxTokens()) {
      names.add("max_tokens %d, not %d".formatted(asks.maxTokens(), has.maxTokens()));
    }
    if (asks.rare().lowerCase() && !has.rare().lowerCase()) {
      names.add("do_lower_case");
    }
    if (asks.rare().skipPrefix()
        && !has.rare().skipPrefix()
        && has.hasPrefix()
        && has.pooling().joinsTokens()) {
      names.add("include_prompt false");
    }
    if (asks.rare().keepEnd() && !has.rare().keepEnd()) {
      names.add("truncation_side left");
    }
    return names;
  }

  /**
   * Empty also if the caller adds the prefix itself.
   *
   * @param text one of those that are embedded
   */
  Optional<Warning> missingPrefix(boolean query, String text) {
    ModelOptions has = settings.options();
    ModelOptions asks = model.config().options();
    Optional<PrefixHint> hint = model.config().prefixHint();
    String ofQueries = hint.map(PrefixHint::query).orElse(asks.queryPrefix());
    String ofDocuments = hint.map(PrefixHint::document).orElse(asks.documentPrefix());
    // An instruction has its caller's own words.
    String expected = (query ? ofQueries : ofDocuments).replaceFirst("(?s)^(Instruct:).*", "$1");
    if (has.hasPrefix() || text.startsWith(expected.strip())) {
      return Optional.empty();
    }
    return Optional.of(
        new Warning(
            "prefix_missing",
            "embedding.query_prefix",
            ("model %s is trained with prefixes, and finds less without them: create the collection"
                    + " with \"query_prefix\": %s and \"document_prefix\": %s in its embedding")
                .formatted(
                    settings.model(), TextNode.valueOf(ofQueries), TextNode.valueOf(ofDocuments))));
  }
}
