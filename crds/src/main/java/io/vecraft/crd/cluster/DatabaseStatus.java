package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The database that a cluster runs. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DatabaseStatus(
    @JsonPropertyDescription("Its id, as restore.cluster takes it.") String id,
    @JsonPropertyDescription("Created or Restored; absent if the image does not report it.")
        @Nullable String origin,
    @JsonPropertyDescription("Id of the database that it was restored from.")
        @Nullable String restoredFrom,
    @JsonPropertyDescription("The moment that was restored.") @Nullable String restoredTo,
    @JsonPropertyDescription("The value of restore.to when it was restored.")
        @Nullable String requested) {}
