package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.cluster.GatewayEmbeddingSpec;
import io.vecraft.crd.cluster.GatewaySpec;
import io.vecraft.crd.collection.EmbeddingProvider;
import io.vecraft.crd.collection.EmbeddingSpec;
import io.vecraft.crd.collection.ModelOptionsSpec;
import io.vecraft.crd.collection.PassagesSpec;
import io.vecraft.operator.engine.EmbeddingKeys;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the embedding of a collection to the gateways' format and compares both. Gateways return
 * embeddings unchanged, except that they complete those of local models.
 */
final class EmbeddingPlan {
  private static final List<String> ADDRESS = List.of("url", "api_key_ref");

  private EmbeddingPlan() {}

  /** The embedding in the gateways' format, without default values. */
  static ObjectNode definition(EmbeddingSpec spec, int dimension) {
    ObjectNode definition =
        JsonNodeFactory.instance
            .objectNode()
            .put("provider", spec.provider().text())
            .put("dimension", Objects.requireNonNullElse(spec.dimension(), dimension));
    spec.service().ifPresent(url -> definition.put("url", url));
    spec.modelName().ifPresent(model -> definition.put("model", model));
    spec.keyEntry()
        .ifPresent(entry -> definition.put("api_key_ref", EmbeddingKeys.reference(entry)));
    if (spec.sendDimension()) {
      definition.put("send_dimension", true);
    }
    PassagesSpec passages = spec.passages();
    if (passages != null && passages.tokens() != null) {
      definition.putObject("passages").put("tokens", passages.tokens());
    } else if (passages != null) {
      definition.put("passages", true);
    }
    return definition.setAll(options(spec));
  }

  private static ObjectNode options(EmbeddingSpec spec) {
    ObjectNode named = JsonNodeFactory.instance.objectNode();
    ModelOptionsSpec options = spec.options();
    if (options != null) {
      named
          .put("pooling", options.pooling())
          .put("normalize", options.normalize())
          .put("max_tokens", options.maxTokens())
          .put("query_prefix", options.queryPrefix())
          .put("document_prefix", options.documentPrefix())
          .put("include_prompt", options.includePrompt())
          .put("do_lower_case", options.doLowerCase())
          .put("truncation_side", options.truncationSide())
          .put("truncate_dim", options.truncateDim())
          .put("precision", options.precision())
          .removeNulls();
    }
    return named;
  }

  /** What the resource or its cluster lacks; empty when they are complete. */
  static Optional<String> lacking(Optional<EmbeddingSpec> spec, GatewaySpec gateway) {
    // A word such as english is stored as another name, which the resource would never match.
    if (spec.filter(s -> s.provider() == EmbeddingProvider.ONNX)
        .flatMap(EmbeddingSpec::modelName)
        .filter(name -> !name.contains("/"))
        .isPresent()) {
      return Optional.of(
          "embedding.model needs the full name of a local model, such as sentence-transformers/all-MiniLM-L6-v2");
    }
    boolean noKeys = gateway.embeddings().flatMap(GatewayEmbeddingSpec::keys).isEmpty();
    return spec.flatMap(EmbeddingSpec::keyEntry)
        .filter(entry -> noKeys)
        .map(entry ->
            "embedding.apiKey names the entry %s, but the VecraftCluster has no gateway.embedding.secret"
                .formatted(entry));
  }

  /**
   * Whether a described embedding is the wanted {@link #definition}, perhaps at another address.
   */
  static boolean hasModel(JsonNode is, JsonNode wanted) {
    return is.has("passages") == wanted.has("passages")
        && is.path("send_dimension").asBoolean() == wanted.has("send_dimension")
        && wanted
            .propertyStream()
            .filter(setting -> !ADDRESS.contains(setting.getKey()))
            .allMatch(setting -> has(is, setting.getKey(), setting.getValue()));
  }

  /** The same with its address and key. */
  static boolean matches(JsonNode is, JsonNode wanted) {
    return hasModel(is, wanted)
        && ADDRESS.stream().allMatch(name -> is.path(name).equals(wanted.path(name)));
  }

  /** The change that gives a service the wanted address and key. */
  static ObjectNode address(JsonNode wanted) {
    ObjectNode change = JsonNodeFactory.instance.objectNode();
    ADDRESS.forEach(name -> change.set(name, wanted.get(name)));
    return change;
  }

  /** A stored embedding omits some options where they have no effect. */
  private static boolean has(JsonNode is, String option, JsonNode value) {
    if (option.equals("passages")) {
      int most = is.path("max_tokens").asInt(Integer.MAX_VALUE);
      return !value.has("tokens")
          || is.at("/passages/tokens").asInt() == Math.min(most, value.get("tokens").asInt());
    }
    if (is.has(option)) {
      return is.get(option).equals(value);
    }
    return switch (option) {
      case "include_prompt" -> value.asBoolean() || !poolsPrefix(is);
      case "do_lower_case" -> !value.asBoolean();
      case "truncation_side" -> value.asText().equals("right");
      case "truncate_dim" -> value.asInt() >= is.path("dimension").asInt();
      default -> false;
    };
  }

  private static boolean poolsPrefix(JsonNode is) {
    return Set.of("mean", "max").contains(is.path("pooling").asText())
        && !(is.path("query_prefix").asText() + is.path("document_prefix").asText()).isEmpty();
  }
}
