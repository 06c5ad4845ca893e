package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The graph over the vectors.
 *
 * @param m neighbours of a vector
 * @param efConstruction candidates examined at insertion
 * @param layout of the graph in memory. It has no default, because the API server would give that
 *     to the resources of existing collections too.
 */
@ValidationRule(value = "self.m == oldSelf.m", message = "m cannot be changed", fieldPath = ".m")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IndexSpec(
    @Default("16")
        @Min(2)
        @Max(128)
        @JsonPropertyDescription("Neighbours of a vector in the graph; cannot be changed.")
        int m,
    @Default("100")
        @Min(4)
        @Max(10000)
        @JsonPropertyDescription("Candidates examined when a vector is inserted into the graph.")
        int efConstruction,
    @JsonPropertyDescription(
            "Layout of the graph: compact; fast, which takes more memory; or auto, the fastest"
                + " layout and encoding that fit the memory. When absent, a new collection gets auto,"
                + " or compact with the encoding lvq8.")
        @Nullable Layout layout) {
  private static final int NEIGHBOURS = 16;
  private static final int EFFORT = 100;

  /** Defaults that suit most collections. */
  public static final IndexSpec DEFAULT = new IndexSpec(NEIGHBOURS, EFFORT, null);

  public IndexSpec {
    m = m == 0 ? NEIGHBOURS : m;
    efConstruction = efConstruction == 0 ? EFFORT : efConstruction;
  }
}
