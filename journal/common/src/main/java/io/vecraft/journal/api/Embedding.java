package io.vecraft.journal.api;

import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.EmbeddingColumn;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An embedding of a collection, and where shards keep its vectors.
 *
 * @param json its settings; empty in a collection that embeds nothing
 * @param column has the number 0 for the default vector, which holds one vector for each record
 */
public record Embedding(String json, EmbeddingColumn column) {
  /** The kind of a column among the {@link #storedVectors}. */
  public static final String KIND = "passages";

  /** No name that a client may give a vector has a control character. */
  private static final String PREFIX = "\u0001";

  /**
   * Among the vectors of a record, it marks that the record's vector was made of a text that has
   * been removed since. Without it, a vector without a text is the caller's own.
   */
  public static final NamedVector OUTLIVED_TEXT =
      NamedVector.newBuilder()
          .setName(PREFIX + "outlived")
          .setSparse(SparseVector.newBuilder().addIndices(0).addValues(1))
          .build();

  /** Whether that is the name of {@link #OUTLIVED_TEXT}. */
  public static boolean namesMark(String name) {
    return name.equals(OUTLIVED_TEXT.getName());
  }

  /** The embedding that the name {@code ""} stands for. */
  public static Embedding serving(CollectionDefinition definition) {
    return new Embedding(
        definition.getEmbeddingJson(),
        definition.hasEmbeddingColumn()
            ? definition.getEmbeddingColumn()
            : EmbeddingColumn.newBuilder()
                .setDimension(definition.getDimension())
                .setMetric(definition.getMetric())
                .build());
  }

  /** The embeddings that every write computes, the serving one first. */
  public static List<Embedding> all(CollectionDefinition definition) {
    if (Standby.isFirst(definition)) {
      return List.of(Standby.of(definition).orElseThrow());
    }
    if (definition.hasStandby()) {
      return List.of(serving(definition), Standby.of(definition).orElseThrow());
    }
    return definition.getEmbeddingJson().isEmpty() ? List.of() : List.of(serving(definition));
  }

  /** Whether writes compute any embedding. */
  public static boolean isComputed(CollectionDefinition definition) {
    return !definition.getEmbeddingJson().isEmpty() || definition.hasStandby();
  }

  /** Whether any embedding has a column. */
  public static boolean hasColumns(CollectionDefinition definition) {
    return isComputed(definition) && all(definition).stream().anyMatch(Embedding::isColumn);
  }

  /** The named vectors of a shard: those of the definition, and the columns. */
  public static Map<String, VectorDefinition> storedVectors(CollectionDefinition definition) {
    if (!hasColumns(definition)) {
      return definition.getVectorsMap();
    }
    var stored = new HashMap<>(definition.getVectorsMap());
    all(definition).stream()
        .filter(Embedding::isColumn)
        .forEach(one -> stored.put(one.name(), one.stored()));
    return stored;
  }

  /** The name under which shards have the vector that a request names. */
  public static String storedName(String name, CollectionDefinition definition) {
    return name.isEmpty() ? nameOf(Standby.requireKept(definition).getEmbeddingColumn()) : name;
  }

  /**
   * Equal for two definitions if vectors that were made for one fit the other. Without columns it
   * is the settings, which earlier releases compare.
   */
  public static String key(CollectionDefinition definition) {
    return hasColumns(definition) || definition.getSwitchesCount() > 0
        ? Standby.lastSwitch(definition)
            + all(definition).stream()
                .map(one -> one.json + one.name())
                .collect(Collectors.joining())
        : definition.getEmbeddingJson();
  }

  public static boolean namesColumn(String name) {
    return name.startsWith(PREFIX);
  }

  /** The name of a vector that, in filters, those records have which wait for a column's value. */
  public static String pendingName(String column) {
    return PREFIX + column;
  }

  /** The column of a {@link #pendingName}. */
  public static Optional<String> pendingColumn(String name) {
    return name.startsWith(PREFIX + PREFIX)
        ? Optional.of(name.substring(PREFIX.length()))
        : Optional.empty();
  }

  /** The value of a record that waits for the vectors of its text in a column. */
  public static NamedVector pending(String column) {
    return NamedVector.newBuilder().setName(column).setPending(true).build();
  }

  private static String nameOf(EmbeddingColumn column) {
    return column.getNumber() == 0 ? "" : PREFIX + column.getNumber();
  }

  /** The name of its values in the journal and in shards. */
  public String name() {
    return nameOf(column);
  }

  public boolean isColumn() {
    return column.getNumber() != 0;
  }

  /** Its entry among the {@link #storedVectors}. */
  public VectorDefinition stored() {
    return vector().toBuilder().setKind(KIND).setSinceStamp(column.getSinceStamp()).build();
  }

  /** What each of its vectors is. */
  public VectorDefinition vector() {
    return VectorDefinition.newBuilder()
        .setDimension(column.getDimension())
        .setMetric(column.getMetric())
        .build();
  }

  /** The value with one vector that was not made of the record's text; none for no bytes. */
  public NamedVector own(ByteString vector) {
    var value = NamedVector.newBuilder().setName(name());
    return isColumn() && !vector.isEmpty()
        ? value.addPassages(PassageVector.newBuilder().setVector(vector)).build()
        : value.setDense(vector).build();
  }

  /**
   * The vector that stands for a value: that of its first passage. It is empty if there is none.
   */
  public static ByteString firstVector(NamedVector value) {
    return value.getPassagesCount() == 0 ? value.getDense() : value.getPassages(0).getVector();
  }

  /** Whether a value has the passages of its record's text. */
  public static boolean isOfText(NamedVector value) {
    return value.getPassagesCount() > 0 && value.getPassages(0).getEnd() > 0;
  }
}
