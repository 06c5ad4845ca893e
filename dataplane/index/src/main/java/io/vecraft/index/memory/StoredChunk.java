package io.vecraft.index.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of a chunk of a {@link RowStore}.
 *
 * <p>Invariant: the base of a full chunk has all its rows, so that it can be mapped.
 *
 * @param base the rows as they were when the chunk was last written whole
 * @param deltas what has changed or been added since, the oldest first
 * @param rows of all files together
 */
record StoredChunk(StoredFile base, List<Delta> deltas, long rows) {
  /** A {@link RowDelta} and the numbers of its pages. */
  @SuppressWarnings("ArrayRecordComponent")
  record Delta(StoredFile file, int[] pages) {}

  /** The base first. */
  Stream<StoredFile> files() {
    return Stream.concat(Stream.of(base), deltas.stream().map(Delta::file));
  }

  /** Splits the files of a store into those of each chunk. */
  static List<List<StoredFile>> byChunk(List<StoredFile> files) {
    List<List<StoredFile>> chunks = new ArrayList<>();
    for (StoredFile file : files) {
      if (!StoredFiles.isDelta(file)) {
        chunks.add(new ArrayList<>());
      }
      chunks.getLast().add(file);
    }
    return chunks;
  }
}
