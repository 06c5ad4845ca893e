package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of records.
 *
 * @param field of the metadata with a record's time of expiry
 * @param defaultSeconds lifetime of a record that is written without the field; absent: for ever
 * @param paused absent: as it is, so that the pause after a restore lasts
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ExpirySpec(
    @Required
        @JsonPropertyDescription("Datetime field of the metadata with a record's time of expiry.")
        String field,
    @Min(0)
        @Max(3153600000L)
        @JsonPropertyDescription(
            "Seconds until a record expires that is written without the field; never when absent"
                + " or 0.")
        @Nullable Long defaultSeconds,
    @JsonPropertyDescription(
            "Pauses or resumes expiry. When absent it stays as it is; a restore pauses it.")
        @Nullable Boolean paused) {}
