package io.vecraft.operator.cluster.storage;

import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Java heap of a storage node. Replicas are outside of it, so it grows slower than the node.
 */
public final class StorageHeap {
  private static final int PERCENT_MIN = 10;
  private static final int PERCENT_MAX = 40;
  private static final double USUAL_BYTES = 4L << 30;

  private StorageHeap() {}

  /** Its part of the container's memory. */
  public static int percent(@Nullable ResourceRequirements resources) {
    return Optional.ofNullable(resources)
        .map(ResourceRequirements::getLimits)
        .map(limits -> limits.get("memory"))
        .map(memory -> Math.round(100 * USUAL_BYTES / memory.getNumericalAmount().doubleValue()))
        .map(percent -> Math.clamp(percent, PERCENT_MIN, PERCENT_MAX))
        .orElse(PERCENT_MAX);
  }
}
