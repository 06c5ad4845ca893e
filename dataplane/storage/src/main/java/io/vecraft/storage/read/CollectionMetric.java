package io.vecraft.storage.read;

import io.vecraft.index.vector.Metric;
import io.vecraft.journal.api.Manhattan;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.Optional;

/** The metric of a collection, which the journal stores as text. */
public final class CollectionMetric {
  private CollectionMetric() {}

  /** The metric; one that only a later release knows is refused. */
  public static Metric of(CollectionDefinition collection) {
    return ifKnown(collection)
        .orElseThrow(() ->
            OlderProcess.doesNotKnow(
                "a process of the cluster",
                "metric " + collection.getMetric() + " of collection " + collection.getName()));
  }

  /** The metric of a named vector; one that only a later release knows is refused. */
  public static Metric of(VectorDefinition vector) {
    return ifKnown(vector.getMetric())
        .orElseThrow(() ->
            OlderProcess.doesNotKnow("a process of the cluster", "metric " + vector.getMetric()));
  }

  /** The metric, unless only a later release knows it. */
  public static Optional<Metric> ifKnown(CollectionDefinition collection) {
    return ifKnown(collection.getMetric());
  }

  /** The metric of that name, unless only a later release knows it. */
  public static Optional<Metric> ifKnown(String name) {
    return switch (name) {
      case "cosine", "" -> Optional.of(Metric.COSINE);
      case "dot" -> Optional.of(Metric.DOT);
      case "l2" -> Optional.of(Metric.L2);
      case Manhattan.NAME -> Optional.of(Metric.L1);
      default -> Optional.empty();
    };
  }

  /** The score that searches report for a distance: larger is nearer. */
  public static float score(Metric metric, float distance) {
    return switch (metric) {
      case COSINE -> 1 - distance;
      case DOT -> -distance;
      case L2, L1 -> 1 / (1 + distance);
    };
  }

  /**
   * Orders two hits, the better one first. Rounding gives one score to several small distances, so
   * these decide among equal scores; NaN stands for no distance.
   */
  public static int compare(float score, float distance, float otherScore, float otherDistance) {
    if (score != otherScore) {
      return Float.compare(otherScore, score);
    }
    return distance == otherDistance ? 0 : Float.compare(distance, otherDistance);
  }

  /** A distance in the range of its metric, which rounding may leave by a little. */
  public static float inRange(Metric metric, float distance) {
    return metric == Metric.COSINE ? Math.clamp(distance, 0f, 2f) : distance;
  }
}
