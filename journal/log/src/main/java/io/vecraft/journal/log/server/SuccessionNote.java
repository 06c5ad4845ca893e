package io.vecraft.journal.log.server;

import io.vecraft.journal.log.segment.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * One line that a journal remembers about its successors, in its file {@value #FILE}. It must know
 * that also when it starts without its archive.
 *
 * @param directory of the journal
 * @param clusterId the note of an earlier identity is ignored
 */
public record SuccessionNote(Path directory, UUID clusterId) {
  private static final String FILE = "succession";
  private static final int MAX_BYTES = 1 << 10;

  /**
   * The note; an empty text if there is none.
   *
   * @throws io.vecraft.common.error.VecraftException {@code data_damaged}
   */
  public String read() throws IOException {
    String prefix = clusterId + " ";
    return CheckedFile.read(new DiskFiles(), directory.resolve(FILE), MAX_BYTES)
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).strip())
        .orElse("");
  }

  /** Replaces the note, atomically and durably. */
  public void write(String note) throws IOException {
    CheckedFile.write(new DiskFiles(), directory, FILE, clusterId + " " + note + "\n");
  }
}
