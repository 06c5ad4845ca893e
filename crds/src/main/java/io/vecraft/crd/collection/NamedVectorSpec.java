package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/**
 * A named vector; its settings cannot be changed.
 *
 * @param kind absent: dense
 * @param dimension of a dense vector or of a row; absent for a sparse one
 * @param metric absent: cosine, or none for a sparse one
 * @param weighting of a sparse vector; absent: none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamedVectorSpec(
    @JsonPropertyDescription("dense, sparse or multi; dense when absent.")
        @Nullable VectorKind kind,
    @Min(1)
        @Max(65536)
        @JsonPropertyDescription("Components of a dense vector or of a row; not for sparse.")
        @Nullable Integer dimension,
    @JsonPropertyDescription("cosine, dot or l2; cosine when absent. Not for sparse.")
        @Nullable Metric metric,
    @JsonPropertyDescription("With idf, rare indices of a sparse vector count more.")
        @Nullable Weighting weighting) {

  /** What the values of a vector are. */
  public enum VectorKind {
    @JsonProperty("dense")
    DENSE,
    @JsonProperty("sparse")
    SPARSE,
    @JsonProperty("multi")
    MULTI
  }

  /** How the indices of a sparse vector count. */
  public enum Weighting {
    @JsonProperty("none")
    NONE,
    @JsonProperty("idf")
    IDF
  }
}
