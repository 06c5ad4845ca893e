package io.vecraft.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * The file or directory that a path led to at one moment. Writes to an open file succeed after it
 * was deleted, and writes by name reach whatever has the name now; this shows both.
 *
 * <p>It holds only while the file is open, because the number of a deleted file is given again.
 */
public final class FileIdentity {
  private final Path path;
  private final Optional<Object> key;

  private FileIdentity(Path path, Optional<Object> key) {
    this.path = path;
    this.key = key;
  }

  /** The identity of what is at the path now. */
  public static FileIdentity of(Path path) throws IOException {
    return new FileIdentity(path, key(path));
  }

  /**
   * Checks with one system call that the path still leads to the same file.
   *
   * @throws Lost if it does not
   */
  public void requireInPlace() throws IOException {
    try {
      if (!key(path).equals(key)) {
        throw new Lost(path + " was replaced while it was in use");
      }
    } catch (NoSuchFileException e) {
      throw new Lost(path + " was deleted or moved while it was in use");
    }
  }

  private static Optional<Object> key(Path path) throws IOException {
    return Optional.ofNullable(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  /** The path leads to another file or to none. */
  public static final class Lost extends IOException {
    private static final long serialVersionUID = 1L;

    private Lost(String message) {
      super(message);
    }
  }
}
