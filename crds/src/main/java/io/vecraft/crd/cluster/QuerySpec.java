package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import org.jspecify.annotations.Nullable;

/**
 * The query processors.
 *
 * @param replicas how many; the {@code scale} subresource of the cluster sets it
 * @param resources of each
 * @param pods settings of the query processors, in addition to those of the cluster
 * @param host where they run; absent: in a Deployment
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QuerySpec(
    @SpecReplicas
        @Default("2")
        @Min(1)
        @Max(256)
        @JsonPropertyDescription("Query processors; changed by `kubectl scale` and autoscalers.")
        int replicas,
    @JsonPropertyDescription("Requests and limits of each query processor.")
        @Nullable ResourceRequirements resources,
    @JsonPropertyDescription(
            "Settings of the query processors, in addition to spec.pods of the cluster.")
        @Nullable PodSettings pods,
    @JsonPropertyDescription(
            "Where the query processors run: in a dedicated Deployment, as when absent, or in each"
                + " gateway, which saves every read a call. There, replicas and resources have no"
                + " effect.")
        @Nullable QueryHost host) {
  private static final int REPLICAS = 2;

  /** Two of them. */
  public static final QuerySpec DEFAULT = new QuerySpec(REPLICAS, null, null);

  public QuerySpec {
    replicas = replicas == 0 ? REPLICAS : replicas;
  }

  /** In a Deployment. */
  public QuerySpec(
      int replicas, @Nullable ResourceRequirements resources, @Nullable PodSettings pods) {
    this(replicas, resources, pods, null);
  }

  /** Whether each gateway has its own. */
  public boolean runsInGateways() {
    return host == QueryHost.GATEWAY;
  }
}
