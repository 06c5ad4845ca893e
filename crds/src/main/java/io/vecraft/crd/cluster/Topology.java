package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;

/** Which Pods run the roles of a cluster. */
public enum Topology {
  /** Each role has its own Pods. */
  @JsonProperty("Separate")
  SEPARATE,
  /** The Pods of the journal run all roles, and etcd. */
  @JsonProperty("Compact")
  COMPACT
}
