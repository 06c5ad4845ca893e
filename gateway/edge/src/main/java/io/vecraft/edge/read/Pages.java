package io.vecraft.edge.read;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import java.util.List;
import java.util.Optional;

/**
 * The answer to searches or query trees.
 *
 * @param pages one for each of them, in their order
 * @param info of all together
 * @param warnings each names a field of the client's request
 * @param shape which numbers the hits show
 */
public record Pages(
    List<QueryPage> pages,
    ConsistencyInfo consistency,
    SearchInfo info,
    List<Warning> warnings,
    Shape shape) {
  /** The numbers that a hit shows besides its score. */
  public enum Shape {
    /** The score in each source. */
    QUERY,
    /** These, and the distance. */
    SEARCH,
    /** The distance alone. */
    PLAIN_SEARCH
  }

  /**
   * The answer in the terms of the request.
   *
   * @param strategy is reported in place of that of the shards
   */
  public static Pages of(QueryAnswer answer, Shape shape, Optional<String> strategy) {
    SearchInfo info = answer.info();
    if (strategy.isPresent()) {
      info = new SearchInfo(info.exact(), strategy.get(), info.visited(), info.tookMicros());
    }
    return new Pages(answer.pages(), answer.consistency(), info, answer.warnings(), shape);
  }

  /** The distance of a search's hit to its vector; NaN if one of the two has no dense vector. */
  public static float distance(QueryHit hit) {
    if (hit.hasDistance()) {
      return hit.getDistance();
    }
    boolean ofSource = hit.getScoresCount() == 1 && hit.getScores(0).hasDistance();
    return ofSource ? hit.getScores(0).getDistance() : Float.NaN;
  }
}
