package io.vecraft.coordinator.query;

import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResults;
import java.util.List;
import java.util.Map;

/** The shards of a collection as one query reads them: all at one stamp. */
public interface Shards {
  /** How many the read concerns: all of the collection, or the one of a tenant. */
  int total();

  /** The number of the one that has a record. */
  int shardOf(String id);

  /** The numbers of those that are read; fewer than all only for a partial answer. */
  List<Integer> readable();

  /** The stamp. */
  long asOf();

  /** Whether a round calls other processes. */
  boolean areRemote();

  /** Runs one round. Each shard that was asked has its results in the answer, or this throws. */
  Map<Integer, TaskResults> run(Map<Integer, ShardTasks> tasks);
}
