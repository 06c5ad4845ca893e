package io.vecraft.storage.read;

import java.util.List;
import java.util.Optional;

/**
 * Hits of one shard, nearest first.
 *
 * @param hits at most k; fewer only when fewer match
 * @param exact whether the answer is exact
 * @param strategy what the planner chose: {@code graph}, {@code graph_filtered}, {@code scan}, ...
 * @param visited vectors that were compared
 * @param estimates in place of the hits; see {@link RecordReader#searchOrEstimate}
 */
public record SearchHits(
    List<Hit> hits, boolean exact, String strategy, long visited, Optional<Estimates> estimates) {

  /** Hits that were read. */
  public SearchHits(List<Hit> hits, boolean exact, String strategy, long visited) {
    this(hits, exact, strategy, visited, Optional.empty());
  }

  /**
   * What the codes say of the hits.
   *
   * @param distances ascending
   * @param error by how much one is taken to be wrong at most
   */
  public record Estimates(List<Float> distances, float error) {}

  /**
   * One hit.
   *
   * @param record with what was asked to be included
   * @param distance smaller is nearer: 1 - cosine, negated dot product, Euclidean distance
   */
  public record Hit(RecordView record, float distance) {}
}
