package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/** What the audit log records of a collection; each level includes those before it. */
public enum AuditLevel {
  @JsonProperty("access")
  ACCESS,
  @JsonProperty("reads")
  READS,
  @JsonProperty("results")
  RESULTS;

  /** The name in the gateway's API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
