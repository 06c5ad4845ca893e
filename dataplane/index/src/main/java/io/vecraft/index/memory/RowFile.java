package io.vecraft.index.memory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/**
 * One immutable file of rows: the rows from byte 0, so that they can be mapped, then a footer with
 * the CRC32C of each 16 KiB block, the shape of the rows and a CRC32C over the footer itself.
 *
 * <p>A block is verified when it is first touched, and then gets what later deltas have of it. It
 * is read through a channel for that, because a bad sector under a mapping ends the process with
 * SIGBUS. No channel stays open: a node may have more files than descriptors. Thread-safe.
 */
final class RowFile {
  static final int BLOCK_BYTES = 16 << 10;
  private static final int BLOCK_SHIFT = 14;
  private static final long MAGIC = 0x3153574f52434556L; // "VECROWS1", little-endian
  private static final int VERSION = 1;

  /** magic, version, row bytes, first row, rows, checksum. */
  private static final int TRAILER_BYTES = 8 + 4 + 4 + 8 + 8 + 4;

  /** Blocks of one read when a whole file is verified. */
  private static final int BATCH_BLOCKS = 32;

  /** Blocks that are verified at once when the access looks sequential. */
  private static final int AHEAD_BLOCKS = 16;

  private static final int READ_ATTEMPTS = 2;

  private final Path path;

  /** Identifies the file that is mapped; its path may lead to another one later. */
  private final Optional<Object> fileKey;

  /** As it was mapped or allocated. */
  private final MemorySegment source;

  private final MemorySegment data;
  private final int[] checksums;
  private final byte[] verified;
  private final AtomicInteger unverified;
  private final List<RowDelta> deltas;

  private RowFile(
      Path path,
      Optional<Object> fileKey,
      MemorySegment source,
      int[] checksums,
      List<RowDelta> deltas) {
    this.fileKey = fileKey;
    this.deltas = deltas;
    this.path = path;
    this.source = source;
    // The same size and scope: one segment class for all memory keeps the kernels' calls direct.
    this.data = source.reinterpret(source.byteSize());
    this.checksums = checksums;
    this.verified = new byte[checksums.length];
    this.unverified = new AtomicInteger(checksums.length);
  }

  /** Writes {@code data} and makes it durable; the directory's entry is the caller's to sync. */
  static StoredFile write(
      Path directory, String name, MemorySegment data, int rowBytes, long firstRow, long rows)
      throws IOException {
    int blocks = blocks(data.byteSize());
    ByteBuffer footer =
        ByteBuffer.allocate(blocks * Integer.BYTES + TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int block = 0; block < blocks; block++) {
      footer.putInt(checksum(slice(data, block).asByteBuffer()));
    }
    footer.putLong(MAGIC).putInt(VERSION).putInt(rowBytes).putLong(firstRow).putLong(rows);
    int checksum = checksum(footer.duplicate().flip());
    footer.putInt(checksum).flip();
    long length = data.byteSize() + footer.remaining();
    try (FileChannel channel =
        FileChannel.open(
            directory.resolve(name),
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      WritePacing.write(channel, data.asByteBuffer());
      WritePacing.write(channel, footer);
      channel.force(true);
    }
    return new StoredFile(name, length, checksum);
  }

  /** How the rows of a file come into memory. */
  enum Access {
    /** A mapping that is never written. */
    READ_ONLY,
    /** A mapping whose changes stay in memory. */
    COPY_ON_WRITE,
    /** A copy: for what is too small to take one of the process's mappings. */
    COPY
  }

  /**
   * Opens a file. Its memory lives as long as the arena.
   *
   * @throws DamagedBlockException if it is not the file that {@code stored} names
   */
  static RowFile open(
      Path directory,
      StoredFile stored,
      Arena arena,
      Access access,
      int rowBytes,
      long firstRow,
      long rows)
      throws IOException {
    Path path = directory.resolve(stored.name());
    long dataBytes = rows * rowBytes;
    try (FileChannel channel = openChannel(path, access == Access.COPY_ON_WRITE)) {
      int[] checksums = readFooter(channel, path, stored, rowBytes, firstRow, rows);
      MemorySegment data =
          switch (access) {
            case READ_ONLY -> channel.map(FileChannel.MapMode.READ_ONLY, 0, dataBytes, arena);
            case COPY_ON_WRITE -> channel.map(FileChannel.MapMode.PRIVATE, 0, dataBytes, arena);
            case COPY -> {
              MemorySegment copy = NativeMemory.allocate(arena, dataBytes);
              readFully(channel, path, copy.asByteBuffer(), 0);
              yield copy;
            }
          };
      Optional<Object> key = data.isMapped() ? fileKey(path) : Optional.empty();
      return new RowFile(path, key, data, checksums, List.of());
    }
  }

  /** The same file with changes, the oldest first. Its memory must be writable and untouched. */
  RowFile with(List<RowDelta> changes) {
    return new RowFile(path, fileKey, source, checksums, changes);
  }

  /**
   * Copies the rows of a file to the beginning of {@code into} and verifies them.
   *
   * @throws DamagedBlockException if it is damaged or not the file that {@code stored} names
   */
  static void read(
      Path directory, StoredFile stored, MemorySegment into, int rowBytes, long firstRow, long rows)
      throws IOException {
    Path path = directory.resolve(stored.name());
    try (FileChannel channel = openChannel(path, false)) {
      int[] checksums = readFooter(channel, path, stored, rowBytes, firstRow, rows);
      MemorySegment data = into.asSlice(0, rows * rowBytes);
      readFully(channel, path, data.asByteBuffer(), 0);
      new RowFile(path, Optional.empty(), data, checksums, List.of()).verifyAll();
    }
  }

  /** The checksums of the blocks, once the footer is known to be the one that was written. */
  private static int[] readFooter(
      FileChannel channel, Path path, StoredFile stored, int rowBytes, long firstRow, long rows)
      throws IOException {
    long dataBytes = rows * rowBytes;
    int blocks = blocks(dataBytes);
    int footerBytes = blocks * Integer.BYTES + TRAILER_BYTES;
    if (channel.size() != stored.length() || stored.length() != dataBytes + footerBytes) {
      throw new DamagedBlockException(
          path,
          DamagedBlockException.WHOLE_FILE,
          "length is %d, not %d".formatted(channel.size(), dataBytes + footerBytes));
    }
    ByteBuffer footer = ByteBuffer.allocate(footerBytes).order(ByteOrder.LITTLE_ENDIAN);
    readFully(channel, path, footer, dataBytes);
    int checksum = checksum(footer.duplicate().limit(footerBytes - Integer.BYTES));
    int[] checksums = new int[blocks];
    for (int block = 0; block < blocks; block++) {
      checksums[block] = footer.getInt();
    }
    if (footer.getLong() != MAGIC
        || footer.getInt() != VERSION
        || footer.getInt() != rowBytes
        || footer.getLong() != firstRow
        || footer.getLong() != rows
        || footer.getInt() != checksum
        || stored.checksum() != checksum) {
      throw new DamagedBlockException(
          path, DamagedBlockException.WHOLE_FILE, "the footer is not the one written");
    }
    return checksums;
  }

  /** Reads the file from disk and compares every block with its checksum. */
  static void verify(Path directory, StoredFile stored) throws IOException {
    Path path = directory.resolve(stored.name());
    try (FileChannel channel = openChannel(path, false);
        Arena once = Arena.ofConfined()) {
      long length = channel.size();
      if (length != stored.length() || length < TRAILER_BYTES) {
        throw new DamagedBlockException(
            path,
            DamagedBlockException.WHOLE_FILE,
            "length is %d, not %d".formatted(length, stored.length()));
      }
      ByteBuffer shape = ByteBuffer.allocate(TRAILER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      readFully(channel, path, shape, length - TRAILER_BYTES);
      int rowBytes = shape.getInt(12);
      long firstRow = shape.getLong(16);
      long rows = shape.getLong(24);
      if (rowBytes <= 0 || rows < 0 || rows > length / rowBytes) {
        throw new DamagedBlockException(
            path, DamagedBlockException.WHOLE_FILE, "the footer is not the one written");
      }
      int[] checksums = readFooter(channel, path, stored, rowBytes, firstRow, rows);
      MemorySegment buffer = buffer(once, checksums.length);
      for (int first = 0; first < checksums.length; first += BATCH_BLOCKS) {
        long from = (long) first << BLOCK_SHIFT;
        MemorySegment batch =
            buffer.asSlice(0, Math.min(buffer.byteSize(), rows * rowBytes - from));
        readFully(channel, path, batch.asByteBuffer(), from);
        for (int i = 0; i < blocks(batch.byteSize()); i++) {
          if (checksum(slice(batch, i).asByteBuffer()) != checksums[first + i]) {
            throw differs(path, first + i);
          }
        }
      }
    }
  }

  // The JDK asks for a writable channel to map copy-on-write, although nothing is written.
  private static FileChannel openChannel(Path path, boolean copyOnWrite) throws IOException {
    try {
      return copyOnWrite
          ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
          : FileChannel.open(path, StandardOpenOption.READ);
    } catch (java.nio.file.NoSuchFileException e) {
      throw new DamagedBlockException(path, DamagedBlockException.WHOLE_FILE, "is missing");
    }
  }

  /** The rows. */
  MemorySegment data() {
    return data;
  }

  boolean allVerified() {
    return unverified.get() == 0;
  }

  /**
   * Verifies the blocks that hold bytes {@code from} to {@code from + length - 1} unless done.
   *
   * @throws DamagedBlockException if one is damaged
   */
  void verify(long from, long length) {
    int last = (int) ((from + length - 1) >>> BLOCK_SHIFT);
    for (int block = (int) (from >>> BLOCK_SHIFT); block <= last; block++) {
      if (verified[block] == 0) {
        verifyFrom(block, last + 1);
      }
    }
    VarHandle.acquireFence();
  }

  /**
   * Reads no more from the disk than is needed, unless the access looks sequential: a search after
   * a start touches a thousand scattered blocks.
   */
  private void verifyFrom(int first, int end) {
    int ahead = endOfUnverified(first, Math.min(checksums.length, first + AHEAD_BLOCKS));
    if (source.isMapped() && first > 0 && verified[first - 1] != 0 && ahead > end) {
      try {
        compare(first, ahead, false);
        return;
      } catch (DamagedBlockException _) {
        // A later block reports its damage when it is touched.
      }
    }
    compare(first, endOfUnverified(first, end), false);
  }

  private int endOfUnverified(int first, int endMax) {
    int end = first + 1;
    while (end < endMax && verified[end] == 0) {
      end++;
    }
    return end;
  }

  /**
   * Verifies all blocks and maps their pages; those in use were verified before and may have been
   * changed since.
   */
  void verifyAll() {
    boolean isInMemory = !source.isMapped() || NativeMemory.populate(source);
    for (int block = 0; block < checksums.length; block++) {
      if (verified[block] != 0) {
        continue;
      }
      int end = endOfUnverified(block, checksums.length);
      if (isInMemory) {
        accept(slice(data, block, end), block, false);
      } else {
        compare(block, end, false);
        slice(source, block, end).load();
      }
    }
    VarHandle.acquireFence();
  }

  /** Compares every block with its checksum again; only for rows that do not change in memory. */
  void verifyAgain() {
    compare(0, checksums.length, true);
  }

  /** Verifies blocks {@code from} to {@code to - 1}; those that are verified only {@code again}. */
  private void compare(int from, int to, boolean again) {
    if (!source.isMapped()) {
      accept(slice(data, from, to), from, again);
      return;
    }
    try (Arena once = Arena.ofConfined()) {
      MemorySegment buffer = buffer(once, to - from);
      for (int first = from; first < to; first += BATCH_BLOCKS) {
        MemorySegment mapped = slice(data, first, Math.min(to, first + BATCH_BLOCKS));
        MemorySegment batch = buffer.asSlice(0, mapped.byteSize());
        if (!readByName(batch, first)) {
          // Unlike a checksum, a copy turns SIGBUS into an error of this thread.
          batch.copyFrom(mapped);
        }
        accept(batch, first, again);
      }
    }
  }

  /** False if the mapped file has lost its name or cannot be opened, and after an interrupt. */
  private boolean readByName(MemorySegment into, int first) {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      if (!fileKey(path).equals(fileKey)) {
        return false;
      }
      readFully(channel, path, into.asByteBuffer(), (long) first << BLOCK_SHIFT);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static Optional<Object> fileKey(Path path) throws IOException {
    return Optional.ofNullable(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  private void accept(MemorySegment batch, int first, boolean again) {
    for (int i = 0; i < blocks(batch.byteSize()); i++) {
      accept(first + i, checksum(slice(batch, i).asByteBuffer()), again);
    }
  }

  // A writer verifies first, so a block that is still unverified here was unchanged when summed up.
  private synchronized void accept(int block, int checksum, boolean again) {
    if (checksum != checksums[block] && (again || verified[block] == 0)) {
      throw differs(path, block);
    }
    if (verified[block] == 0) {
      long from = (long) block << BLOCK_SHIFT;
      for (RowDelta delta : deltas) {
        delta.apply(data, from, from + BLOCK_BYTES);
      }
      VarHandle.releaseFence();
      verified[block] = 1;
      unverified.decrementAndGet();
    }
  }

  private static DamagedBlockException differs(Path path, int block) {
    return new DamagedBlockException(path, block, "checksum differs");
  }

  private static MemorySegment buffer(Arena arena, int blocks) {
    return arena.allocate((long) Math.min(blocks, BATCH_BLOCKS) << BLOCK_SHIFT);
  }

  /** Bytes of data in a file of that length, if it is one. */
  static long dataBytes(long fileLength) {
    long dataAndChecksums = fileLength - TRAILER_BYTES;
    long blockAndChecksum = BLOCK_BYTES + Integer.BYTES;
    long blocks = (dataAndChecksums + blockAndChecksum - 1) / blockAndChecksum;
    return dataAndChecksums - blocks * Integer.BYTES;
  }

  private static int blocks(long bytes) {
    return (int) ((bytes + BLOCK_BYTES - 1) >>> BLOCK_SHIFT);
  }

  private static MemorySegment slice(MemorySegment data, int block) {
    return slice(data, block, block + 1);
  }

  private static MemorySegment slice(MemorySegment data, int first, int end) {
    long from = (long) first << BLOCK_SHIFT;
    return data.asSlice(from, Math.min((long) end << BLOCK_SHIFT, data.byteSize()) - from);
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /**
   * Fills an empty buffer.
   *
   * @throws DamagedBlockException where the file ends, or where a read fails repeatedly
   */
  private static void readFully(FileChannel channel, Path path, ByteBuffer into, long position)
      throws ClosedChannelException {
    int failures = 0;
    while (into.hasRemaining()) {
      long at = position + into.position();
      int block = (int) (at >>> BLOCK_SHIFT);
      try {
        if (channel.read(into, at) < 0) {
          throw new DamagedBlockException(path, block, "the file ends early");
        }
        failures = 0;
      } catch (ClosedChannelException e) {
        // The thread was interrupted, which says nothing about the disk.
        throw e;
      } catch (IOException e) {
        if (++failures == READ_ATTEMPTS) {
          throw new DamagedBlockException(path, block, "cannot be read: " + e.getMessage());
        }
      }
    }
    into.flip();
  }
}
