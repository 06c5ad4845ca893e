package io.vecraft.crd.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.vecraft.crd.common.GrantText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Desired state of a key.
 *
 * @param cluster name of the VecraftCluster, in the same namespace
 * @param grants what the key may do
 * @param secretName of the Secret that gets the key
 * @param rotateAfterDays null: it is rotated only on demand
 * @param overlapHours how long the former text works after a rotation
 * @param rotationSerial a change rotates the key
 * @param fromSecret whether the Secret is given, and not written
 */
@ValidationRule(
    value =
        "!has(self.fromSecret) || !self.fromSecret || (!has(self.rotateAfterDays) && self.rotationSerial == 0)",
    message = "a key from a given Secret is rotated by changing that Secret")
@ValidationRule(
    value = "self.cluster == oldSelf.cluster && self.secretName == oldSelf.secretName",
    message = "cluster and secretName cannot be changed: create another ApiKey")
@ValidationRule(
    value = "self.grants.all(g, " + GrantText.RULE + ")",
    message = "each of grants is " + GrantText.WORDS)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ApiKeySpec(
    @Required
        @Size(max = 63)
        @JsonPropertyDescription("Name of the VecraftCluster, in the same namespace.")
        String cluster,
    @Required
        @Size(min = 1, max = 64)
        @JsonPropertyDescription("What the key may do, such as read or write:docs.")
        List<@Size(max = GrantText.CHARS_MAX) String> grants,
    @Required
        @Size(max = 253)
        @Pattern("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$")
        @JsonPropertyDescription(
            "Secret that gets the entries `key` and `endpoint`; created if it does not exist.")
        String secretName,
    @Min(1)
        @Max(3_650)
        @JsonPropertyDescription("Age at which the key is rotated. Default: only on demand.")
        @Nullable Integer rotateAfterDays,
    @Default("24")
        @Min(0)
        @Max(720)
        @JsonPropertyDescription("How long the former text still works after a rotation.")
        @Nullable Integer overlapHours,
    @Default("0")
        @Min(0)
        @JsonPropertyDescription(
            "Change it to rotate the key now, as to a date such as 202601311200.")
        long rotationSerial,
    @JsonPropertyDescription(
            "Read the key from the entry `key` of the Secret, and never write that Secret.")
        @Nullable Boolean fromSecret) {
  private static final int OVERLAP_HOURS = 24;

  public ApiKeySpec {
    grants = List.copyOf(grants);
  }

  /** The age at which it is rotated; empty: only on demand. */
  public Optional<Duration> period() {
    return Optional.ofNullable(rotateAfterDays).map(Duration::ofDays);
  }

  /** How long the former text works after a rotation. */
  public Duration overlap() {
    return Duration.ofHours(overlapHours == null ? OVERLAP_HOURS : overlapHours);
  }
}
