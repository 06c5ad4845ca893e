package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * The graph over the vectors.
 *
 * @param m neighbours of a vector
 * @param efConstruction candidates examined at insertion
 * @param layout of the graph in memory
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
    @Default("compact")
        @JsonPropertyDescription("Layout of the graph: compact, or fast, which takes more memory.")
        Layout layout) {
  private static final int NEIGHBOURS = 16;
  private static final int EFFORT = 100;

  /** Defaults that suit most collections. */
  public static final IndexSpec DEFAULT = new IndexSpec(NEIGHBOURS, EFFORT, Layout.COMPACT);

  public IndexSpec {
    m = m == 0 ? NEIGHBOURS : m;
    efConstruction = efConstruction == 0 ? EFFORT : efConstruction;
    layout = layout == null ? Layout.COMPACT : layout;
  }
}
