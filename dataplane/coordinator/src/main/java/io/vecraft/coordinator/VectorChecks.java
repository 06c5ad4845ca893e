package io.vecraft.coordinator;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.vector.Metric;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.rpc.WireBytes;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What holds for every vector that is written or searched for. */
public final class VectorChecks {
  /** Indices of a sparse vector. */
  public static final int SPARSE_ENTRIES_MAX = 65_536;

  /** Rows of a multivector. */
  public static final int MULTI_ROWS_MAX = 8_192;

  /** Numbers in all rows of a multivector. */
  public static final int MULTI_NUMBERS_MAX = 1 << 20;

  /** Squared norms up to here keep every distance between two vectors finite in float32. */
  private static final double SQUARED_NORM_MAX = Float.MAX_VALUE / 4;

  /** Cosine divides by the norm: below this its square is not a normal float32. */
  private static final double COSINE_SQUARED_NORM_MIN = Float.MIN_NORMAL;

  private VectorChecks() {}

  /**
   * Checks a vector against the default vector of a collection: dimension, finite numbers, a norm
   * that does not overflow, and with cosine one that is not zero, unless the collection allows
   * that.
   *
   * @param field path of the vector in the request
   */
  public static void check(float[] vector, CollectionDefinition collection, String field) {
    VectorDefinition serving = definition(NamedVectors.DEFAULT, collection, field);
    if (vector.length != serving.getDimension()) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "vector has %d dimensions, collection %s has %d"
              .formatted(vector.length, collection.getName(), serving.getDimension()),
          field);
    }
    Metric metric =
        collection.hasEmbeddingColumn()
            ? CollectionMetric.of(serving)
            : CollectionMetric.of(collection);
    checkNorm(vector, metric, collection.getAllowZeroVectors(), field);
  }

  /** Checks the vectors of a value of one of the collection's embeddings, which may have none. */
  public static void checkEmbedded(
      NamedVector value, CollectionDefinition collection, String field) {
    VectorDefinition definition =
        Embedding.all(collection).stream()
            .filter(one -> one.name().equals(value.getName()))
            .findFirst()
            .orElseThrow(() -> OtherEmbedding.error(collection.getName()))
            .vector();
    Stream.concat(
            Stream.of(value.getDense()).filter(row -> !row.isEmpty()),
            value.getPassagesList().stream().map(PassageVector::getVector))
        .forEach(row ->
            checkRow(
                row,
                NamedVector.getDefaultInstance(),
                definition,
                collection.getAllowZeroVectors(),
                field));
  }

  /**
   * The definition of one of a collection's vectors, the default one included.
   *
   * @throws VecraftException {@code invalid_argument} if the collection has none of that name
   */
  public static VectorDefinition definition(
      String name, CollectionDefinition collection, String field) {
    if (name.isEmpty() && (collection.getDimension() != 0 || collection.hasEmbeddingColumn())) {
      return Embedding.serving(Standby.requireKept(collection)).vector();
    }
    if (name.isEmpty() || !collection.containsVectors(name)) {
      throw unknown(name, collection, field);
    }
    return collection.getVectorsOrThrow(name);
  }

  private static VecraftException unknown(
      String name, CollectionDefinition collection, String field) {
    String missing = name.isEmpty() ? "default vector" : "vector named \"" + name + "\"";
    String others =
        collection.getVectorsCount() == 0
            ? "it has no named vectors"
            : "its named vectors are " + new TreeSet<>(collection.getVectorsMap().keySet());
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT,
        "collection %s has no %s; %s".formatted(collection.getName(), missing, others),
        field);
  }

  /**
   * Checks a value against the collection's vector of the same name.
   *
   * @param field path of the value in the request
   * @return the same value; the indices of a sparse one ascend
   */
  public static NamedVector checked(
      NamedVector vector, CollectionDefinition collection, String field) {
    VectorDefinition definition = definition(vector.getName(), collection, field);
    VectorKind kind = VectorKind.of(definition);
    int values =
        Integer.signum(vector.getDense().size())
            + (vector.hasSparse() ? 1 : 0)
            + Integer.signum(vector.getMultiCount());
    if (values != 1 || VectorKind.of(vector).orElseThrow() != kind) {
      throw new VecraftException(
          ErrorCode.INVALID_VECTOR,
          "%s is %s: its value must be %s".formatted(subject(vector), kind.text(), form(kind)),
          field);
    }
    boolean allowZero = collection.getAllowZeroVectors();
    switch (kind) {
      case DENSE -> {
        if (vector.getName().isEmpty() && vector.getDense().size() % Float.BYTES == 0) {
          check(WireBytes.floats(vector.getDense()), collection, field);
        } else {
          checkRow(vector.getDense(), vector, definition, allowZero, field);
        }
      }
      case MULTI -> checkRows(vector, definition, allowZero, field);
      case PASSAGES -> throw new IllegalStateException("no definition lists a column");
      case SPARSE -> {
        return vector.toBuilder().setSparse(sorted(vector.getSparse(), field)).build();
      }
    }
    return vector;
  }

  private static String subject(NamedVector vector) {
    return vector.getName().isEmpty() ? "the default vector" : "vector " + vector.getName();
  }

  private static String form(VectorKind kind) {
    return switch (kind) {
      case DENSE, PASSAGES -> "an array of numbers";
      case SPARSE -> "an object with indices and values";
      case MULTI -> "an array of one or more arrays of numbers";
    };
  }

  private static void checkRow(
      ByteString row,
      NamedVector vector,
      VectorDefinition definition,
      boolean allowZero,
      String field) {
    if (row.size() % Float.BYTES != 0) {
      throw new VecraftException(
          ErrorCode.INVALID_VECTOR,
          "%d bytes are not a whole number of float32 values".formatted(row.size()),
          field);
    }
    if (row.size() / Float.BYTES != definition.getDimension()) {
      throw new VecraftException(
          ErrorCode.DIMENSION_MISMATCH,
          "the value has %d dimensions, %s has %d"
              .formatted(row.size() / Float.BYTES, subject(vector), definition.getDimension()),
          field);
    }
    checkNorm(WireBytes.floats(row), CollectionMetric.of(definition), allowZero, field);
  }

  private static void checkRows(
      NamedVector vector, VectorDefinition definition, boolean allowZero, String field) {
    List<ByteString> rows = vector.getMultiList();
    int rowsMax = Math.min(MULTI_ROWS_MAX, MULTI_NUMBERS_MAX / definition.getDimension());
    if (rows.size() > rowsMax) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the multivector has %d rows, at most %d of %d dimensions are allowed"
              .formatted(rows.size(), rowsMax, definition.getDimension()),
          field);
    }
    for (int i = 0; i < rows.size(); i++) {
      checkRow(rows.get(i), vector, definition, allowZero, field + "[" + i + "]");
    }
  }

  private static SparseVector sorted(SparseVector sparse, String field) {
    int size = sparse.getIndicesCount();
    if (size != sparse.getValuesCount()) {
      throw new VecraftException(
          ErrorCode.INVALID_VECTOR,
          "the sparse vector has %d indices and %d values; each index needs one value"
              .formatted(size, sparse.getValuesCount()),
          field);
    }
    if (size > SPARSE_ENTRIES_MAX) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "the sparse vector has %d indices, at most %d are allowed"
              .formatted(size, SPARSE_ENTRIES_MAX),
          field);
    }
    float[] values = new float[size];
    long[] order = new long[size];
    for (int i = 0; i < size; i++) {
      values[i] = sparse.getValues(i);
      order[i] = Integer.toUnsignedLong(sparse.getIndices(i)) * SPARSE_ENTRIES_MAX + i;
    }
    checkNorm(values, Metric.DOT, true, field + ".values");
    Arrays.sort(order);
    var sorted = SparseVector.newBuilder();
    for (int i = 0; i < size; i++) {
      long index = order[i] / SPARSE_ENTRIES_MAX;
      int position = (int) (order[i] % SPARSE_ENTRIES_MAX);
      if (i > 0 && index == order[i - 1] / SPARSE_ENTRIES_MAX) {
        throw new VecraftException(
            ErrorCode.INVALID_VECTOR,
            "index %d appears more than once in the sparse vector".formatted(index),
            field + ".indices[" + position + "]");
      }
      sorted.addIndices((int) index).addValues(values[position]);
    }
    return sorted.build();
  }

  private static void checkNorm(float[] vector, Metric metric, boolean allowZero, String field) {
    double squared = 0;
    for (float x : vector) {
      squared += (double) x * x;
    }
    if (!(squared <= SQUARED_NORM_MAX)) {
      throw new VecraftException(
          ErrorCode.INVALID_VECTOR,
          Double.isFinite(squared)
              ? "the norm of the vector is too large for float32"
              : "the vector holds a number that is not finite",
          field);
    }
    if (metric == Metric.COSINE
        && squared < COSINE_SQUARED_NORM_MIN
        && !(allowZero && squared == 0)) {
      throw new VecraftException(
          ErrorCode.INVALID_VECTOR,
          squared == 0
              ? "a zero vector has no direction: cosine is not defined; a collection with allow_zero_vectors takes it"
              : "the norm of the vector is too small for cosine",
          field);
    }
  }
}
