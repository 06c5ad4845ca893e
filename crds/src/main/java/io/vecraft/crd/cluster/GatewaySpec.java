package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The gateways, which clients connect to.
 *
 * @param replicas how many
 * @param service how they are reached
 * @param tls absent: plain HTTP
 * @param embedding embedding services that they may call; absent: none
 * @param resources of each
 * @param pods settings of the gateways, in addition to those of the cluster
 * @param models local models that collections may name; absent: none
 * @param console whether browsers get the console; absent: they do
 * @param qdrant whether Qdrant's API is served; absent: it is not
 * @param autoscaled whether an autoscaler may change their number; absent: no
 */
@ValidationRule(
    value =
        "!has(self.models) || self.models.all(m, m.matches('^[A-Za-z0-9/][A-Za-z0-9._/@=-]*$'))",
    message =
        "each of models is OWNER/NAME or OWNER/NAME@REVISION of Hugging Face, or an absolute path"
            + " in the image")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GatewaySpec(
    @Default("2") @Min(1) @Max(256) @JsonPropertyDescription("Gateways.") int replicas,
    @Default("{}") @JsonPropertyDescription("The Service in front of them.")
        GatewayServiceSpec service,
    @JsonPropertyDescription("HTTPS at the port for clients; plain HTTP when absent.")
        @Nullable GatewayTlsSpec tls,
    @JsonPropertyDescription("Embedding services that the gateways may call; none when absent.")
        @Nullable GatewayEmbeddingSpec embedding,
    @JsonPropertyDescription("Requests and limits of each gateway.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription("Settings of the gateways, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods,
    @Size(max = 16)
        @JsonPropertyDescription(
            "Local models that collections may name, such as Xenova/all-MiniLM-L6-v2. Each gateway"
                + " downloads them from Hugging Face at its start.")
        @Nullable List<@Size(min = 1, max = 256) String> models,
    @JsonPropertyDescription(
            "Whether the gateways serve the console to browsers; true when absent.")
        @Nullable Boolean console,
    @JsonPropertyDescription(
            "Whether the gateways also serve Qdrant's API, at the ports 6333 and 6334 of the Service;"
                + " false when absent.")
        @Nullable Boolean qdrant,
    @JsonPropertyDescription(
            "Whether a HorizontalPodAutoscaler of the Deployment NAME-gateway decides their number;"
                + " replicas then holds until it first does. False when absent.")
        @Nullable Boolean autoscaled) {
  private static final int REPLICAS = 2;

  /** Two of them, reached inside the Kubernetes cluster. */
  public static final GatewaySpec DEFAULT =
      new GatewaySpec(REPLICAS, GatewayServiceSpec.DEFAULT, null, null, null, null);

  public GatewaySpec {
    replicas = replicas == 0 ? REPLICAS : replicas;
    service = service == null ? GatewayServiceSpec.DEFAULT : service;
  }

  /** Gateways without local models. */
  public GatewaySpec(
      int replicas,
      GatewayServiceSpec service,
      @Nullable GatewayTlsSpec tls,
      @Nullable GatewayEmbeddingSpec embedding,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings pods) {
    this(replicas, service, tls, embedding, resources, pods, null);
  }

  /** Gateways with the console, and without Qdrant's API. */
  public GatewaySpec(
      int replicas,
      GatewayServiceSpec service,
      @Nullable GatewayTlsSpec tls,
      @Nullable GatewayEmbeddingSpec embedding,
      @Nullable ResourceRequirements resources,
      @Nullable PodSettings pods,
      @Nullable List<String> models) {
    this(replicas, service, tls, embedding, resources, pods, models, null, null, null);
  }

  /** Whether an autoscaler may change their number. */
  public boolean followsAutoscaler() {
    return Boolean.TRUE.equals(autoscaled);
  }

  /** Whether Qdrant's API is served. */
  public boolean servesQdrant() {
    return Boolean.TRUE.equals(qdrant);
  }

  /** The local models, in the forms of {@code --model}. */
  public List<String> localModels() {
    return models == null ? List.of() : models;
  }

  /** HTTPS, where it is configured. */
  public Optional<GatewayTlsSpec> https() {
    return Optional.ofNullable(tls);
  }

  /** Embedding services that they may call. */
  public Optional<GatewayEmbeddingSpec> embeddings() {
    return Optional.ofNullable(embedding);
  }
}
