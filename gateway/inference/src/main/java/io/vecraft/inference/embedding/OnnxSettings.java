package io.vecraft.inference.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelOptions;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.inference.model.Pooling;
import io.vecraft.inference.model.Precision;
import java.io.Reader;
import java.util.Optional;
import java.util.Set;

/**
 * A local model as a definition stores it. Nothing is left to a default there, so the vectors of a
 * collection depend on no file that the digest does not cover.
 *
 * @param revision the commit of Hugging Face at the creation, by which the files can be found again
 */
record OnnxSettings(
    String model,
    int dimension,
    String digest,
    Optional<String> revision,
    Precision precision,
    ModelOptions options)
    implements EmbeddingSettings {

  static final String PROVIDER = "onnx";
  static final String PRECISION = "precision";

  private static final int PREFIX_CHARS_MAX = 2_048;
  static final Set<String> FIELDS =
      Set.of(
          "provider",
          "model",
          "dimension",
          "digest",
          "revision",
          PRECISION,
          "pooling",
          "normalize",
          "max_tokens",
          "query_prefix",
          "document_prefix",
          "do_lower_case",
          "include_prompt",
          "truncation_side",
          "truncate_dim",
          PassageSettings.FIELD);

  /** Reads settings that are complete. */
  static OnnxSettings read(JsonNode node) {
    Reader.known(node, FIELDS);
    LocalModels.Defined defined = defined(node);
    return new OnnxSettings(
        defined.name(),
        Reader.dimension(node),
        defined.digest(),
        defined.revision(),
        defined.precision(),
        options(node));
  }

  /** The part of settings that identifies the files. */
  static LocalModels.Defined defined(JsonNode node) {
    return new LocalModels.Defined(
        Reader.text(node, "model"),
        Reader.text(node, "digest"),
        node.has("revision") ? Optional.of(Reader.text(node, "revision")) : Optional.empty(),
        precision(node));
  }

  static Precision precision(JsonNode node) {
    return node.has(PRECISION)
        ? Precision.of(node.get(PRECISION).asText())
            .orElseThrow(() -> Reader.invalid(PRECISION, "needs float32 or int8"))
        : Precision.AS_PUBLISHED;
  }

  /** Replaces a word such as {@code english} by the model and the precision that it stands for. */
  static ObjectNode expanded(ObjectNode asked) {
    ModelSource.chosenFor(asked.path("model").asText())
        .ifPresent(source ->
            asked
                .put("model", source.name())
                .putIfAbsent(PRECISION, asked.textNode(source.precision().text())));
    return asked;
  }

  LocalModels.Defined defined() {
    return new LocalModels.Defined(model, digest, revision, precision);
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
        prefix(node, "document_prefix"),
        rare(node));
  }

  private static ModelOptions.Rare rare(JsonNode node) {
    String side = node.has("truncation_side") ? Reader.text(node, "truncation_side") : "right";
    if (!side.equals("left") && !side.equals("right")) {
      throw Reader.invalid("truncation_side", "needs left or right");
    }
    JsonNode kept = node.path("truncate_dim");
    if (!kept.isMissingNode() && (!kept.isInt() || kept.intValue() < 1)) {
      throw Reader.invalid("truncate_dim", "needs an integer of 1 or more");
    }
    return new ModelOptions.Rare(
        Reader.flag(node, "do_lower_case"),
        node.has("include_prompt") && !Reader.flag(node, "include_prompt"),
        side.equals("left"),
        kept.asInt());
  }

  private static String prefix(JsonNode node, String name) {
    JsonNode value = node.path(name);
    if (!value.isTextual() || value.textValue().length() > PREFIX_CHARS_MAX) {
      throw Reader.invalid(name, "needs a text of at most " + PREFIX_CHARS_MAX + " characters");
    }
    return value.textValue();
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
    if (precision != Precision.AS_PUBLISHED) {
      node.put(PRECISION, precision.text());
    }
    node.put("pooling", options.pooling().text())
        .put("normalize", options.normalize())
        .put("max_tokens", options.maxTokens())
        .put("query_prefix", options.queryPrefix())
        .put("document_prefix", options.documentPrefix());
    ModelOptions.Rare rare = options.rare();
    if (rare.lowerCase()) {
      node.put("do_lower_case", true);
    }
    if (rare.skipPrefix()) {
      node.put("include_prompt", false);
    }
    if (rare.keepEnd()) {
      node.put("truncation_side", "left");
    }
    return rare.truncateDim() > 0 ? node.put("truncate_dim", rare.truncateDim()) : node;
  }
}
