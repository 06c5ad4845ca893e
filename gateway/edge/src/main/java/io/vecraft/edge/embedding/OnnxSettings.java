package io.vecraft.edge.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.model.LocalModels;
import io.vecraft.edge.model.ModelOptions;
import io.vecraft.edge.model.Pooling;
import io.vecraft.edge.model.SentenceModel;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A local model as a definition stores it. Nothing is left to a default there, so the vectors of a
 * collection depend on no file that the digest does not cover.
 *
 * @param revision the commit of Hugging Face at the creation, by which the files can be found again
 */
record OnnxSettings(
    String model, int dimension, String digest, Optional<String> revision, ModelOptions options)
    implements EmbeddingSettings {

  static final String PROVIDER = "onnx";

  private static final int PREFIX_CHARS_MAX = 2_048;
  private static final Set<String> FIELDS =
      Set.of(
          "provider",
          "model",
          "dimension",
          "digest",
          "revision",
          "pooling",
          "normalize",
          "max_tokens",
          "query_prefix",
          "document_prefix");

  /** Reads settings that are complete. */
  static OnnxSettings read(JsonNode node) {
    Reader.known(node, FIELDS);
    return new OnnxSettings(
        Reader.text(node, "model"),
        Reader.dimension(node),
        Reader.text(node, "digest"),
        node.has("revision") ? Optional.of(Reader.text(node, "revision")) : Optional.empty(),
        options(node));
  }

  private static ModelOptions options(JsonNode node) {
    if (!node.path("max_tokens").isInt()) {
      throw Reader.invalid("max_tokens", "needs an integer");
    }
    return new ModelOptions(
        Pooling.of(node.path("pooling").asText())
            .orElseThrow(() -> Reader.invalid("pooling", "needs mean, cls, max, last or model")),
        Reader.flag(node, "normalize"),
        node.path("max_tokens").intValue(),
        prefix(node, "query_prefix"),
        prefix(node, "document_prefix"));
  }

  private static String prefix(JsonNode node, String name) {
    JsonNode value = node.path(name);
    if (!value.isTextual() || value.textValue().length() > PREFIX_CHARS_MAX) {
      throw Reader.invalid(name, "needs a text of at most " + PREFIX_CHARS_MAX + " characters");
    }
    return value.textValue();
  }

  /**
   * Completes the settings of a request, and checks them against the model. Blocks.
   *
   * @param present the settings of the collection, if it exists with a local model; they stand for
   *     what a repeated creation omits
   */
  static EmbeddingProviders.Completed complete(
      ObjectNode asked, Optional<OnnxSettings> present, LocalModels models, Deadline deadline) {
    Reader.known(asked, FIELDS);
    String name = Reader.text(asked, "model");
    SentenceModel model;
    try {
      model = models.get(name, deadline);
    } catch (VecraftException e) {
      throw e.about("model");
    }
    Optional<OnnxSettings> same = present.filter(settings -> settings.model.equals(name));
    ObjectNode all =
        same.orElse(new OnnxSettings(name, 1, model.digest(), model.revision(), model.defaults()))
            .json()
            .setAll(asked);
    OnnxSettings wanted = read(all);
    wanted.requireSame(model);
    // A digest identifies the files, also in a folder; a revision alone must be the server's.
    if (same.isEmpty() && !asked.has("digest") && !wanted.revision.equals(model.revision())) {
      throw Reader.invalid(
          "revision", "is not the commit that the server has: use --model NAME@REVISION");
    }
    ModelOptions options = wanted.options;
    if (!model.supports(options.pooling())) {
      throw Reader.invalid(
          "pooling",
          options.pooling() == Pooling.MODEL
              ? "is left to model %s, whose ONNX file has no output sentence_embedding: export it with all its layers"
                  .formatted(name)
              : "must be model, because model %s has no output for tokens".formatted(name));
    }
    if (options.maxTokens() < model.tokensMin() || options.maxTokens() > model.tokensMax()) {
      throw Reader.invalid(
          "max_tokens",
          "is %d; model %s takes %d to %d"
              .formatted(options.maxTokens(), name, model.tokensMin(), model.tokensMax()));
    }
    int dimension = model.embed(List.of("a"), options, true, deadline).vectors()[0].length;
    if (asked.has("dimension") && wanted.dimension != dimension) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "model %s has %d dimensions, not %d".formatted(name, dimension, wanted.dimension),
          "dimension");
    }
    boolean guessed = model.isPoolingGuessed() && same.isEmpty() && !asked.has("pooling");
    return new EmbeddingProviders.Completed(
        read(all.put("dimension", dimension)).json().toString(),
        guessed
            ? Optional.of(
                "the files of model %s do not say how it pools, so the mean of the tokens is used: set embedding.pooling if its documentation names another"
                    .formatted(name))
            : Optional.empty());
  }

  /** Vectors of two models in one collection would be wrong without any sign. */
  void requireSame(SentenceModel loaded) {
    if (!loaded.digest().equals(digest)) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          ("model %s has other files than the collection was defined with (digest %s, not %s):"
                  + " start the server with --model %s, or create another collection")
              .formatted(
                  model,
                  loaded.digest(),
                  digest,
                  revision.map(commit -> model + "@" + commit).orElse("and the former files")));
    }
  }

  /** Equal settings have equal texts, which a repeated creation compares. */
  ObjectNode json() {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("provider", PROVIDER)
            .put("model", model)
            .put("dimension", dimension)
            .put("digest", digest);
    revision.ifPresent(commit -> node.put("revision", commit));
    return node.put("pooling", options.pooling().text())
        .put("normalize", options.normalize())
        .put("max_tokens", options.maxTokens())
        .put("query_prefix", options.queryPrefix())
        .put("document_prefix", options.documentPrefix());
  }
}
