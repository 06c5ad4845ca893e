package io.vecraft.index.memory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Bytes outside the heap that are written once. They count their users, because a search or a
 * checkpoint may still read what a merge has replaced, and the last user frees them. Each factory
 * returns them with one user. Thread-safe.
 */
public final class SharedBytes {
  /** Closing an arena stops all threads for a moment, so few bytes are left to the collector. */
  public static final int COLLECTED_BYTES_MAX = 32 << 10;

  private final MemorySegment data;
  private final @Nullable Arena arena;
  private final @Nullable BlobFile file;
  private final boolean isReleasable;
  private final AtomicInteger users = new AtomicInteger(1);

  private SharedBytes(
      MemorySegment data, @Nullable Arena arena, @Nullable BlobFile file, boolean isReleasable) {
    this.data = data;
    this.arena = arena;
    this.file = file;
    this.isReleasable = isReleasable;
  }

  /** Returns zeroed bytes for the caller to fill. */
  public static SharedBytes allocate(long bytes) {
    return allocate(bytes, /* releasable= */ false);
  }

  /** Returns zeroed bytes that {@link #leaveTo} can give back, if they are many. */
  public static SharedBytes allocateReleasable(long bytes) {
    return allocate(bytes, bytes >= BlobFile.MAPPED_BYTES_MIN);
  }

  @SuppressWarnings("MustBeClosedChecker") // The last user closes the arena.
  private static SharedBytes allocate(long bytes, boolean releasable) {
    if (bytes <= COLLECTED_BYTES_MAX) {
      return new SharedBytes(OffHeap.allocate(Arena.ofAuto(), bytes), null, null, false);
    }
    OffHeap.count(bytes);
    Arena arena = Arena.ofShared();
    Optional<MemorySegment> alone =
        releasable ? NativeMemory.allocateReplaceable(arena, bytes) : Optional.empty();
    return new SharedBytes(
        alone.orElseGet(() -> NativeMemory.allocate(arena, bytes)), arena, null, alone.isPresent());
  }

  /** Returns zeroed bytes on the heap, for a caller that keeps them briefly and never releases. */
  public static SharedBytes onHeap(int bytes) {
    return new SharedBytes(MemorySegment.ofArray(new byte[bytes]), null, null, false);
  }

  /**
   * Opens a file that {@link BlobFile#write} wrote.
   *
   * @throws DamagedBlockException if the file is missing or not the one named
   */
  @SuppressWarnings("MustBeClosedChecker") // The last user closes the arena.
  public static SharedBytes open(Path directory, StoredFile stored) throws IOException {
    Arena arena = stored.length() > COLLECTED_BYTES_MAX ? Arena.ofShared() : null;
    try {
      BlobFile file = BlobFile.open(directory, stored, arena == null ? Arena.ofAuto() : arena);
      return new SharedBytes(file.data(), arena, file, false);
    } catch (IOException | RuntimeException e) {
      if (arena != null) {
        arena.close();
      }
      throw e;
    }
  }

  /** Returns the bytes. Of a file, only what was verified may be relied on. */
  public MemorySegment data() {
    return data;
  }

  /**
   * Compares a range with the checksums of its file, if it was opened from one.
   *
   * @throws DamagedBlockException if they differ
   */
  public void verify(long from, long length) {
    if (file != null) {
      file.verify(from, length);
    }
  }

  /**
   * Maps a file with the same bytes in their place, so that the system can evict them. Readers
   * continue. It does nothing unless they are releasable and the system is Linux.
   */
  public void leaveTo(Path copy) {
    if (isReleasable) {
      FileBacking.replace(data, copy);
    }
  }

  /** Adds a user. The caller must be one already, or keep another from releasing them. */
  public void retain() {
    users.incrementAndGet();
  }

  /** Removes a user. */
  public void release() {
    if (users.decrementAndGet() == 0 && arena != null) {
      arena.close();
    }
  }
}
