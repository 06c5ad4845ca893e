package io.vecraft.edge.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;

import io.vecraft.common.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The place outside of the journal that gets the heads of a gateway, a line each. */
record HeadFile(Path path) {
  /**
   * The place, once it is known to be writable.
   *
   * @throws IllegalArgumentException if it is not
   */
  static HeadFile open(Path path) {
    var file = new HeadFile(path);
    try {
      file.append(endsWithinLine(path) ? new byte[] {'\n'} : new byte[0]);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--audit-heads %s cannot be written: %s".formatted(path, e), e);
    }
    return file;
  }

  /** A loss of power may have torn the last line. A verification skips that line. */
  private static boolean endsWithinLine(Path path) throws IOException {
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      return false;
    }
    try (FileChannel file = FileChannel.open(path)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return file.read(last, Math.max(0, file.size() - 1)) == 1 && last.get(0) != '\n';
    }
  }

  /** Opens the file each time, so that it may be moved away at any time. */
  void append(byte[] line) throws IOException {
    if (path.toString().equals("-")) {
      System.out.write(line);
      System.out.flush();
    } else {
      boolean isNew = !Files.exists(path);
      Files.write(path, line, CREATE, APPEND, DSYNC);
      if (isNew) {
        DurableFiles.syncName(path);
      }
    }
  }
}
