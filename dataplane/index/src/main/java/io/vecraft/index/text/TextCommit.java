package io.vecraft.index.text;

import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The files of a text index at one moment. They stay in memory until it is closed. */
public final class TextCommit implements AutoCloseable {
  private final int rows;
  private final SortedMap<String, TextFile> files;

  TextCommit(int rows, SortedMap<String, TextFile> files) {
    this.rows = rows;
    this.files = files;
  }

  /** The number of rows in it. */
  public int rows() {
    return rows;
  }

  /** Whether {@link #write} would write nothing and return these files. */
  public boolean isStoredAs(List<StoredFile> stored) {
    return files.values().stream().map(TextFile::stored).toList().equals(stored);
  }

  /**
   * Stores the files that no earlier call has stored. They are durable when it returns, the
   * directory's entries are not.
   *
   * @param generation part of the names of new files, never used before in the directory
   */
  public List<StoredFile> write(Path directory, long generation) throws IOException {
    List<StoredFile> stored = new ArrayList<>();
    for (Map.Entry<String, TextFile> file : files.entrySet()) {
      stored.add(file.getValue().store(directory, generation, file.getKey()));
    }
    return stored;
  }

  @Override
  public void close() {
    files.values().forEach(TextFile::release);
    files.clear();
  }
}
