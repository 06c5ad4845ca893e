package io.vecraft.crd.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a snapshot.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}: the archive has the snapshot
 * @param name of the snapshot, for restores; null: it has not been created yet
 * @param time of the moment
 * @param hlc of the moment
 * @param expires when the cluster deletes the snapshot; null: it does not
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SnapshotStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready.") List<ConditionState> conditions,
    @JsonPropertyDescription("Name of the snapshot, for restores.") @Nullable String name,
    @JsonPropertyDescription("The moment.") @Nullable String time,
    @JsonPropertyDescription("The moment as a version.") @Nullable String hlc,
    @JsonPropertyDescription("When the cluster deletes the snapshot.") @Nullable String expires)
    implements HasConditions {

  public SnapshotStatus(
      long observedGeneration,
      @Nullable List<ConditionState> conditions,
      @Nullable String name,
      @Nullable String time,
      @Nullable String hlc,
      @Nullable String expires) {
    this.observedGeneration = observedGeneration;
    this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
    this.name = name;
    this.time = time;
    this.hlc = hlc;
    this.expires = expires;
  }

  /** The condition of that type. */
  public Optional<ConditionState> condition(String type) {
    return conditions.stream().filter(c -> c.type().equals(type)).findFirst();
  }
}
