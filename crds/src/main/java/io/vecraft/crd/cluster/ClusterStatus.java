package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a cluster.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}, and one for each area
 * @param endpoint where clients inside the Kubernetes cluster find the gateways
 * @param bootstrapKeySecret the Secret with the first key
 * @param query the query processors, for autoscalers
 * @param pods ready and desired Pods of each role
 * @param version tag of the image that all Pods have had last
 * @param database its id and origin
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready, and one for each area.") List<ConditionState> conditions,
    @JsonPropertyDescription("URL of the gateways inside the Kubernetes cluster.")
        @Nullable String endpoint,
    @JsonPropertyDescription("Secret with the first key, which has all permissions.")
        @Nullable String bootstrapKeySecret,
    @JsonPropertyDescription("The query processors, for autoscalers.") @Nullable QueryStatus query,
    @JsonPropertyDescription("Ready and desired Pods of each role, such as 2/3.")
        @Nullable PodsStatus pods,
    @JsonPropertyDescription("Tag of the image that was last rolled out to all Pods.")
        @Nullable String version,
    @JsonPropertyDescription("The database that the cluster runs.")
        @Nullable DatabaseStatus database,
    @JsonPropertyDescription("Version and commit of Vecraft, as a gateway last reported them.")
        @Nullable String release)
    implements HasConditions {
  public ClusterStatus(
      long observedGeneration,
      @Nullable List<ConditionState> conditions,
      @Nullable String endpoint,
      @Nullable String bootstrapKeySecret,
      @Nullable QueryStatus query,
      @Nullable PodsStatus pods,
      @Nullable String version,
      @Nullable DatabaseStatus database,
      @Nullable String release) {
    this.observedGeneration = observedGeneration;
    this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
    this.endpoint = endpoint;
    this.bootstrapKeySecret = bootstrapKeySecret;
    this.query = query;
    this.pods = pods;
    this.version = version;
    this.database = database;
    this.release = release;
  }

  /** The condition of that type. */
  public Optional<ConditionState> condition(String type) {
    return conditions.stream().filter(c -> c.type().equals(type)).findFirst();
  }
}
