package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Where the query processors of a cluster with separate roles run. */
public enum QueryHost {
  /** Dedicated Pods, which scale by themselves. */
  @JsonProperty("Deployment")
  DEPLOYMENT,
  /** The process of each gateway. */
  @JsonProperty("Gateway")
  GATEWAY
}
