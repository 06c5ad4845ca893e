package io.vecraft.storage.shard.task;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.sparse.SparseEntries;
import io.vecraft.proto.storage.SparseStatistics;

/**
 * A sparse query as the postings take it.
 *
 * @param indices ascending
 * @param weights one for each index
 */
record SparseQuery(int[] indices, double[] weights) {
  /** The values as they are. */
  static SparseQuery of(SparseEntries query) {
    double[] weights = new double[query.values().length];
    for (int i = 0; i < weights.length; i++) {
      weights[i] = query.values()[i];
    }
    return new SparseQuery(query.indices(), weights);
  }

  /** Each value multiplied by the inverse document frequency of its index, as in BM25. */
  static SparseQuery withIdf(SparseEntries query, SparseStatistics statistics) {
    if (statistics.getDocumentFrequenciesCount() != query.indices().length) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT, "the statistics are not those of the query", "statistics");
    }
    SparseQuery weighted = of(query);
    for (int i = 0; i < weighted.weights.length; i++) {
      long frequency = statistics.getDocumentFrequencies(i);
      double odds = (statistics.getDocuments() - frequency + 0.5) / (frequency + 0.5);
      // Math.log may differ between processors, and replicas must agree.
      weighted.weights[i] *= StrictMath.log(1 + odds);
    }
    return weighted;
  }
}
