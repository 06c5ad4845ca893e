package io.vecraft.journal.archive;

import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes what stays of the operations that a base leaves out: which request changed which record,
 * but not its vector and metadata. Not thread-safe.
 */
final class LineageWriter {
  private final ClusterArchive archive;
  private final int partition;
  private final int offsetsMax;

  private Optional<LogWriter> object = Optional.empty();
  private long first;

  /**
   * A writer that has written nothing.
   *
   * @param offsetsMax of an object, all of whose records its readers have
   */
  LineageWriter(ClusterArchive archive, int partition, int offsetsMax) {
    this.archive = archive;
    this.partition = partition;
    this.offsetsMax = offsetsMax;
  }

  /**
   * Adds operations of the next record that has any.
   *
   * @param leftOut may be empty
   */
  void add(Record record, List<Operation> leftOut) {
    if (leftOut.isEmpty()) {
      return;
    }
    if (object.isPresent() && record.getOffset() - first >= offsetsMax) {
      end();
    }
    if (object.isEmpty()) {
      first = record.getOffset();
      object = Optional.of(archive.sparseWriter(partition, first));
    }
    LogWriter writer = object.get();
    var stripped = new ArrayList<Operation>();
    leftOut.forEach(operation -> stripped.add(stripped(operation)));
    writer.add(record.toBuilder().clearOperations().addAllOperations(stripped).build());
    if (writer.size() >= PartitionArchiver.OBJECT_BYTES) {
      end();
    }
  }

  private static Operation stripped(Operation operation) {
    Operation.Builder stripped =
        Operation.newBuilder()
            .setCollectionId(operation.getCollectionId())
            .setShard(operation.getShard());
    switch (operation.getKindCase()) {
      case UPSERT -> {
        Upsert upsert = operation.getUpsert();
        stripped.setUpsert(
            Upsert.newBuilder()
                .setIdBytes(upsert.getIdBytes())
                .setPrecondition(upsert.getPrecondition()));
      }
      case PATCH -> {
        Patch patch = operation.getPatch();
        stripped.setPatch(
            Patch.newBuilder()
                .setIdBytes(patch.getIdBytes())
                .setPrecondition(patch.getPrecondition()));
      }
      case TRANSACTION_OUTCOME -> stripped.setTransactionOutcome(operation.getTransactionOutcome());
      default -> stripped.setDelete(operation.getDelete());
    }
    return stripped.build();
  }

  /** Ends the last object. */
  void end() {
    object.ifPresent(writer -> archive.writeLineage(partition, writer.finish()));
    object = Optional.empty();
  }
}
