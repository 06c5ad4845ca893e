package io.vecraft.coordinator.query;

import io.vecraft.index.vector.Metric;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.storage.FilterValue;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A record in a list that all shards have contributed to.
 *
 * @param id of the record
 * @param score larger is better; NaN in a list that is ordered by fields alone
 * @param scores of the sources that found it
 * @param orderValue at which an order by each value has it; else without a value
 */
record Candidate(String id, float score, List<SourceScore> scores, FilterValue orderValue) {
  static final Comparator<Candidate> BEST_FIRST =
      (a, b) -> {
        int better = CollectionMetric.compare(a.score, a.distance(), b.score, b.distance());
        return better != 0 ? better : ValueOrder.IDS.compare(a.id, b.id);
      };

  Candidate(String id, float score, List<SourceScore> scores) {
    this(id, score, scores, FilterValue.getDefaultInstance());
  }

  static Candidate unscored(String id) {
    return new Candidate(id, Float.NaN, List.of());
  }

  /**
   * The records of the shards' lists, each with its score under the name of the source. Equally
   * good ones are ordered by id.
   *
   * @param metric present if the lists have distances
   */
  static List<Candidate> merged(List<TaskResult> shards, String source, Optional<Metric> metric) {
    var hits = new ArrayList<Candidate>();
    var score = SourceScore.newBuilder().setSource(source);
    for (TaskResult shard : shards) {
      RankedIds ranked = shard.getRanked();
      for (int i = 0; i < ranked.getIdsCount(); i++) {
        if (metric.isPresent()) {
          float distance = CollectionMetric.inRange(metric.get(), ranked.getDistances(i));
          // Adding 0 turns a negative zero into the zero that JSON and fusion expect.
          score.setDistance(distance).setScore(CollectionMetric.score(metric.get(), distance) + 0f);
        } else {
          score.setScore(ranked.getScores(i));
        }
        hits.add(new Candidate(ranked.getIds(i), score.getScore(), List.of(score.build())));
      }
    }
    hits.sort(BEST_FIRST);
    return hits;
  }

  Candidate withScore(float other) {
    return new Candidate(id, other, scores, orderValue);
  }

  Candidate at(FilterValue value) {
    return new Candidate(id, score, scores, value);
  }

  /** In the list of a node that {@linkplain Node#hasDistances has distances}. */
  float distance() {
    return scores.getLast().getDistance();
  }

  /** The same with the scores of further sources. */
  Candidate and(List<SourceScore> more) {
    var all = new ArrayList<>(scores);
    all.addAll(more);
    return new Candidate(id, score, all, orderValue);
  }
}
