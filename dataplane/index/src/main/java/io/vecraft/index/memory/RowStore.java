package io.vecraft.index.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rows of a fixed number of bytes outside the heap, zero until written, that grow without moving.
 *
 * <p>Readers and writers of rows take no lock; who writes the same row at the same time, and how a
 * row is handed to readers, is the caller's concern. Numbers are little-endian. A row or a position
 * that does not exist is an {@link IndexOutOfBoundsException}, use after {@link #close} an {@link
 * IllegalStateException}; memory that is not the store's is never read.
 *
 * <p>{@link #write} stores rows in files of 16 MiB, one per chunk; later calls for the same
 * directory add what has changed ({@link ChunkWriter}). {@link #open} maps them. A block of a
 * mapped file is verified when first touched: any access may throw {@link DamagedBlockException}.
 */
public final class RowStore implements AutoCloseable {
  static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  static final ValueLayout.OfFloat FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Smaller stores are likely to be in memory, and their searches too short for system calls. */
  private static final long READ_AHEAD_BYTES_MIN = 512L << 20;

  private final RowFormat format;
  private final int rowBytes;
  private final int shift;
  private final long mask;
  private final int pageShift;
  private final Arena arena = Arena.ofShared();

  /** Chunks by number; replaced by a longer copy when a chunk is added. */
  private volatile MemorySegment[] chunks = {};

  /** Where the chunks begin, as addresses; as many as {@link #chunks} or, for a moment, fewer. */
  private volatile long[] starts = {};

  /** Rows that exist. */
  private volatile long capacity;

  /** Whether the first chunk has been asked to use huge pages; guarded by this. */
  private boolean hugePages;

  /** Whether a mapped block may be unverified; never becomes true again. */
  private volatile boolean unverified;

  /** The file that a chunk is mapped from, by chunk; fixed once opened. */
  private final RowFile[] mapped;

  /** By chunk; as many as {@link #chunks} or, for a moment, more. */
  private volatile PageMarks[] marks = {};

  // Guarded by writeLock.
  private final Object writeLock = new Object();
  private final Map<Integer, StoredChunk> stored = new HashMap<>();
  private Optional<Path> storedIn = Optional.empty();

  /** Checksums of the files that replaced the memory of chunks, by chunk. */
  private final Map<Integer, Integer> released = new HashMap<>();

  /** Chunks whose memory a file can replace. */
  private final Set<Integer> replaceable = ConcurrentHashMap.newKeySet();

  private volatile boolean mayRelease;
  private volatile boolean rarelyRead;

  /** Rows that there will ever be. */
  private final long rowsMax;

  private RowStore(RowFormat format, RowFile[] mapped, long rowsMax) {
    this.format = format;
    this.rowsMax = rowsMax;
    this.rowBytes = format.rowBytes();
    this.shift = format.chunkShift();
    this.mask = (1L << shift) - 1;
    this.pageShift = format.pageShift();
    this.mapped = mapped;
    this.unverified = mapped.length > 0;
  }

  /** An empty store. */
  public static RowStore create(RowFormat format) {
    return new RowStore(format, new RowFile[0], Long.MAX_VALUE);
  }

  /** A store of so many rows, which takes no more memory than they need. */
  public static RowStore ofRows(RowFormat format, long rows) {
    RowStore store = new RowStore(format, new RowFile[0], rows);
    store.ensure(rows);
    return store;
  }

  /**
   * Opens rows that {@link #write} stored. Full chunks are mapped and verified when touched; the
   * last, partly filled one is read and verified at once, because the store goes on growing in it.
   *
   * @param files what {@code write} returned, in its order
   * @param rows the rows that were stored
   * @throws DamagedBlockException if a file is missing, is another one, or the last is damaged
   */
  public static RowStore open(RowFormat format, Path directory, List<StoredFile> files, long rows)
      throws IOException {
    int shift = format.chunkShift();
    long perChunk = 1L << shift;
    List<List<StoredFile>> byChunk = StoredChunk.byChunk(files);
    if (byChunk.size() != (rows + perChunk - 1) >>> shift) {
      throw new IllegalArgumentException(
          "files: %d files do not hold %d rows".formatted(files.size(), rows));
    }
    int full = (int) (rows >>> shift);
    RowStore store = new RowStore(format, new RowFile[full], Long.MAX_VALUE);
    try {
      store.map(directory, byChunk, rows);
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** The rows in the files that {@link #write} returned. */
  public static long rowsIn(RowFormat format, List<StoredFile> files) {
    return StoredChunk.byChunk(files).stream().mapToLong(c -> format.rowsAt(c.getLast())).sum();
  }

  private void map(Path directory, List<List<StoredFile>> files, long rows) throws IOException {
    MemorySegment[] segments = new MemorySegment[files.size()];
    for (int chunk = 0; chunk < files.size(); chunk++) {
      long count = Math.min(mask + 1, rows - ((long) chunk << shift));
      segments[chunk] =
          chunk < mapped.length
              ? mapChunk(directory, chunk, files.get(chunk))
              : readChunk(directory, chunk, files.get(chunk), count);
    }
    storedIn = Optional.of(directory.toAbsolutePath());
    addMarks(segments.length);
    chunks = segments;
    starts = addressesOf(segments);
    capacity = rows;
    outgrowSmallPages(segments);
  }

  private MemorySegment mapChunk(Path directory, int chunk, List<StoredFile> files)
      throws IOException {
    RowFile.Access access =
        format.appendOnly() ? RowFile.Access.READ_ONLY : RowFile.Access.COPY_ON_WRITE;
    long first = (long) chunk << shift;
    mapped[chunk] =
        RowFile.open(directory, files.getFirst(), arena, access, rowBytes, first, mask + 1)
            .with(continueFrom(directory, chunk, files, arena));
    return AllMemory.register(arena, mapped[chunk].data(), rowBytes);
  }

  private MemorySegment readChunk(Path directory, int chunk, List<StoredFile> files, long rows)
      throws IOException {
    if (format.rowsAt(files.getLast()) != rows) {
      throw new DamagedBlockException(
          directory.resolve(files.getLast().name()),
          DamagedBlockException.WHOLE_FILE,
          "it does not end after %d rows".formatted(rows));
    }
    MemorySegment memory = allocate(chunk);
    StoredFile base = files.getFirst();
    RowFile.read(directory, base, memory, rowBytes, (long) chunk << shift, format.rowsAt(base));
    try (Arena once = Arena.ofConfined()) {
      for (RowDelta delta : continueFrom(directory, chunk, files, once)) {
        delta.apply(memory, 0, rows * rowBytes);
      }
    }
    return memory;
  }

  /** Opens the deltas of a chunk, and lets the next {@link #write} add to its files. */
  private List<RowDelta> continueFrom(Path directory, int chunk, List<StoredFile> files, Arena in)
      throws IOException {
    List<RowDelta> opened = new ArrayList<>();
    List<StoredChunk.Delta> deltas = new ArrayList<>();
    for (StoredFile file : files.subList(1, files.size())) {
      opened.add(RowDelta.open(format, directory, file, in));
      deltas.add(new StoredChunk.Delta(file, opened.getLast().pages()));
    }
    stored.put(chunk, new StoredChunk(files.getFirst(), deltas, format.rowsAt(files.getLast())));
    return opened;
  }

  /** The shape of the rows. */
  public RowFormat format() {
    return format;
  }

  /**
   * On Linux, whether {@link #write} replaces the memory of full chunks by mappings of their files,
   * as after {@link #open}. It applies to all chunks that were added since the first call, whatever
   * that call said, and may change at any time.
   *
   * @throws IllegalStateException unless the rows are append-only
   */
  public void releaseWhenStored(boolean release) {
    if (!format.appendOnly()) {
      throw new IllegalStateException("rows of %s may change".formatted(format.name()));
    }
    mayRelease = true;
    rarelyRead = release;
  }

  /** Bytes of memory that a {@link #write} of all rows would release. */
  public long releasableBytes() {
    if (!rarelyRead) {
      return 0;
    }
    int full = (int) (capacity >>> shift);
    return replaceable.stream().filter(chunk -> chunk < full).count() * format.chunkBytes();
  }

  /** Of the first rows, stores those that fill chunks; nothing unless that releases memory. */
  public List<StoredFile> storeReleasable(Path directory, long generation, long rows)
      throws IOException {
    return releasableBytes() == 0
        ? List.of()
        : write(directory, generation, rows & ~mask, ChunkEditor.NONE);
  }

  /** Rows that exist; never less than before. */
  public long capacity() {
    return capacity;
  }

  /** Makes rows below {@code rows} exist, zeroed if they are new. Thread-safe. */
  public void ensure(long rows) {
    if (rows > capacity) {
      grow(rows);
    }
  }

  private synchronized void grow(long rows) {
    if (rows > rowsMax) {
      throw new IllegalStateException("a store of %d rows does not grow".formatted(rowsMax));
    }
    OffHeap.count(Math.max(0, rows - capacity) * rowBytes);
    int needed = Math.toIntExact((rows + mask) >>> shift);
    int present = chunks.length;
    if (needed > present) {
      MemorySegment[] longer = Arrays.copyOf(chunks, needed);
      for (int chunk = present; chunk < needed; chunk++) {
        longer[chunk] = allocate(chunk);
      }
      addMarks(needed);
      chunks = longer;
      starts = addressesOf(longer);
    }
    capacity = Math.max(capacity, rows);
    outgrowSmallPages(chunks);
  }

  private void addMarks(int needed) {
    PageMarks[] longer = Arrays.copyOf(marks, needed);
    for (int chunk = marks.length; chunk < needed; chunk++) {
      longer[chunk] =
          format.appendOnly() ? PageMarks.NONE : PageMarks.of(arena, format.pages(rowsOf(chunk)));
    }
    marks = longer;
  }

  /** Rows that a chunk will ever have. */
  private long rowsOf(int chunk) {
    return Math.min(mask + 1, rowsMax - ((long) chunk << shift));
  }

  private static long[] addressesOf(MemorySegment[] segments) {
    return Arrays.stream(segments).mapToLong(MemorySegment::address).toArray();
  }

  private MemorySegment allocate(int chunk) {
    long rows = rowsOf(chunk);
    // Not the first chunk: many small stores would use up the mappings of the process.
    Optional<MemorySegment> alone =
        mayRelease && chunk > 0
            ? NativeMemory.allocateReplaceable(arena, rows * rowBytes)
            : Optional.empty();
    if (alone.isPresent()) {
      replaceable.add(chunk);
    }
    MemorySegment memory = alone.orElseGet(() -> NativeMemory.allocate(arena, rows * rowBytes));
    if (chunk > 0) {
      NativeMemory.useHugePages(memory);
    }
    return AllMemory.register(arena, memory, rowBytes);
  }

  // Small stores stay on small pages: a huge page is committed whole.
  private void outgrowSmallPages(MemorySegment[] present) {
    if (!hugePages && capacity * rowBytes > NativeMemory.HUGE_PAGE_BYTES) {
      hugePages = true;
      if (mapped.length == 0) {
        NativeMemory.useHugePages(present[0]);
      }
    }
  }

  /**
   * The memory that holds a row, for code that reads many numbers of it at once; the row begins at
   * {@link #offset}. Reading elsewhere in the segment reads other rows of the store.
   */
  public MemorySegment segment(long row) {
    Objects.checkIndex(row, capacity);
    if (unverified) {
      verify(row);
    }
    return chunks[(int) (row >>> shift)];
  }

  /** Where a row begins in its {@link #segment}. */
  public long offset(long row) {
    return (row & mask) * rowBytes;
  }

  /** The address of a row, for {@link AllMemory}. It holds until the store is closed. */
  public long address(int row) {
    Objects.checkIndex((long) row, capacity);
    if (unverified) {
      verify(row);
    }
    return addressIn(starts, row);
  }

  private long addressIn(long[] begins, int row) {
    return begins[row >>> shift] + (row & (int) mask) * (long) rowBytes;
  }

  /**
   * {@link #address} of many rows.
   *
   * @param from first place of {@code rows} that is looked at, and of {@code into} that is written
   * @param to after the last
   */
  public void addresses(int[] rows, int from, int to, long[] into) {
    long present = capacity;
    long[] begins = starts;
    boolean check = unverified;
    for (int i = from; i < to; i++) {
      int row = rows[i];
      Objects.checkIndex((long) row, present);
      if (check) {
        verify(row);
      }
      into[i] = addressIn(begins, row);
    }
  }

  /** What {@link #releaseWhenStored} said last. */
  public boolean isReleased() {
    return rarelyRead;
  }

  /** Whether it is large and leaves its rows to files, so that {@link #readAhead} pays. */
  public boolean mayBeEvicted() {
    return rarelyRead && capacity * rowBytes >= READ_AHEAD_BYTES_MIN;
  }

  /**
   * Starts to read the block of a row from its file. Without this, scattered rows that were evicted
   * are waited for in turn, and the system reads so much around each that it evicts what is needed
   * more. Costs a system call.
   */
  public void readAhead(long row) {
    Objects.checkIndex(row, capacity);
    long from = offset(row) & -RowFile.BLOCK_BYTES;
    long to = (offset(row) + rowBytes + RowFile.BLOCK_BYTES - 1) & -RowFile.BLOCK_BYTES;
    MemorySegment chunk = chunks[(int) (row >>> shift)];
    NativeMemory.willNeed(chunk.asSlice(from, Math.min(to, chunk.byteSize()) - from));
  }

  /** To be called after a row was changed through its segment; the setters do it themselves. */
  public void changed(long row) {
    VarHandle.releaseFence();
    marks[(int) (row >>> shift)].mark((int) (row & mask) >>> pageShift);
  }

  private void verify(long row) {
    verifyRange(row, 1);
  }

  /** Verifies {@code count} rows of one chunk, from {@code row}. */
  void verifyRange(long row, long count) {
    int chunk = (int) (row >>> shift);
    if (unverified && chunk < mapped.length && !mapped[chunk].allVerified()) {
      mapped[chunk].verify(offset(row), count * rowBytes);
      if (mapped[chunk].allVerified() && Arrays.stream(mapped).allMatch(RowFile::allVerified)) {
        unverified = false;
      }
    }
  }

  /** Those rows, for a copy: without the check, damage would be stored under a fresh checksum. */
  MemorySegment verified(long row, long count) {
    verifyRange(row, count);
    return chunks[(int) (row >>> shift)].asSlice(offset(row), count * rowBytes);
  }

  /** The int at byte {@code at} of a row. */
  public int getInt(long row, int at) {
    checkPosition(at, Integer.BYTES);
    return segment(row).get(INT, offset(row) + at);
  }

  /** Sets the int at byte {@code at} of a row. */
  public void setInt(long row, int at, int value) {
    checkPosition(at, Integer.BYTES);
    segment(row).set(INT, offset(row) + at, value);
    changed(row);
  }

  /** The long at byte {@code at} of a row. */
  public long getLong(long row, int at) {
    checkPosition(at, Long.BYTES);
    return segment(row).get(LONG, offset(row) + at);
  }

  /** Sets the long at byte {@code at} of a row. */
  public void setLong(long row, int at, long value) {
    checkPosition(at, Long.BYTES);
    segment(row).set(LONG, offset(row) + at, value);
    changed(row);
  }

  /** The float at byte {@code at} of a row. */
  public float getFloat(long row, int at) {
    checkPosition(at, Float.BYTES);
    return segment(row).get(FLOAT, offset(row) + at);
  }

  /** Sets the float at byte {@code at} of a row. */
  public void setFloat(long row, int at, float value) {
    checkPosition(at, Float.BYTES);
    segment(row).set(FLOAT, offset(row) + at, value);
    changed(row);
  }

  /** The byte at {@code at} of a row. */
  public byte getByte(long row, int at) {
    checkPosition(at, Byte.BYTES);
    return segment(row).get(JAVA_BYTE, offset(row) + at);
  }

  /** Sets the byte at {@code at} of a row. */
  public void setByte(long row, int at, byte value) {
    checkPosition(at, Byte.BYTES);
    segment(row).set(JAVA_BYTE, offset(row) + at, value);
    changed(row);
  }

  private void checkPosition(int at, int length) {
    Objects.checkFromIndexSize(at, length, rowBytes);
  }

  /**
   * Stores the rows below {@code rows} and makes the files durable; the directory itself is the
   * caller's to sync. A file is never overwritten with other content as long as generations do not
   * repeat, so the files of an older checkpoint stay as they are. Readers and writers go on; a row
   * that is changed meanwhile is stored as before, as after, or torn.
   *
   * @param generation part of the new files' names
   * @param editor applied to a copy of the rows that are written
   * @return the files that hold the rows, new and old, in the order that {@link #open} needs
   */
  public List<StoredFile> write(Path directory, long generation, long rows, ChunkEditor editor)
      throws IOException {
    return write(new ChunkWriter.Target(format, directory, generation, editor), rows, false);
  }

  /**
   * Stores the rows as the last {@link #write} did, and zeros for those after them. That write must
   * have succeeded, for this directory and for no more rows.
   */
  public List<StoredFile> pad(Path directory, long generation, long rows) throws IOException {
    assert !format.appendOnly() : "the zeros would never be replaced";
    var into = new ChunkWriter.Target(format, directory, generation, ChunkEditor.NONE);
    return write(into, rows, true);
  }

  private List<StoredFile> write(ChunkWriter.Target into, long rows, boolean pads)
      throws IOException {
    Path directory = into.directory();
    if (rows > capacity) {
      throw new IllegalArgumentException(
          "rows: %d is more than the %d of the store".formatted(rows, capacity));
    }
    synchronized (writeLock) {
      Optional<Path> target = Optional.of(directory.toAbsolutePath());
      if (!storedIn.equals(target)) {
        stored.clear();
        storedIn = target;
      }
      int count = (int) ((rows + mask) >>> shift);
      stored.keySet().removeIf(chunk -> chunk >= count);
      List<StoredFile> files = new ArrayList<>();
      for (int chunk = 0; chunk < count; chunk++) {
        long inChunk = Math.min(mask + 1, rows - ((long) chunk << shift));
        // Removed first, so that the chunk is written whole after a failure.
        Optional<StoredChunk> before = Optional.ofNullable(stored.remove(chunk));
        var writer = new ChunkWriter(into, this::verified, marks[chunk], chunk, inChunk);
        StoredChunk now = pads ? writer.pad(before) : writer.write(before);
        if (inChunk == mask + 1) {
          release(chunk, directory, now.base());
        }
        stored.put(chunk, now);
        now.files().forEach(files::add);
      }
      return files;
    }
  }

  private void release(int chunk, Path directory, StoredFile file) {
    Path path = directory.resolve(file.name());
    if (rarelyRead && replaceable.remove(chunk)) {
      released.put(chunk, file.checksum());
      FileBacking.replace(chunks[chunk], path);
    } else if (released.getOrDefault(chunk, file.checksum()) != file.checksum()) {
      throw new DamagedBlockException(
          path, DamagedBlockException.WHOLE_FILE, "it is a copy of a damaged file");
    }
  }

  /**
   * Verifies every block that has not been yet, and again those of files that do not change in
   * memory. It takes as long as reading the files, and ends early if the thread is interrupted.
   *
   * @throws DamagedBlockException at the first damaged block
   */
  public void verifyAll() {
    for (RowFile file : mapped) {
      if (Thread.currentThread().isInterrupted()) {
        return;
      }
      if (!rarelyRead) {
        // With small pages, nearly each row of a walk or a scan would miss the TLB too.
        NativeMemory.readInHugePages(file.data());
      }
      if (format.appendOnly() && file.allVerified()) {
        file.verifyAgain();
      } else {
        file.verifyAll();
      }
    }
    unverified = false;
  }

  /** Bytes of memory outside the heap, mapped files included; untouched pages are not committed. */
  public long offHeapBytes() {
    long bytes = 0;
    for (MemorySegment chunk : chunks) {
      bytes += chunk.byteSize();
    }
    return bytes;
  }

  /** Frees the memory; later use is an {@link IllegalStateException}. Idempotent. */
  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      starts = new long[0];
      arena.close();
    }
  }
}
