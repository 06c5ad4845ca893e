package io.vecraft.storage.read;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The named vectors of a record or of a patch, as a list. */
public final class NamedVectors {
  /** The name of the vector that a collection's own dimension and metric define. */
  public static final String DEFAULT = "";

  private NamedVectors() {}

  /**
   * The size of a value for quotas: four bytes for each number and each sparse index; none for
   * passages.
   */
  public static long valueBytes(NamedVector vector) {
    return vector.getDense().size()
        + (long) vector.getSparse().getIndicesCount() * (Integer.BYTES + Float.BYTES)
        + vector.getMultiList().stream().mapToLong(ByteString::size).sum();
  }

  /** In the order of their names. */
  public static List<NamedVector> sorted(List<NamedVector> vectors) {
    return vectors.stream().sorted(Comparator.comparing(NamedVector::getName)).toList();
  }

  /** The one of that name; in a patch it may have no value. */
  public static Optional<NamedVector> find(List<NamedVector> vectors, String name) {
    for (NamedVector vector : vectors) {
      if (vector.getName().equals(name)) {
        return Optional.of(vector);
      }
    }
    return Optional.empty();
  }

  /** What a record has after a patch, in the order of the names. */
  public static List<NamedVector> patched(List<NamedVector> before, List<NamedVector> changes) {
    var after = new TreeMap<String, NamedVector>();
    before.forEach(vector -> after.put(vector.getName(), vector));
    changes.forEach(vector -> after.put(vector.getName(), vector));
    return after.values().stream().filter(vector -> VectorKind.of(vector).isPresent()).toList();
  }

  /** The vectors without the default one. */
  public static List<NamedVector> named(List<NamedVector> vectors) {
    return vectors.stream().filter(vector -> !vector.getName().equals(DEFAULT)).toList();
  }

  /** The vectors without the columns of embeddings. */
  public static List<NamedVector> listed(List<NamedVector> vectors) {
    return vectors.isEmpty()
        ? vectors
        : vectors.stream().filter(vector -> !Embedding.namesColumn(vector.getName())).toList();
  }
}
