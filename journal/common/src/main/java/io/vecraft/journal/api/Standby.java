package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.EmbeddingColumn;
import io.vecraft.proto.journal.StandbyEmbedding;
import java.util.Optional;

/**
 * The second embedding of a collection, and which of the two a read uses.
 *
 * <p>Invariant: while there is a standby, a write that gives a record the serving vector gives it
 * the other too. So the records that lack it only get fewer, and a switch changes no record.
 */
public final class Standby {
  /** The number of a column that a read of the past asks for, and that is gone. */
  public static final int REMOVED = Integer.MAX_VALUE;

  private Standby() {}

  public static Optional<Embedding> of(CollectionDefinition definition) {
    StandbyEmbedding standby = definition.getStandby();
    return definition.hasStandby()
        ? Optional.of(new Embedding(standby.getJson(), standby.getColumn()))
        : Optional.empty();
  }

  /** Whether the standby is the only embedding, because the collection was created without one. */
  public static boolean isFirst(CollectionDefinition definition) {
    return definition.hasStandby() && definition.getEmbeddingJson().isEmpty();
  }

  /** The definition in which the two embeddings have changed places. */
  public static CollectionDefinition exchanged(CollectionDefinition definition) {
    Embedding former = Embedding.serving(definition);
    Embedding next = of(definition).orElseThrow();
    var changed =
        definition.toBuilder().setEmbeddingJson(next.json()).setEmbeddingColumn(next.column());
    if (isFirst(definition)) {
      return changed.clearStandby().build();
    }
    changed.getStandbyBuilder().setJson(former.json()).setColumn(former.column());
    return (next.isColumn() ? changed : changed.clearEmbeddingColumn()).build();
  }

  /** The definition with the dimension and the metric that serve. Replay needs the stored ones. */
  public static CollectionDefinition described(CollectionDefinition definition) {
    EmbeddingColumn column = definition.getEmbeddingColumn();
    return definition.hasEmbeddingColumn()
        ? definition.toBuilder()
            .setDimension(column.getDimension())
            .setMetric(column.getMetric())
            .build()
        : definition;
  }

  /** The timestamp from which on the serving embedding serves; 0 if it always has. */
  public static long lastSwitch(CollectionDefinition definition) {
    return definition.getSwitchesCount() == 0
        ? 0
        : definition.getSwitchesList().getLast().getStamp();
  }

  /** The definition of a SYSTEM record, with that record's timestamp for what it brings about. */
  public static CollectionDefinition stamped(CollectionDefinition definition, long stamp) {
    if (!definition.getStandby().getReady() && definition.getSwitchesCount() == 0) {
      return definition;
    }
    var stamped = definition.toBuilder();
    if (definition.getStandby().getReady() && definition.getStandby().getReadyStamp() == 0) {
      stamped.getStandbyBuilder().setReadyStamp(stamp);
    }
    stamped.getSwitchesBuilderList().stream()
        .filter(one -> one.getStamp() == 0)
        .forEach(one -> one.setStamp(stamp));
    return stamped.build();
  }

  /** Whether the default vector was replaced for good, so that shards need it no more. */
  public static boolean dropsDefaultVector(CollectionDefinition definition) {
    return definition.getSwitchesCount() > 0
        && Embedding.all(definition).stream().allMatch(Embedding::isColumn);
  }

  /**
   * The definition whose serving embedding is the one that a read uses; it may be {@link #REMOVED}.
   *
   * @param standby whether the read asks for the embedding that did not serve at its timestamp
   */
  public static CollectionDefinition seenAt(
      CollectionDefinition definition, long stamp, boolean standby) {
    int serving = definition.getEmbeddingColumn().getNumber();
    int served =
        stamp >= lastSwitch(definition)
            ? serving
            : definition.getSwitchesList().stream()
                .filter(one -> one.getStamp() > stamp)
                .findFirst()
                .orElseThrow()
                .getFromColumn();
    if (standby) {
      requireReady(definition, stamp);
      return served == serving ? exchanged(definition) : definition;
    }
    if (served == serving) {
      return definition;
    }
    if (served == 0 && definition.getDimension() == 0) {
      // The collection had no embedding yet.
      return definition.toBuilder()
          .clearStandby()
          .clearEmbeddingJson()
          .clearEmbeddingColumn()
          .build();
    }
    return of(definition).filter(other -> other.column().getNumber() == served).isPresent()
        ? exchanged(definition)
        : definition.toBuilder()
            .clearStandby()
            .setEmbeddingColumn(
                Embedding.serving(definition).column().toBuilder()
                    .setNumber(REMOVED)
                    .clearPassages())
            .build();
  }

  private static void requireReady(CollectionDefinition definition, long stamp) {
    String name = definition.getName();
    if (!definition.hasStandby()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "collection " + name + " has no standby embedding",
          "standby");
    }
    if (!definition.getStandby().getReady()) {
      throw new VecraftException(
          ErrorCode.NOT_READY,
          "the standby embedding of collection " + name + " is still being filled",
          "standby");
    }
    if (stamp < definition.getStandby().getReadyStamp()) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "the standby embedding of collection " + name + " was not ready at that moment",
          "as_of");
    }
  }

  public static boolean isRemoved(CollectionDefinition seen) {
    return seen.getEmbeddingColumn().getNumber() == REMOVED;
  }

  /** Returns a result of {@link #seenAt}; {@code snapshot_expired} if its vectors are gone. */
  public static CollectionDefinition requireKept(CollectionDefinition seen) {
    if (isRemoved(seen)) {
      throw new VecraftException(
          ErrorCode.SNAPSHOT_EXPIRED,
          "the embedding that collection %s had at that moment was removed with its vectors; its words and metadata can still be read"
              .formatted(seen.getName()),
          "as_of");
    }
    return seen;
  }
}
