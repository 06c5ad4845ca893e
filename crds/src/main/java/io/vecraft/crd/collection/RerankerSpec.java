package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.vecraft.crd.common.ProviderUrl;
import org.jspecify.annotations.Nullable;

/** The model that orders the hits of a search that asks for it. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RerankerSpec(
    @Required
        @Pattern("^(onnx|service|vllm|tei)$")
        @JsonPropertyDescription(
            "onnx runs in the gateways; service has the API of Cohere and Jina; vllm; tei is text-embeddings-inference.")
        String provider,
    @Size(min = 1, max = 256)
        @JsonPropertyDescription(
            "Name of the model at the service, or one of spec.gateway.models of the cluster.")
        @Nullable String model,
    @Size(min = 1, max = ProviderUrl.CHARS_MAX)
        @JsonPropertyDescription(
            "Whole URL of the route, at or below one of spec.gateway.embedding.allowedUrls of the cluster.")
        @Nullable String url,
    @Pattern("^[A-Za-z0-9_-][A-Za-z0-9._-]{0,62}$")
        @JsonPropertyDescription(
            "Name of the entry of the Secret in spec.gateway.embedding.secret of the cluster. Never the key itself.")
        @Nullable String apiKey) {}
