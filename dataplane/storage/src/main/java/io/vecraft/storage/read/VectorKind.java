package io.vecraft.storage.read;

import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.Locale;
import java.util.Optional;

/** What the values of a vector are. The ordinals are in checkpoints. */
public enum VectorKind {
  /** A fixed number of numbers. */
  DENSE,
  /** Numbers at some of 2^32 indices. */
  SPARSE,
  /** Any number of dense rows. */
  MULTI,
  /** A dense vector for each passage of a text; only the column of an embedding has this kind. */
  PASSAGES;

  /** The kind that a definition names; one that only a later release knows is refused. */
  public static VectorKind of(VectorDefinition definition) {
    return ifKnown(definition)
        .orElseThrow(() ->
            OlderProcess.doesNotKnow(
                "a process of the cluster", "vectors of kind " + definition.getKind()));
  }

  /** The kind that a definition names, unless only a later release knows it. */
  public static Optional<VectorKind> ifKnown(VectorDefinition definition) {
    return switch (definition.getKind()) {
      case "dense", "" -> Optional.of(DENSE);
      case "sparse" -> Optional.of(SPARSE);
      case "multi" -> Optional.of(MULTI);
      case Embedding.KIND -> Optional.of(PASSAGES);
      default -> Optional.empty();
    };
  }

  /** The kind of a value; empty if it has none. */
  public static Optional<VectorKind> of(NamedVector vector) {
    if (!vector.getDense().isEmpty()) {
      return Optional.of(DENSE);
    }
    if (vector.hasSparse()) {
      return Optional.of(SPARSE);
    }
    if (vector.getPassagesCount() > 0 || vector.getPending()) {
      return Optional.of(PASSAGES);
    }
    return vector.getMultiCount() > 0 ? Optional.of(MULTI) : Optional.empty();
  }

  /** The name in definitions and messages. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
