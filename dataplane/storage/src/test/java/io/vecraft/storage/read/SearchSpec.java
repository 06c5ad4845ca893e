package io.vecraft.storage.read;

import io.vecraft.common.Deadline;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.ShardTasks;
import java.util.Optional;

/**
 * A search of the default vector, as {@link TestSearch} builds it.
 *
 * @param scoreThreshold applied by a coordinator, not by a shard
 */
public record SearchSpec(NearestTask task, Include include, Optional<Float> scoreThreshold) {
  /** The round that finds the records and reads them. */
  public ShardTasks round() {
    var round = ShardTasks.newBuilder();
    round.addTasksBuilder().setNearest(task);
    round
        .addTasksBuilder()
        .getFetchBuilder()
        .setMetadata(include.metadata())
        .setVectors(include.vector())
        .setOnlyLargeCount(true);
    return round.build();
  }

  public SearchHits on(RecordReader reader, long asOf, Deadline deadline) {
    return SearchHits.of(reader.run(round(), asOf, deadline));
  }
}
