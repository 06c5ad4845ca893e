package io.vecraft.bench.driver;

import io.vecraft.bench.data.DataSet;
import java.util.List;

/** A connection that sends searches which were prepared. For one thread at a time. */
public interface Connection extends AutoCloseable {
  /** Sends the search with that number, modulo their count, and waits for the answer. */
  void ask(int query);

  /** The ids of the hits in the last answer. */
  List<String> lastIds();

  /** Sends each query of the set once. */
  default double recall(DataSet set) {
    return set.recall(query -> {
      ask(query);
      return lastIds().stream().mapToInt(Integer::parseInt);
    });
  }

  @Override
  void close();
}
