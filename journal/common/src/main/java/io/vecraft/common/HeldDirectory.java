package io.vecraft.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A directory that is kept open, so that no other one can get its {@link FileIdentity}. */
public final class HeldDirectory implements AutoCloseable {
  private final FileChannel channel;
  private final FileIdentity identity;

  private HeldDirectory(FileIdentity identity, FileChannel channel) {
    this.identity = identity;
    this.channel = channel;
  }

  /** Opens a directory, which is created durably if it does not exist. */
  public static HeldDirectory open(Path path) {
    try {
      DurableFiles.createDirectories(path);
      return new HeldDirectory(
          FileIdentity.of(path), FileChannel.open(path, StandardOpenOption.READ));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + path, e);
    }
  }

  /** See {@link FileIdentity#requireInPlace}. */
  public void requireInPlace() throws IOException {
    identity.requireInPlace();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
