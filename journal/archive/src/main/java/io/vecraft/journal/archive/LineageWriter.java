package io.vecraft.journal.archive;

import io.vecraft.journal.api.OperationEffect;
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
    return switch (OperationEffect.of(operation)) {
      case UPSERT -> {
        Upsert upsert = operation.getUpsert();
        yield stripped
            .setUpsert(
                Upsert.newBuilder()
                    .setIdBytes(upsert.getIdBytes())
                    .setPrecondition(upsert.getPrecondition()))
            .build();
      }
      case PATCH -> {
        Patch patch = operation.getPatch();
        yield stripped
            .setPatch(
                Patch.newBuilder()
                    .setIdBytes(patch.getIdBytes())
                    .setPrecondition(patch.getPrecondition()))
            .build();
      }
      case DELETE -> stripped.setDelete(operation.getDelete()).build();
      case EMBED -> stripped.setEmbed(operation.getEmbed().toBuilder().clearValue()).build();
      // Of the other kinds only the outcomes of transactions become lineage.
      case NONE -> stripped.setTransactionOutcome(operation.getTransactionOutcome()).build();
    };
  }

  /** Ends the last object. */
  void end() {
    object.ifPresent(writer -> archive.writeLineage(partition, writer.finish()));
    object = Optional.empty();
  }
}
