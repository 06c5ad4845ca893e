package io.vecraft.storage.shard.format;

import io.vecraft.index.vector.Metric;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.VectorKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the definition of a named vector means for a shard; it never changes. A checkpoint stores
 * it, because a node may open one before it has seen the definition.
 *
 * @param dimension of a dense vector, or of a row of a multivector
 * @param idf whether the indices of a sparse query are weighted by their rarity
 * @param since values up to this stamp belong to a dropped vector of the same name
 */
public record VectorShape(VectorKind kind, int dimension, Metric metric, boolean idf, long since) {
  private static final String KIND = "kind";
  private static final String DIMENSION = "dimension";
  private static final String METRIC = "metric";
  private static final String IDF = "idf";
  private static final String SINCE = "since";

  /** Empty for a kind that only a later release knows; its values need a later feature level. */
  public static Optional<VectorShape> of(VectorDefinition definition) {
    return VectorKind.ifKnown(definition)
        .map(kind ->
            new VectorShape(
                kind,
                Math.clamp(definition.getDimension(), 1, ShardShape.DIMENSION_MAX),
                CollectionMetric.ifKnown(definition.getMetric()).orElse(Metric.COSINE),
                definition.getWeighting().equals(IDF),
                definition.getSinceStamp()));
  }

  /** From a part that has its {@link #numbers}. */
  public static VectorShape of(Part part) {
    return new VectorShape(
        VectorKind.values()[(int) part.number(KIND)],
        (int) part.number(DIMENSION),
        Metric.values()[(int) part.number(METRIC)],
        part.number(IDF) != 0,
        part.numbers().getOrDefault(SINCE, 0L));
  }

  public Map<String, Long> numbers() {
    var numbers = new HashMap<String, Long>();
    numbers.put(KIND, (long) kind.ordinal());
    numbers.put(DIMENSION, (long) dimension);
    numbers.put(METRIC, (long) metric.ordinal());
    numbers.put(IDF, idf ? 1L : 0L);
    if (since != 0) {
      numbers.put(SINCE, since);
    }
    return numbers;
  }
}
