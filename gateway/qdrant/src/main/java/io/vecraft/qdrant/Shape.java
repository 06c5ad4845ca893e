package io.vecraft.qdrant;

import io.qdrant.client.grpc.Collections.Distance;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.Optional;
import java.util.function.Supplier;

/** The definition of a collection, by the names that Qdrant's clients use. For one thread. */
final class Shape {
  /** The name under which an unnamed multivector or sparse vector is stored. */
  static final String UNNAMED = "_unnamed";

  private final Supplier<Optional<CollectionState>> newest;
  private CollectionDefinition definition;
  private boolean refreshed;

  /**
   * The shape of that state.
   *
   * @param newest asks the journal for the collection
   */
  Shape(CollectionState state, Supplier<Optional<CollectionState>> newest) {
    this.definition = Standby.described(state.getDefinition());
    this.newest = newest;
  }

  CollectionDefinition definition() {
    return definition;
  }

  /** Its own name, also if it was asked for by an alias. */
  String name() {
    return definition.getName();
  }

  /** The engine's name of one of Qdrant's vectors. */
  String stored(String name) {
    return name.isEmpty() && hasUnnamed() ? UNNAMED : name;
  }

  /** Qdrant's name of one of the engine's vectors. */
  String shown(String stored) {
    return stored.equals(UNNAMED) && hasUnnamed() ? "" : stored;
  }

  private boolean hasUnnamed() {
    return definition.getDimension() == 0 && definition.containsVectors(UNNAMED);
  }

  /** The vector of one of Qdrant's names, if this process knows it. It never waits. */
  Optional<VectorDefinition> knownVector(String name) {
    if (name.isEmpty() && definition.getDimension() != 0) {
      return Optional.of(
          VectorDefinition.newBuilder()
              .setDimension(definition.getDimension())
              .setMetric(definition.getMetric())
              .build());
    }
    return Optional.ofNullable(definition.getVectorsMap().get(stored(name)));
  }

  /** The same, but asks the journal before it gives up: another gateway may have just added it. */
  Optional<VectorDefinition> vector(String name) {
    Optional<VectorDefinition> known = knownVector(name);
    if (known.isPresent() || refreshed) {
      return known;
    }
    refreshed = true;
    newest.get().ifPresent(state -> definition = Standby.described(state.getDefinition()));
    return knownVector(name);
  }

  VectorDefinition requireVector(String name) {
    return vector(name).orElseThrow(() -> QdrantErrors.noVector(name));
  }

  /** The distance of a vector; that of a sparse one is the dot product. */
  static Distance distance(VectorDefinition vector) {
    return switch (vector.getMetric()) {
      case "cosine" -> Distance.Cosine;
      case "l2" -> Distance.Euclid;
      case "l1" -> Distance.Manhattan;
      default -> Distance.Dot;
    };
  }
}
