package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;

/**
 * The feature level that each operation needs. A partition's level is replicated state, raised by a
 * logged operation once every process supports it; below it an operation is refused, so that no
 * process meets one that its program does not know. SYSTEM is raised first, and every process reads
 * it, so its level is that of the database.
 *
 * <table>
 *   <caption>Levels</caption>
 *   <tr><td>1</td><td>records with one vector, metadata and text; transactions; collections; keys;
 *       replicas on storage nodes; nodes that leave; the journal's own nodes; more partitions, and nodes
 *       of their own</td></tr>
 *   <tr><td>2</td><td>definitions with the layout {@code auto}</td></tr>
 * </table>
 */
public final class FeatureLevels {
  /** The level of an empty log, and of a process that reports none. */
  public static final int FIRST = 1;

  public static final int AUTO_LAYOUT = 2;

  /** The highest level that this program knows. */
  public static final int SUPPORTED = AUTO_LAYOUT;

  /** Of what is declared and has no meaning yet: named vectors, expiry, encryption at rest. */
  private static final int LATER = SUPPORTED + 1;

  private FeatureLevels() {}

  /** The level that a field of a message stands for: the first releases set none. */
  public static int reported(int field) {
    return Math.max(FIRST, field);
  }

  /** The smallest level at which {@code operation} may be decided; unsigned. */
  public static int minimum(Operation operation) {
    return switch (operation.getKindCase()) {
      case RAISE_FEATURE_LEVEL -> operation.getRaiseFeatureLevel().getLevel();
      case CREATE_COLLECTION -> minimum(operation.getCreateCollection().getDefinition());
      case ALTER_COLLECTION -> minimum(operation.getAlterCollection().getDefinition());
      case UPSERT -> minimum(operation.getUpsert());
      default -> FIRST;
    };
  }

  /** The smallest level at which a collection may have this definition. */
  public static int minimum(CollectionDefinition definition) {
    return AutoLayout.isChosen(definition) ? AUTO_LAYOUT : FIRST;
  }

  private static int minimum(Upsert upsert) {
    boolean later =
        upsert.getNamedVectorsCount() > 0
            || upsert.getExpiresAtMs() != 0
            || !upsert.getKeyId().isEmpty();
    return later ? LATER : FIRST;
  }

  /**
   * Requires that this program knows the kind and the level of each operation of a record.
   *
   * @throws VecraftException {@code conflict} if a later release has written it
   */
  public static void requireKnown(int partition, Record record) {
    for (int i = 0; i < record.getOperationsCount(); i++) {
      Operation operation = record.getOperations(i);
      if (operation.getKindCase() == Operation.KindCase.KIND_NOT_SET) {
        throw unknown(partition, record, "of an unknown kind");
      }
      int level = minimum(operation);
      if (Integer.compareUnsigned(level, SUPPORTED) > 0) {
        throw unknown(partition, record, "of feature level " + Integer.toUnsignedString(level));
      }
    }
  }

  private static VecraftException unknown(int partition, Record record, String what) {
    return new VecraftException(
        ErrorCode.CONFLICT,
        ("record %d of partition %d has an operation %s, and this program supports feature level"
                + " %d: use the version of Vecraft that wrote it, or a later one")
            .formatted(record.getOffset(), partition, what, SUPPORTED));
  }
}
