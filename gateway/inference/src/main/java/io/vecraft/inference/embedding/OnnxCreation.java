package io.vecraft.inference.embedding;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.inference.embedding.EmbeddingSettings.Reader;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelConfig;
import io.vecraft.inference.model.ModelOptions;
import io.vecraft.inference.model.Pooling;
import io.vecraft.inference.model.Precision;
import io.vecraft.inference.model.SentenceModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Completes the settings of a local model in a request to create a collection, and checks them
 * against the model. Other settings later need all texts embedded again, so nothing is guessed in
 * silence. For one use.
 */
final class OnnxCreation {
  /** With these a request is a stored definition, as an export has it, and gets no default. */
  private static final List<String> WHOLE =
      List.of("digest", "pooling", "normalize", "max_tokens", "query_prefix", "document_prefix");

  private final ObjectNode asked;
  private final LocalModels models;
  private final Deadline deadline;
  private final String name;

  OnnxCreation(ObjectNode asked, LocalModels models, Deadline deadline) {
    Reader.known(asked, OnnxSettings.FIELDS);
    this.asked = OnnxSettings.expanded(asked);
    this.models = models;
    this.deadline = deadline;
    this.name = Reader.text(asked, "model");
  }

  /**
   * Blocks.
   *
   * @param present the settings of the collection, if it exists with a local model; they stand for
   *     what a repeated creation omits
   */
  EmbeddingProviders.Completed complete(Optional<OnnxSettings> present) {
    Precision precision = OnnxSettings.precision(asked);
    if (present.isPresent()
        && precision != Precision.AS_PUBLISHED
        && (precision == Precision.INT8) != (present.get().precision() == Precision.INT8)) {
      // A change of the precision alone comes with the digest of the present one.
      if (asked.path("digest").asText().equals(present.get().digest())) {
        asked.remove(List.of("digest", "revision"));
      }
      return complete(Optional.empty());
    }
    if (present.isPresent() && present.get().model().equals(name)) {
      return ofStored(present.get().json().setAll(asked));
    }
    boolean whole = WHOLE.stream().allMatch(asked::has);
    SentenceModel model =
        whole ? serving(asked) : aboutModel(() -> models.get(name, precision, deadline));
    if (present.isPresent() && hasMoved(present.get(), model)) {
      ObjectNode all = present.get().json().setAll(asked);
      return ofStored(all.put("model", present.get().model()));
    }
    return whole ? ofStored(asked.deepCopy()) : ofNew(model);
  }

  /** Other settings on the same weights are another model. */
  private boolean hasMoved(OnnxSettings present, SentenceModel model) {
    return model.matches(present.digest())
        && serving(present.json()).defaults().equals(model.defaults());
  }

  private SentenceModel serving(ObjectNode settings) {
    return aboutModel(() -> models.get(OnnxSettings.defined(settings), deadline));
  }

  private static SentenceModel aboutModel(Supplier<SentenceModel> model) {
    try {
      return model.get();
    } catch (VecraftException e) {
      throw e.about("model");
    }
  }

  private EmbeddingProviders.Completed ofStored(ObjectNode all) {
    SentenceModel model = serving(all);
    OnnxSettings settings = checked(all, model);
    return new EmbeddingProviders.Completed(
        settings.json().toString(),
        metric(settings, model),
        new OnnxWarnings(settings, model).differences());
  }

  private EmbeddingProviders.Completed ofNew(SentenceModel model) {
    if (!model.supports(Pooling.MEAN) && !model.supports(Pooling.MODEL)) {
      throw Reader.invalid(
          "model", name + " is a cross-encoder, which gives no vectors: name it as the reranker");
    }
    boolean ownPooling = asked.has("pooling");
    aboutModel(() -> model.withKnownSettings(ownPooling));
    ObjectNode all =
        new OnnxSettings(
                name, 1, model.digest(), model.revision(), model.precision(), model.defaults())
            .json()
            .setAll(asked);
    if (!model.matches(Reader.text(all, "digest"))) {
      throw LocalModels.otherFiles(OnnxSettings.defined(all), model.digest());
    }
    // A digest identifies the files, also in a folder; a revision alone must be the server's.
    if (!asked.has("digest") && !OnnxSettings.read(all).revision().equals(model.revision())) {
      throw Reader.invalid(
          "revision", "is not the commit that the server has: use --model NAME@REVISION");
    }
    OnnxSettings settings = checked(all, model);
    var warnings = new OnnxWarnings(settings, model);
    if (!ownPooling && !warnings.unsupported().isEmpty()) {
      throw Reader.invalid(
          "model",
          ("%s cannot give the vectors of sentence-transformers, because the server does not apply"
                  + " %s: choose another model, or set embedding.pooling to use it regardless")
              .formatted(name, String.join("; ", warnings.unsupported())));
    }
    var remarks = new ArrayList<>(guesses(settings.options(), model));
    remarks.addAll(warnings.differences());
    if (!asked.has("query_prefix") && !asked.has("document_prefix")) {
      warnings.missingPrefix(true, "").ifPresent(remarks::add);
    }
    return new EmbeddingProviders.Completed(
        settings.json().toString(), metric(settings, model), List.copyOf(remarks));
  }

  /** The settings with the dimension that the model gives, and without those of no effect. */
  private OnnxSettings checked(ObjectNode all, SentenceModel model) {
    all.remove(OnnxSettings.PRECISION);
    if (model.precision() != Precision.AS_PUBLISHED) {
      all.put(OnnxSettings.PRECISION, model.precision().text());
    }
    ModelOptions options =
        OnnxSettings.read(all.has("dimension") ? all : all.put("dimension", 1)).options();
    requirePooling(options.pooling(), model);
    if (options.maxTokens() < model.tokensMin() || options.maxTokens() > model.tokensMax()) {
      throw Reader.invalid(
          "max_tokens",
          "is %d; model %s takes %d to %d"
              .formatted(options.maxTokens(), name, model.tokensMin(), model.tokensMax()));
    }
    if (!options.hasPrefix() || !options.pooling().joinsTokens()) {
      all.remove("include_prompt");
    }
    ModelOptions untruncated = OnnxSettings.read(all.deepCopy().without("truncate_dim")).options();
    int full = model.embed(List.of("a"), untruncated, true, deadline).vectors()[0].length;
    int truncated = options.rare().truncateDim();
    boolean asksForAll = !asked.has("truncate_dim") && asked.path("dimension").asInt() == full;
    if (truncated >= full || asksForAll) {
      all.remove("truncate_dim");
    }
    int dimension = all.has("truncate_dim") ? truncated : full;
    if (asked.has("dimension") && Reader.dimension(asked) != dimension) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "model %s has %d dimensions, not %d".formatted(name, dimension, Reader.dimension(asked)),
          "dimension");
    }
    return OnnxSettings.read(all.put("dimension", dimension));
  }

  private void requirePooling(Pooling pooling, SentenceModel model) {
    if (model.supports(pooling)) {
      return;
    }
    String lack =
        model.isBuilt()
            ? "from safetensors the server runs only a usual pooling, and Dense layers that have model.safetensors and the activation Tanh or none: export it to ONNX"
            : "its ONNX file has no output sentence_embedding: export it";
    throw Reader.invalid(
        "pooling",
        pooling == Pooling.MODEL
            ? "is left to model %s%s, but %s with all its layers"
                .formatted(
                    name,
                    model.config().leftToGraph().map(by -> " because of " + by).orElse(""),
                    lack)
            : "must be model, because model %s has no output for tokens".formatted(name));
  }

  /** Vectors of the length 1 rank alike by the cosine, the dot product and the distance l2. */
  private static Optional<String> metric(OnnxSettings settings, SentenceModel model) {
    ModelOptions options = settings.options();
    boolean unit = options.normalize() && options.rare().truncateDim() == 0;
    return model.config().metric().filter(metric -> !unit || metric.equals("l1"));
  }

  private List<Warning> guesses(ModelOptions options, SentenceModel model) {
    String others =
        "max_tokens is %d, and %s"
            .formatted(
                options.maxTokens(),
                options.hasPrefix() ? "the prefixes are as given" : "texts get no prefix");
    if (model.isPoolingGuessed() && !asked.has("pooling")) {
      return List.of(
          new Warning(
              "pooling_guessed",
              "embedding.pooling",
              ("the files of model %s do not say how it is run, so the pooling is %s, %s: set these"
                      + " in the embedding if its documentation names others")
                  .formatted(name, options.pooling().text(), others)));
    }
    boolean withoutFiles = model.config().origin() == ModelConfig.Origin.GUESS;
    if (asked.has("max_tokens") || (!withoutFiles && model.unconfirmedFiles().isEmpty())) {
      return List.of();
    }
    return List.of(
        new Warning(
            "settings_guessed",
            "embedding.max_tokens",
            ("model %s has no %s on this server, so %s: set these in the embedding if its"
                    + " documentation names others")
                .formatted(
                    name,
                    withoutFiles ? "modules.json" : String.join(" or ", model.unconfirmedFiles()),
                    others)));
  }
}
