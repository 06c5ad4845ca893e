package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/** The limits of a tenant. What is absent has no limit. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TenantQuotaSpec(
    @Min(1) @Max(1_000_000_000_000_000L) @JsonPropertyDescription("Records of the tenant.")
        @Nullable Long records,
    @Min(1)
        @Max(1_000_000_000_000_000L)
        @JsonPropertyDescription("Bytes of their ids, metadata and vectors.")
        @Nullable Long bytes,
    @Min(1) @Max(1_000_000) @JsonPropertyDescription("Calls for its records, at each gateway.")
        @Nullable Integer requestsPerSecond) {}
