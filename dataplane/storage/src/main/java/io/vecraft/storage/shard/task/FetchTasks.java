package io.vecraft.storage.shard.task;

import com.google.common.collect.Lists;
import com.google.protobuf.UnsafeByteOperations;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.Projection;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.FetchedRecords;
import io.vecraft.proto.storage.PassageChoice;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.proto.storage.VersionsTask;
import io.vecraft.storage.read.AnswerSize;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.LargeRecords;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.VersionTable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the records that one round of a query asks for, up to the {@link AnswerSize}. */
final class FetchTasks {
  private final ShardReads reads;
  private final long asOf;
  private final WorkLimit limit;
  private final Function<PassageChoice, Optional<BestPassages>> passages;
  private long bytes;

  FetchTasks(
      ShardReads reads,
      long asOf,
      WorkLimit limit,
      Function<PassageChoice, Optional<BestPassages>> passages) {
    this.passages = passages;
    this.limit = limit;
    this.reads = reads;
    this.asOf = asOf;
  }

  /** The row of each record; {@link VersionTable#NONE} for one that does not exist. */
  int[] rows(List<String> ids) {
    int[] rows = new int[ids.size()];
    Arrays.setAll(rows, i -> reads.visibleRow(ids.get(i).getBytes(StandardCharsets.UTF_8), asOf));
    return rows;
  }

  FetchedRecords versions(VersionsTask task) {
    return reads.versions(task, asOf);
  }

  FetchedRecords fetch(FetchTask task, int[] rows) {
    var include = new Include(task.getMetadata(), task.getVectors());
    Projection fields =
        Projection.of(
            Lists.transform(task.getFieldsList(), path -> new FieldPath(path.getKeysList())));
    var found = FetchedRecords.newBuilder();
    var large = new LargeRecords();
    Optional<BestPassages> best =
        task.hasPassages() ? passages.apply(task.getPassages()) : Optional.empty();
    // One record at a time, because the whole list might not fit into the heap.
    for (int row : rows) {
      if (row == VersionTable.NONE) {
        continue;
      }
      RecordView view = reads.view(row, include);
      limit.spend((view.metadata().length + view.vectorBytes()) / WorkLimit.RECORD_BYTES);
      StoredRecord record = record(view, task, fields);
      if (best.isPresent()) {
        limit.requireNone();
        record = record.toBuilder().addAllPassages(best.get().in(row)).build();
      }
      if (task.getOnlyLargeCount()) {
        large.admit(view, "k");
      } else {
        bytes += record.getSerializedSize();
        AnswerSize.check(bytes);
      }
      found.addRecords(record);
    }
    return found.build();
  }

  private static StoredRecord record(RecordView view, FetchTask task, Projection fields) {
    var record =
        StoredRecord.newBuilder()
            .setId(view.id())
            .setVersion(view.version())
            .setMetadata(UnsafeByteOperations.unsafeWrap(fields.apply(view.metadata())));
    if (task.getOnlyVector().isEmpty() && view.vector().length > 0) {
      record.setVector(Floats.bytes(view.vector()));
    }
    for (NamedVector vector : view.vectors()) {
      if (!task.hasOnlyVector() || vector.getName().equals(task.getOnlyVector())) {
        // A query needs one vector of a record, and a hit shows one.
        record.addVectors(
            vector.getPassagesCount() == 0
                ? vector
                : vector.toBuilder()
                    .clearPassages()
                    .setDense(Embedding.firstVector(vector))
                    .build());
      }
    }
    return record.build();
  }
}
