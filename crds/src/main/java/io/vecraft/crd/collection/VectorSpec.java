package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * The vectors of a collection.
 *
 * @param dimension components of each
 * @param metric distance function
 * @param encoding representation in memory
 */
@ValidationRule(
    value = "self.metric == oldSelf.metric && self.encoding == oldSelf.encoding",
    message =
        "metric and encoding cannot be changed: create another collection and write the"
            + " records to it")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VectorSpec(
    @Required @Min(1) @Max(65536) @JsonPropertyDescription("Number of components of each vector.")
        int dimension,
    @Default("cosine") @JsonPropertyDescription("Distance function: cosine, dot or l2.")
        Metric metric,
    @Default("float32") @JsonPropertyDescription("Representation in memory: float32 or lvq8.")
        Encoding encoding) {

  public VectorSpec {
    metric = metric == null ? Metric.COSINE : metric;
    encoding = encoding == null ? Encoding.FLOAT32 : encoding;
  }
}
