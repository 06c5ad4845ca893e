package io.vecraft.storage.shard.state;

import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.shard.format.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The values of one named vector, by slot, and their index. One thread writes, any number read. */
public sealed interface NamedValues extends AutoCloseable
    permits DenseValues, SparseValues, MultiValues, PassageValues {
  /**
   * Stores a value and returns its slot. What does not fit the definition, which the gateway keeps
   * out, counts as none, on every replica alike.
   *
   * @param before the slot of the record's previous version, which is returned if it is the same
   */
  long store(NamedVector vector, long before);

  /** A value as it was written, without its name. */
  NamedVector.Builder read(long slot);

  /**
   * Indexes a row that was appended.
   *
   * @param slot of the row, or none
   * @param before of the version that it ends, or none
   */
  void index(int row, long slot, long before);

  /** What a checkpoint of so many rows holds; called while no other thread applies. */
  Cut cut(String name, int rows);

  /** Values on their way into files. */
  @FunctionalInterface
  interface Cut {
    List<Part> write(Path directory, long generation) throws IOException;
  }

  /** Bytes in use, without those of a graph and its vectors; known after {@link #close} too. */
  long bytes();

  long offHeapBytes();

  @Override
  void close();
}
