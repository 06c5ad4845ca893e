package io.vecraft.index.text;

import io.vecraft.index.memory.BlobFile;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A complete file of Lucene outside the heap. It counts its users, because a search or a checkpoint
 * may still read what a merge has replaced. Thread-safe.
 */
final class TextFile {
  /**
   * Closing an arena stops all threads for a moment, so small files are left to the collector. They
   * count as direct memory of the JVM, which is limited.
   */
  static final int COLLECTED_BYTES_MAX = 32 << 10;

  private static final String PREFIX = "text.";

  private final MemorySegment data;
  private final @Nullable Arena arena;
  private final boolean isReleasable;
  private final AtomicInteger users = new AtomicInteger(1);
  private volatile @Nullable StoredFile stored;

  private TextFile(MemorySegment data, @Nullable Arena arena, boolean isReleasable) {
    this.data = data;
    this.arena = arena;
    this.isReleasable = isReleasable;
  }

  /** A new file, with one user. */
  static TextFile of(long bytes, Consumer<MemorySegment> fill) {
    Arena arena = bytes > COLLECTED_BYTES_MAX ? Arena.ofShared() : null;
    Arena owner = arena == null ? Arena.ofAuto() : arena;
    Optional<MemorySegment> releasable = BlobFile.allocateReleasable(owner, bytes);
    var file =
        new TextFile(
            releasable.orElseGet(() -> owner.allocate(bytes)), arena, releasable.isPresent());
    fill.accept(file.data);
    return file;
  }

  /**
   * Opens and verifies a file of a checkpoint. Lucene reads without asking, so all is verified now.
   *
   * @throws io.vecraft.index.memory.DamagedBlockException if it is damaged or missing
   */
  static TextFile open(Path directory, StoredFile stored) throws IOException {
    Arena arena = stored.length() > COLLECTED_BYTES_MAX ? Arena.ofShared() : null;
    try {
      BlobFile blob = BlobFile.open(directory, stored, arena == null ? Arena.ofAuto() : arena);
      blob.verify(0, blob.data().byteSize());
      var file = new TextFile(blob.data(), arena, /* isReleasable= */ false);
      file.stored = stored;
      return file;
    } catch (IOException | RuntimeException e) {
      if (arena != null) {
        arena.close();
      }
      throw e;
    }
  }

  /** The name that Lucene knows a file of a checkpoint by. */
  static String luceneName(StoredFile stored) {
    return stored.name().substring(stored.name().indexOf('.', PREFIX.length()) + 1);
  }

  MemorySegment data() {
    return data;
  }

  /** Where a checkpoint has it; null before {@link #store}. */
  @Nullable StoredFile stored() {
    return stored;
  }

  /**
   * Writes it unless an earlier checkpoint has it. A large one is read from there afterwards, as
   * after a restart.
   */
  StoredFile store(Path directory, long generation, String name) throws IOException {
    StoredFile file = stored;
    if (file == null) {
      file = BlobFile.write(directory, PREFIX + generation + "." + name, data);
      stored = file;
      if (isReleasable) {
        BlobFile.leaveTo(directory.resolve(file.name()), data);
      }
    }
    return file;
  }

  /** Adds a user; the caller must be one already, or hold the directory that is one. */
  TextFile retain() {
    users.incrementAndGet();
    return this;
  }

  void release() {
    if (users.decrementAndGet() == 0 && arena != null) {
      arena.close();
    }
  }
}
