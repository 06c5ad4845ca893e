package io.vecraft.index.metadata;

import java.util.Optional;

/** The rows that indexes are built of. They never change, and any thread may read them. */
public interface IndexedRows {
  int size();

  /** Empty if the row is no version of a record. */
  Optional<byte[]> metadata(int row);

  /** What all of them take. */
  long bytes();
}
