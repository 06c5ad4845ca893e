package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/**
 * Long texts are split into passages, each with a vector.
 *
 * @param tokens of a passage at most; absent: the gateways' default
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PassagesSpec(
    @Min(8)
        @Max(32768)
        @JsonPropertyDescription(
            "The most tokens of a passage; 256 when absent, or as many as the model reads.")
        @Nullable Integer tokens) {}
