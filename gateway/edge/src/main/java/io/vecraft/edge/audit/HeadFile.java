package io.vecraft.edge.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;

import java.io.IOException;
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
      file.append(new byte[0]);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--audit-heads %s cannot be written: %s".formatted(path, e), e);
    }
    return file;
  }

  /** Opens the file each time, so that it may be moved away at any time. */
  void append(byte[] line) throws IOException {
    if (path.toString().equals("-")) {
      System.out.write(line);
      System.out.flush();
    } else {
      Files.write(path, line, CREATE, APPEND, DSYNC);
    }
  }
}
