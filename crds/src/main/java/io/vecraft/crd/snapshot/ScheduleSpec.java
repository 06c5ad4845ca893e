package io.vecraft.crd.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * When snapshots are created, and how many are kept.
 *
 * @param cluster name of the VecraftCluster, in the same namespace
 * @param schedule a cron expression with five fields
 * @param timeZone in which it is read; null: UTC
 * @param keepFor how long each snapshot is kept; null: without a limit
 * @param keepLast how many are kept; null: without a limit
 * @param suspend whether no run begins
 * @param immediate whether the first run begins when the schedule is created
 */
@ValidationRule(
    value = "self.cluster == oldSelf.cluster",
    message = "cluster cannot be changed: create another schedule")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScheduleSpec(
    @Required
        @Size(max = 63)
        @JsonPropertyDescription("Name of the VecraftCluster, in the same namespace.")
        String cluster,
    @Required
        @Size(min = 1, max = 100)
        @JsonPropertyDescription(
            "Cron expression: minute, hour, day of month, month, day of week. '0 3 * * 0' is every"
                + " Sunday at 3:00. Or @hourly, @daily, @weekly, @monthly, @yearly.")
        String schedule,
    @Size(min = 1, max = 64)
        @JsonPropertyDescription("Time zone of the schedule, such as Europe/Berlin. Default: UTC.")
        @Nullable String timeZone,
    @Size(max = SnapshotSpec.DURATION_CHARS)
        @Pattern(SnapshotSpec.DURATION)
        @JsonPropertyDescription(
            "How long each snapshot is kept, such as 12h, 30d or 8w. Default: without a limit.")
        @Nullable String keepFor,
    @Min(1) @Max(1000) @JsonPropertyDescription("How many snapshots are kept. Default: all.")
        @Nullable Integer keepLast,
    @Default("false") @JsonPropertyDescription("Whether no run begins.") boolean suspend,
    @Default("false")
        @JsonPropertyDescription("Whether the first run begins when the schedule is created.")
        boolean immediate) {

  /** The time zone; empty: UTC. */
  public Optional<String> zone() {
    return Optional.ofNullable(timeZone);
  }

  /** How many snapshots are kept; empty: all. */
  public OptionalInt kept() {
    return keepLast == null ? OptionalInt.empty() : OptionalInt.of(keepLast);
  }
}
