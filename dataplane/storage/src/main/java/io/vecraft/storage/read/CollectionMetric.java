package io.vecraft.storage.read;

import io.vecraft.index.vector.Metric;
import io.vecraft.proto.journal.CollectionDefinition;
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

  /** The metric, unless only a later release knows it. */
  public static Optional<Metric> ifKnown(CollectionDefinition collection) {
    return switch (collection.getMetric()) {
      case "cosine", "" -> Optional.of(Metric.COSINE);
      case "dot" -> Optional.of(Metric.DOT);
      case "l2" -> Optional.of(Metric.L2);
      default -> Optional.empty();
    };
  }
}
