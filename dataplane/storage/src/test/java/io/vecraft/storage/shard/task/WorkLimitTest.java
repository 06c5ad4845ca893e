package io.vecraft.storage.shard.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.StateProbe;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A round on a thread that serves connections gives the usual results, or none. */
class WorkLimitTest {
  private static final Map<String, TextField> TEXT =
      Map.of("text", TextShards.language("").toBuilder().setSpellings(true).build());
  private static final int RECORDS = 500;

  private final Deadline deadline = Deadline.afterMillis(600_000);
  private final ShardState shard =
      ShardState.create(
          new ShardId(1, 0),
          ShardShape.of(
              CollectionDefinition.newBuilder().setDimension(2).putAllTextFields(TEXT).build()));

  @AfterEach
  void close() {
    shard.close();
  }

  @Test
  void itNeverIndexes() {
    TextShards.apply(shard, 1, List.of(record("a", "red")));
    assertThat(atOnce(words("red"), Integer.MAX_VALUE)).isEmpty();
    assertThat(shard.text().backlog()).isOne();

    TaskResults waited = run(words("red"));
    assertThat(waited.getResults(0).getRanked().getIdsList()).containsExactly("a");
    assertThat(atOnce(words("red"), Integer.MAX_VALUE)).contains(waited);
  }

  @Test
  void thePostingsOfEndedVersionsCount() {
    TextShards.apply(
        shard, 1, IntStream.range(0, RECORDS).mapToObj(_ -> record("a", "red")).toList());
    TaskResults waited = run(words("red"));
    assertThat(atOnce(words("red"), WorkLimit.TERM + WorkLimit.ID + RECORDS)).contains(waited);
    assertThat(atOnce(words("red"), WorkLimit.TERM + WorkLimit.ID + RECORDS / 2)).isEmpty();
  }

  @Test
  void mergingCompletionsCountsAndEndsAtTheDeadline() {
    TextShards.apply(
        shard, 1, IntStream.range(0, RECORDS).mapToObj(i -> record("id" + i, "red" + i)).toList());
    TextQuery.Builder query = TextShards.query(TEXT, "").toBuilder();
    query.getFieldsBuilder(0).addGroupsBuilder().setPrefix("re");
    ShardTasks tasks =
        ShardTasks.newBuilder().addTasks(ShardTask.newBuilder().setTextStatistics(query)).build();
    TaskResults waited = run(tasks);

    assertThat(waited.getResults(0).getTextStatistics().getFields(0).getDocumentFrequencies(0))
        .isEqualTo(RECORDS);
    assertThat(atOnce(tasks, Integer.MAX_VALUE)).contains(waited);
    assertThat(atOnce(tasks, RECORDS)).isEmpty();
    assertThatThrownBy(
            () -> new TextTasks(shard, 1, Deadline.afterMillis(0)).textStatistics(query.build()))
        .hasMessageContaining("searching the text index");
  }

  @Test
  void tiesAtTheCutCount() {
    TextShards.apply(
        shard, 1, IntStream.range(0, RECORDS).mapToObj(i -> record("id" + i, "red")).toList());
    TaskResults waited = run(words("red"));
    assertThat(atOnce(words("red"), Integer.MAX_VALUE)).contains(waited);
    assertThat(atOnce(words("red"), WorkLimit.TERM + 2 * RECORDS)).isEmpty();

    assertThat(atOnce(nearest(RECORDS), Integer.MAX_VALUE)).contains(run(nearest(RECORDS)));
    assertThat(atOnce(nearest(10), Integer.MAX_VALUE)).isEmpty();
  }

  @Test
  void theRowsOfATenantCountAndAreNotIndexedInBulk() {
    TextShards.apply(
        shard,
        1,
        IntStream.range(0, 4 * RECORDS)
            .mapToObj(i -> record((i < 2 ? "small/" : "large/") + i, i < 4 ? "red" : "blue"))
            .toList());
    run(words("red"));
    assertThat(atOnce("small", 200_000)).isEmpty();
    assertThat(StateProbe.indexesTenants(shard)).isFalse();

    TaskResults waited = new TenantReads(shard, "small", 1, deadline).run(words("red"));
    assertThat(waited.getResults(0).getRanked().getIdsList()).containsExactly("0", "1");
    assertThat(atOnce("small", 2 * WorkLimit.TERM)).contains(waited);
    assertThat(atOnce("large", 2 * WorkLimit.TERM)).isEmpty();
    assertThat(atOnce("large", 200_000)).isPresent();
  }

  private Optional<TaskResults> atOnce(String tenant, int postingsMax) {
    return TenantReads.runAtOnce(shard, tenant, words("red"), 1, deadline, postingsMax);
  }

  @Test
  void theBytesOfRecordsCount() {
    TextShards.apply(shard, 1, List.of(record("a", "x".repeat(8_000))));
    ShardTasks.Builder tasks = ShardTasks.newBuilder();
    tasks.addTasksBuilder().getFetchBuilder().addIds("a").setMetadata(true);
    assertThat(atOnce(tasks.build(), 2_000)).contains(run(tasks.build()));
    assertThat(atOnce(tasks.build(), 500)).isEmpty();
  }

  private static ByteString vector() {
    return Floats.bytes(new float[] {1, 2});
  }

  private static Operation record(String id, String text) {
    Operation.Builder upsert = TextShards.upsert(id, "{\"text\":\"" + text + "\"}").toBuilder();
    upsert.getUpsertBuilder().setVector(vector());
    return upsert.build();
  }

  private static ShardTasks words(String words) {
    ShardTask.Builder task = ShardTask.newBuilder();
    task.getTextBuilder().setQuery(TextShards.query(TEXT, words)).setLimit(10);
    return ShardTasks.newBuilder().addTasks(task).build();
  }

  private static ShardTasks nearest(int limit) {
    ShardTask.Builder task = ShardTask.newBuilder();
    task.getNearestBuilder()
        .setLimit(limit)
        .getQueryBuilder()
        .getVectorBuilder()
        .setDense(vector());
    return ShardTasks.newBuilder().addTasks(task).build();
  }

  private TaskResults run(ShardTasks tasks) {
    return new TaskRunner(shard, new ShardReads(shard), 1, deadline).run(tasks);
  }

  private Optional<TaskResults> atOnce(ShardTasks tasks, int postingsMax) {
    return TaskRunner.runAtOnce(shard, tasks, 1, deadline, postingsMax);
  }
}
