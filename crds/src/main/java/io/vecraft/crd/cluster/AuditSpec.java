package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/** The audit log of a cluster. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuditSpec(
    @Default("Access")
        @JsonPropertyDescription("What is recorded, unless a collection has its own level.")
        Level level,
    @Default("Buffered")
        @JsonPropertyDescription("Strict lets an answer wait until its event is durable.")
        Mode mode,
    @Default("false") @JsonPropertyDescription("Record the filter and the query of searches.")
        boolean query,
    @Min(1) @Max(36_500) @JsonPropertyDescription("Days for which events are kept. Default: 400.")
        @Nullable Integer keepDays) {

  /** What is recorded; each level includes the one before. */
  public enum Level {
    @JsonProperty("Access")
    ACCESS,
    @JsonProperty("Reads")
    READS,
    @JsonProperty("Results")
    RESULTS
  }

  /** Whether an answer waits for its event. */
  public enum Mode {
    @JsonProperty("Buffered")
    BUFFERED,
    @JsonProperty("Strict")
    STRICT
  }

  public AuditSpec {
    level = level == null ? Level.ACCESS : level;
    mode = mode == null ? Mode.BUFFERED : mode;
  }
}
