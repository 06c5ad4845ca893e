package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.vecraft.crd.common.ProviderUrl;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts texts to vectors, which have the dimension of the collection.
 *
 * @param provider {@code OpenAI} needs url and model, {@code ONNX} a model, {@code Hashing} neither
 * @param url of the service, at or below one that the cluster's gateways allow
 * @param model name that the service or the gateways know it by
 * @param apiKey name of an entry of the Secret with the gateways' keys, never a key; absent: none
 *     is sent
 * @param sendDimension whether requests name the dimension
 * @param options of a local model; absent: those of its files
 * @param passages absent: a text has one vector
 * @param dimension of its vectors; absent: that of the collection
 */
@ValidationRule(
    value = "self.provider != 'OpenAI' || (has(self.url) && has(self.model))",
    message = "the provider OpenAI needs url and model")
@ValidationRule(
    value =
        "self.provider != 'Hashing' ||"
            + " !(has(self.url) || has(self.model) || has(self.apiKey) || self.sendDimension)",
    message =
        "the provider Hashing is built in and calls no service: omit url, model, apiKey and"
            + " sendDimension, or use OpenAI")
@ValidationRule(
    value =
        "self.provider != 'ONNX' ||"
            + " (has(self.model) && !(has(self.url) || has(self.apiKey) || self.sendDimension))",
    message =
        "the provider ONNX needs model, and calls no service: omit url, apiKey and sendDimension")
@ValidationRule(
    value = "self.provider == 'ONNX' || !has(self.options)",
    message = "only the provider ONNX has options")
@ValidationRule(
    value = "!has(self.url) || [self.url].all(u, " + ProviderUrl.RULE + ")",
    message = "url is " + ProviderUrl.WORDS)
@ValidationRule(
    value = "!has(self.apiKey) || self.apiKey.matches('^[A-Za-z0-9_-][A-Za-z0-9._-]*$')",
    message =
        "apiKey is the name of an entry of the Secret in spec.gateway.embedding.secret of the"
            + " cluster (letters, digits, '_', '-' and '.', not starting with '.'), never the key"
            + " itself")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EmbeddingSpec(
    @Required
        @JsonPropertyDescription(
            "Hashing, which is built in and compares words and parts of words; OpenAI, a service"
                + " with the OpenAI API; or ONNX, a model that runs in the gateways.")
        EmbeddingProvider provider,
    @Size(min = 1, max = ProviderUrl.CHARS_MAX)
        @JsonPropertyDescription(
            "URL of the service, at or below one of spec.gateway.embedding.allowedUrls of the"
                + " cluster. The path /embeddings may be omitted: https://HOST, https://HOST/v1.")
        @Nullable String url,
    @Size(min = 1, max = 256)
        @JsonPropertyDescription(
            "Name of the model at the service, or one of spec.gateway.models of the cluster.")
        @Nullable String model,
    // Shorter than most API keys, so that a key entered by mistake is rejected.
    @Size(min = 1, max = 63)
        @JsonPropertyDescription(
            "Name of the entry of the Secret in spec.gateway.embedding.secret of the cluster whose"
                + " content is sent as the API key; none is sent when absent. Never the key"
                + " itself.")
        @Nullable String apiKey,
    @Default("false")
        @JsonPropertyDescription(
            "Whether requests name the dimension, for models that can shorten their vectors.")
        boolean sendDimension,
    @JsonPropertyDescription("Settings of an ONNX model in place of those of its files.")
        @Nullable ModelOptionsSpec options,
    @JsonPropertyDescription(
            "Splits long texts into passages, each with a vector; {} takes the defaults.")
        @Nullable PassagesSpec passages,
    @Min(1)
        @Max(65536)
        @JsonPropertyDescription(
            "Number of components of its vectors; vector.dimension when absent.")
        @Nullable Integer dimension) {

  /** An embedding without passages. */
  public EmbeddingSpec(
      EmbeddingProvider provider,
      @Nullable String url,
      @Nullable String model,
      @Nullable String apiKey,
      boolean sendDimension,
      @Nullable ModelOptionsSpec options) {
    this(provider, url, model, apiKey, sendDimension, options, null, null);
  }

  /** An embedding without options of a local model. */
  public EmbeddingSpec(
      EmbeddingProvider provider,
      @Nullable String url,
      @Nullable String model,
      @Nullable String apiKey,
      boolean sendDimension) {
    this(provider, url, model, apiKey, sendDimension, null);
  }

  /** The URL of the service, where one is called. */
  public Optional<String> service() {
    return Optional.ofNullable(url);
  }

  /** The model, unless the provider has none. */
  public Optional<String> modelName() {
    return Optional.ofNullable(model);
  }

  /** The name of the key's entry, where a key is sent. */
  public Optional<String> keyEntry() {
    return Optional.ofNullable(apiKey);
  }
}
