package io.vecraft.storage.checkpoint;

import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.shard.state.TextPart;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint whose files are open: they can be read to their ends though they are replaced and
 * removed meanwhile. For one thread.
 */
public final class OpenCheckpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenCheckpoint.class);

  private final Manifest manifest;
  private final Map<String, FileChannel> files = new LinkedHashMap<>();
  private Runnable onClose = () -> {};

  private OpenCheckpoint(Manifest manifest) {
    this.manifest = manifest;
  }

  /**
   * Opens the files of a checkpoint that is not being removed. If one of the text index is missing,
   * its manifest lacks that index, which the receiver then rebuilds.
   */
  public static OpenCheckpoint open(Path directory, Manifest manifest) throws IOException {
    try {
      return openAll(directory, manifest);
    } catch (NoSuchFileException e) {
      if (!TextPart.has(manifest.contents(), Path.of(e.getFile()))) {
        throw e;
      }
      LOG.warn("the text index is left out of the copy: {} is missing", e.getFile());
      return openAll(directory, manifest.with(TextPart.without(manifest.contents())));
    }
  }

  private static OpenCheckpoint openAll(Path directory, Manifest manifest) throws IOException {
    var open = new OpenCheckpoint(manifest);
    try {
      for (StoredFile file : manifest.contents().all()) {
        open.files.put(
            file.name(), FileChannel.open(directory.resolve(file.name()), StandardOpenOption.READ));
      }
      return open;
    } catch (IOException | RuntimeException e) {
      open.close();
      throw e;
    }
  }

  public Manifest manifest() {
    return manifest;
  }

  /** The files by name; not to be closed. */
  public Map<String, FileChannel> files() {
    return files;
  }

  /** Has an action run when this is closed, in the place of an earlier one. */
  public void onClose(Runnable action) {
    onClose = action;
  }

  @Override
  public void close() throws IOException {
    onClose.run();
    for (FileChannel file : files.values()) {
      file.close();
    }
  }
}
