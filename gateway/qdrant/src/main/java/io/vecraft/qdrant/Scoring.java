package io.vecraft.qdrant;

import io.vecraft.coordinator.query.Expressions;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.query.Expression;
import io.vecraft.proto.query.Expression.Kind;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryNode;
import io.vecraft.storage.read.VectorKind;

/** How Qdrant's score, and its threshold, follow from those of a node of the engine. */
enum Scoring {
  /** The engine's score. */
  SIMILARITY,
  /** The same, where a score that equals the threshold passes. */
  FUSED,
  /** The distance, smallest first. */
  DISTANCE,
  /** The root of the sum of the squared distances, whose negation is the engine's score. */
  SUMMED_EUCLID,
  /** The sum of the distances, whose negation is the engine's score. */
  SUMMED_MANHATTAN,
  /** Every point has the score 1. */
  UNRANKED;

  /** Of the points that are nearest to one value of that vector. */
  static Scoring of(VectorDefinition vector) {
    boolean multi = VectorKind.of(vector) == VectorKind.MULTI;
    return switch (Shape.distance(vector)) {
      case Euclid -> multi ? SUMMED_EUCLID : DISTANCE;
      case Manhattan -> multi ? SUMMED_MANHATTAN : DISTANCE;
      default -> SIMILARITY;
    };
  }

  boolean isSummed() {
    return this == SUMMED_EUCLID || this == SUMMED_MANHATTAN;
  }

  float score(QueryHit hit) {
    return switch (this) {
      case SIMILARITY, FUSED -> hit.getScore();
      case DISTANCE -> hit.getScores(hit.getScoresCount() - 1).getDistance();
      case SUMMED_EUCLID -> (float) Math.sqrt(Math.abs(hit.getScore()));
      case SUMMED_MANHATTAN -> Math.abs(hit.getScore());
      case UNRANKED -> 1;
    };
  }

  /** The same for a formula: the score of a point in the prefetch at that position. */
  Expression in(int prefetch) {
    Expression score = Expressions.indexed(Kind.SCORE, prefetch);
    Expression sum = Expressions.of(Kind.ABS, Expressions.EACH);
    return switch (this) {
      case SIMILARITY, FUSED, UNRANKED -> score;
      case DISTANCE -> Expressions.indexed(Kind.DISTANCE, prefetch);
      case SUMMED_EUCLID -> Expressions.of(Kind.BEST, score, Expressions.of(Kind.SQRT, sum));
      case SUMMED_MANHATTAN -> Expressions.of(Kind.BEST, score, sum);
    };
  }

  /** Leaves out the points whose score is not better than the threshold. */
  void limit(QueryNode.Builder node, float threshold) {
    switch (this) {
      case SIMILARITY -> node.setMinScore(Math.nextUp(threshold));
      case FUSED -> node.setMinScore(threshold);
      case DISTANCE -> node.setMaxDistance(Math.nextDown(threshold));
      case SUMMED_EUCLID -> node.setMinScore(Math.nextUp(-threshold * Math.abs(threshold)));
      case SUMMED_MANHATTAN -> node.setMinScore(Math.nextUp(-threshold));
      case UNRANKED -> throw new IllegalStateException("there is no score");
    }
  }
}
