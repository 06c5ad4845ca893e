package io.vecraft.crd.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.HasConditions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Observed state of a schedule.
 *
 * @param observedGeneration of the specification that the last pass processed
 * @param conditions {@code Ready}: runs begin when they are due; {@code Late}: a snapshot is
 *     missing that should exist by now
 * @param last for when the last run was due; null: there was none
 * @param next when the next run is due; null: none is
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScheduleStatus(
    @JsonPropertyDescription("Generation of the specification that the last pass processed.")
        long observedGeneration,
    @JsonPropertyDescription("Ready, Late.") List<ConditionState> conditions,
    @JsonPropertyDescription("For when the last run was due.") @Nullable String last,
    @JsonPropertyDescription("When the next run is due.") @Nullable String next)
    implements HasConditions {

  public ScheduleStatus(
      long observedGeneration,
      @Nullable List<ConditionState> conditions,
      @Nullable String last,
      @Nullable String next) {
    this.observedGeneration = observedGeneration;
    this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
    this.last = last;
    this.next = next;
  }

  /** For when the last run was due. */
  public Optional<String> lastRun() {
    return Optional.ofNullable(last);
  }
}
