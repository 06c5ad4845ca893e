package io.vecraft.index.memory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Memory whose contents can be left to the files of a checkpoint. */
public interface Releasable {

  /** Bytes of memory that the next checkpoint releases. */
  long releasableBytes();

  /**
   * Releases those bytes now. The next checkpoint in the directory uses the same files.
   *
   * @param generation as for a checkpoint
   * @return files that must stay until then
   */
  List<StoredFile> storeReleasable(Path directory, long generation) throws IOException;
}
