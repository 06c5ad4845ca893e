package io.vecraft.crd.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a key.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}: the Secret has a valid key with the grants
 * @param id null: the key has not been created yet
 * @param rotated null: never
 * @param previousExpires when the text before the last rotation ends or ended
 * @param nextRotation null: only on demand
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ApiKeyStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready.") List<ConditionState> conditions,
    @JsonPropertyDescription("Id of the key, as the journal and the audit log name it.")
        @Nullable String id,
    @JsonPropertyDescription("When the key was last rotated.") @Nullable String rotated,
    @JsonPropertyDescription("When the text from before that rotation ends.")
        @Nullable String previousExpires,
    @JsonPropertyDescription("When the key is rotated next.") @Nullable String nextRotation)
    implements HasConditions {

  public ApiKeyStatus {
    conditions = conditions == null ? List.of() : List.copyOf(conditions);
  }
}
