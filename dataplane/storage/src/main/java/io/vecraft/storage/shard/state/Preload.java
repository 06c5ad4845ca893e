package io.vecraft.storage.shard.state;

import io.vecraft.index.vector.VectorIndex;

/**
 * Reads and verifies the mapped files of shards in order, as far as they fit into memory. A search
 * would do that for each block that it meets, which takes many times as long as the search itself.
 * Used by one thread; an interrupt ends the reading.
 */
public final class Preload {
  private long bytesLeft;

  /** Reads at most so many bytes, because more would evict what was read first. */
  public Preload(long bytes) {
    this.bytesLeft = bytes;
  }

  /** Reads the graphs and their codes, of which a search meets thousands of blocks. */
  public void walked(ShardState state) {
    for (ShardVectors graph : state.graphs()) {
      long rescored = graph.index().map(VectorIndex::rescoredBytes).orElse(0L);
      read(graph.offHeapBytes() - rescored, graph::verifyWalked);
    }
  }

  /** Reads the versions, ids and metadata of a shard that has vectors. */
  public void records(ShardState state) {
    if (state.graphs().stream().anyMatch(graph -> graph.size() > 0)) {
      read(state.rows().offHeapBytes(), state.rows()::verifyAll);
      read(state.payloads().offHeapBytes(), state.payloads()::verifyAll);
    }
  }

  /** Reads the exact values that a search needs only for its last candidates. */
  public void rescored(ShardState state) {
    for (ShardVectors graph : state.graphs()) {
      graph.index().ifPresent(index -> read(index.rescoredBytes(), index::verifyRescored));
    }
  }

  private void read(long bytes, Runnable verify) {
    if (bytes <= bytesLeft) {
      bytesLeft -= bytes;
      verify.run();
    }
  }
}
