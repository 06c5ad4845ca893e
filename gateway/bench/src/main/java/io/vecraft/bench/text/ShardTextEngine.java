package io.vecraft.bench.text;

import com.google.protobuf.ByteString;
import io.vecraft.bench.data.GeneratedTexts;
import io.vecraft.common.Deadline;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.TextView;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.task.TaskRunner;
import java.util.List;

/** One shard with a text field: statistics of the visible records, visibility, ids and ties. */
final class ShardTextEngine implements TextEngine {
  private static final String FIELD = "text";
  private static final TextField DEFINITION =
      TextField.newBuilder().setRevision(Analysis.REVISION).build();
  private static final long DEADLINE_MS = 600_000;

  private final ShardState shard =
      ShardState.create(
          new ShardId(1, 0),
          ShardShape.of(
              CollectionDefinition.newBuilder().putTextFields(FIELD, DEFINITION).build()));
  private final ShardReads reads = new ShardReads(shard);

  /** Opens the index, which also keeps Lucene from logging its start. */
  ShardTextEngine() {
    refresh();
  }

  @Override
  public void write(String id, String text, boolean isNew) {
    var record = Record.newBuilder().setStamp(shard.appliedStamp() + 1);
    record
        .addOperationsBuilder()
        .getUpsertBuilder()
        .setId(id)
        .setMetadata(ByteString.copyFromUtf8("{\"" + FIELD + "\":\"" + text + "\"}"));
    shard.apply(record.build(), List.of(0), new int[0]);
    if (shard.text().isOverloaded()) {
      shard.text().follow(/* wait= */ true);
    }
  }

  /** A read catches up. */
  @Override
  public void refresh() {
    var unused = search("", 1);
  }

  @Override
  public List<Float> search(String words, int k) {
    var tasks = ShardTasks.newBuilder();
    tasks
        .addTasksBuilder()
        .getTextBuilder()
        .setLimit(k)
        .getQueryBuilder()
        .addFieldsBuilder()
        .setField(FIELD)
        .setDefinition(DEFINITION)
        .addAllTerms(Analysis.DEFAULT.rankingTerms(words));
    return new TaskRunner(shard, reads, shard.appliedStamp(), Deadline.afterMillis(DEADLINE_MS))
        .run(tasks.build())
        .getResults(0)
        .getRanked()
        .getScoresList();
  }

  @Override
  public int segments() {
    return size().segments();
  }

  /**
   * The bound of docs/operations/sizing.md, if the stored and ended versions have so many words.
   */
  long bytesByFormula(long versions, long words) {
    return 12 * versions + 4 * words + size().terms() * (12 + GeneratedTexts.WORD_BYTES_MAX);
  }

  private TextView.Size size() {
    return shard.text().size(Deadline.afterMillis(DEADLINE_MS));
  }

  @Override
  public long bytes() {
    return shard.text().offHeapBytes();
  }

  @Override
  public void close() {
    shard.close();
  }
}
