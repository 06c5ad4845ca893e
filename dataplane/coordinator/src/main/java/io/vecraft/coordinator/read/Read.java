package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import java.util.List;

/**
 * One request to a {@link QueryProcessor}.
 *
 * @param <A> its answer
 */
public sealed interface Read<A> permits Read.OfRecords, Read.Describe, Read.DescribeAll {
  /** When the answer is due. */
  Deadline deadline();

  /** A read of one collection, as of one stamp over all its shards. */
  sealed interface OfRecords<A extends Answer> extends Read<A>
      permits QuerySpec,
          GetRequestSpec,
          ScrollRequestSpec,
          CountRequestSpec,
          HistoryRequestSpec,
          TenantsSpec,
          ChecksumRequestSpec {
    /** The name or an alias. */
    String collection();

    ReadOptions options();

    @Override
    default Deadline deadline() {
      return options().deadline();
    }
  }

  /** What all answers to reads of records have. */
  interface Answer {
    /** How fresh and whole it is. */
    ConsistencyInfo consistency();
  }

  /** On a single node it waits, as other reads do, for what was acknowledged before the start. */
  record Describe(String collection, Deadline deadline) implements Read<CollectionDescription> {}

  /** All collections by ascending id. */
  record DescribeAll(Deadline deadline) implements Read<List<CollectionDescription>> {}
}
