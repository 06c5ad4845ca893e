package io.vecraft.index.text;

import io.vecraft.index.memory.OffHeap;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.apache.lucene.store.IndexOutput;
import org.jspecify.annotations.Nullable;

/** Collects a {@link TextFile}; only one buffer of it is on the heap. Used by one thread. */
final class TextOutput extends IndexOutput {
  private static final int BUFFER_BYTES_MIN = 256;
  private static final int BUFFER_BYTES_MAX = 128 << 10;

  private final Consumer<TextFile> whenClosed;
  private final CRC32 checksum = new CRC32();
  private final List<MemorySegment> full = new ArrayList<>();
  private @Nullable Arena arena;
  private byte[] buffer = new byte[BUFFER_BYTES_MIN];
  private int used;
  private int summed;
  private long before;
  private boolean closed;

  TextOutput(String name, Consumer<TextFile> whenClosed) {
    super(name, name);
    this.whenClosed = whenClosed;
  }

  @Override
  public void writeByte(byte value) {
    if (used == buffer.length) {
      makeRoom();
    }
    buffer[used++] = value;
  }

  @Override
  public void writeBytes(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      if (used == buffer.length) {
        makeRoom();
      }
      int count = Math.min(length - done, buffer.length - used);
      System.arraycopy(bytes, offset + done, buffer, used, count);
      used += count;
      done += count;
    }
  }

  @SuppressWarnings("MustBeClosedChecker") // The arena is closed with this output.
  private void makeRoom() {
    if (buffer.length < BUFFER_BYTES_MAX) {
      buffer = Arrays.copyOf(buffer, 2 * buffer.length);
      return;
    }
    sum();
    if (arena == null) {
      arena = Arena.ofShared();
    }
    full.add(OffHeap.allocate(arena, used).copyFrom(MemorySegment.ofArray(buffer)));
    before += used;
    used = 0;
    summed = 0;
  }

  private void sum() {
    checksum.update(buffer, summed, used - summed);
    summed = used;
  }

  @Override
  public long getFilePointer() {
    return before + used;
  }

  @Override
  public long getChecksum() {
    sum();
    return checksum.getValue();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      whenClosed.accept(TextFile.of(getFilePointer(), this::copyTo));
    } finally {
      if (arena != null) {
        arena.close();
      }
    }
  }

  private void copyTo(MemorySegment file) {
    long at = 0;
    for (MemorySegment part : full) {
      MemorySegment.copy(part, 0, file, at, part.byteSize());
      at += part.byteSize();
    }
    MemorySegment.copy(MemorySegment.ofArray(buffer), 0, file, at, used);
  }
}
