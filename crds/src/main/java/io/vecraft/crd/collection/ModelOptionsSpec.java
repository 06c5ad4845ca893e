package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/** Settings of a local model. What is absent comes from the model's files. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ModelOptionsSpec(
    @Pattern("^(mean|cls|max|last|model)$")
        @Size(max = 8)
        @JsonPropertyDescription(
            "How the vectors of tokens become one: mean, cls, max, last or model.")
        @Nullable String pooling,
    @JsonPropertyDescription("Whether vectors get the length 1.") @Nullable Boolean normalize,
    @Min(1) @JsonPropertyDescription("Tokens after which a text is cut.")
        @Nullable Integer maxTokens,
    @Size(max = 2_048) @JsonPropertyDescription("Is put before each query.")
        @Nullable String queryPrefix,
    @Size(max = 2_048) @JsonPropertyDescription("Is put before the text of each record.")
        @Nullable String documentPrefix,
    @JsonPropertyDescription("False leaves the prefix out of the mean or the maximum.")
        @Nullable Boolean includePrompt,
    @JsonPropertyDescription("Whether texts are put in lower case.") @Nullable Boolean doLowerCase,
    @Pattern("^(left|right)$")
        @Size(max = 5)
        @JsonPropertyDescription("Where a long text is cut: right, or left, which keeps its end.")
        @Nullable String truncationSide,
    @Min(1)
        @JsonPropertyDescription(
            "How many of a vector's first numbers are kept; it is the collection's dimension.")
        @Nullable Integer truncateDim,
    @Pattern("^(float32|int8)$")
        @Size(max = 7)
        @JsonPropertyDescription("The precision in which the model runs: float32 or int8.")
        @Nullable String precision) {

  /** Options that leave the last five settings to the model's files. */
  public ModelOptionsSpec(
      @Nullable String pooling,
      @Nullable Boolean normalize,
      @Nullable Integer maxTokens,
      @Nullable String queryPrefix,
      @Nullable String documentPrefix) {
    this(pooling, normalize, maxTokens, queryPrefix, documentPrefix, null, null, null, null, null);
  }
}
