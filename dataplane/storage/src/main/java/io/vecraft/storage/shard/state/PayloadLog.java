package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ByteLog;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.metadata.StoredJson;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Ids and metadata of versions, and who asked for them, outside the heap.
 *
 * <p>An entry of a version is the position of its request's entry in eight bytes, the length of the
 * id in two, the id, the metadata. An entry of a request is the length of the request id in two
 * bytes, the request id, the principal. One thread appends, any number read.
 */
public final class PayloadLog implements AutoCloseable {
  public static final byte[] EMPTY = {};
  private static final String NAME = "payload";
  private static final int HEADER = Long.BYTES + Short.BYTES;
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int SHORT_MASK = 0xFFFF;

  /** Those of a UUID. */
  private static final int ID_BYTES_USUAL = 36;

  /** Of entries that are left to files, the first chunk and the last stay. */
  static final long KEPT_BYTES = 2L * RowFormat.CHUNK_BYTES;

  private final ByteLog log;

  private PayloadLog(ByteLog log) {
    this.log = log;
    log.releaseWhenStored(false);
  }

  static PayloadLog create() {
    return new PayloadLog(ByteLog.create(NAME));
  }

  static PayloadLog open(Path directory, List<StoredFile> files, long size) throws IOException {
    return new PayloadLog(ByteLog.open(NAME, directory, files, size));
  }

  /** Who asked for a version. */
  public record Request(String requestId, String principal) {}

  /** A version's own bytes. */
  public record Version(byte[] id, byte[] metadata) {
    public String text() {
      return new String(id, StandardCharsets.UTF_8);
    }
  }

  public long size() {
    return log.size();
  }

  long appendContext(String requestId, String principal) {
    byte[] request = requestId.getBytes(StandardCharsets.UTF_8);
    byte[] who = principal.getBytes(StandardCharsets.UTF_8);
    byte[] entry = new byte[Short.BYTES + request.length + who.length];
    MemorySegment.ofArray(entry).set(SHORT, 0, (short) request.length);
    System.arraycopy(request, 0, entry, Short.BYTES, request.length);
    System.arraycopy(who, 0, entry, Short.BYTES + request.length, who.length);
    return log.append(entry);
  }

  long append(long context, byte[] id, byte[] metadata) {
    if (id.length > SHORT_MASK) {
      throw new IllegalArgumentException("id of " + id.length + " bytes");
    }
    byte[] entry = new byte[HEADER + id.length + metadata.length];
    MemorySegment segment = MemorySegment.ofArray(entry);
    segment.set(LONG, 0, context);
    segment.set(SHORT, Long.BYTES, (short) id.length);
    System.arraycopy(id, 0, entry, HEADER, id.length);
    System.arraycopy(metadata, 0, entry, HEADER + id.length, metadata.length);
    return log.append(entry);
  }

  public Version version(long position) {
    byte[] entry = log.read(position);
    int end = HEADER + idLength(entry);
    return new Version(
        Arrays.copyOfRange(entry, HEADER, end), Arrays.copyOfRange(entry, end, entry.length));
  }

  public byte[] metadata(long position) {
    int start = HEADER + idLength(log.read(position, 0, HEADER));
    return log.read(position, start, log.length(position) - start);
  }

  /** The metadata of a version, left in its place. */
  public StoredJson inPlace(long position) {
    int start = HEADER + idLength(log.read(position, 0, HEADER));
    int size = log.length(position) - start;
    return new StoredJson() {
      @Override
      public int length() {
        return size;
      }

      @Override
      public void copy(int from, byte[] into, int offset, int length) {
        log.copy(position, start + from, into, offset, length);
      }
    };
  }

  /** The length of the id and the metadata of a version. */
  int versionBytes(long position) {
    return log.length(position) - HEADER;
  }

  public byte[] id(long position) {
    byte[] header = log.read(position, 0, HEADER);
    return log.read(position, HEADER, idLength(header));
  }

  /** The ids of several versions, faster than one by one. */
  public byte[][] ids(long[] positions) {
    byte[][] ids = log.beginnings(positions, HEADER + ID_BYTES_USUAL);
    for (int i = 0; i < ids.length; i++) {
      int end = HEADER + idLength(ids[i]);
      ids[i] = end <= ids[i].length ? Arrays.copyOfRange(ids[i], HEADER, end) : id(positions[i]);
    }
    return ids;
  }

  boolean isOf(long position, byte[] id) {
    byte[] header = log.read(position, 0, HEADER);
    return idLength(header) == id.length
        && Arrays.equals(log.read(position, HEADER, id.length), id);
  }

  /** Position of the request of a version; versions of one log record share it. */
  long context(long position) {
    return MemorySegment.ofArray(log.read(position, 0, Long.BYTES)).get(LONG, 0);
  }

  public Request request(long position) {
    byte[] entry = log.read(context(position));
    int length = MemorySegment.ofArray(entry).get(SHORT, 0) & SHORT_MASK;
    return new Request(
        new String(entry, Short.BYTES, length, StandardCharsets.UTF_8),
        new String(
            entry,
            Short.BYTES + length,
            entry.length - Short.BYTES - length,
            StandardCharsets.UTF_8));
  }

  private static int idLength(byte[] entry) {
    return Byte.toUnsignedInt(entry[Long.BYTES]) | Byte.toUnsignedInt(entry[Long.BYTES + 1]) << 8;
  }

  List<StoredFile> write(Path directory, long generation, long size) throws IOException {
    return log.write(directory, generation, size);
  }

  /** Its memory, which it leaves to the files of checkpoints from now on, or no longer. */
  Releasable leftToFiles(boolean left) {
    log.releaseWhenStored(left);
    return log;
  }

  long offHeapBytes() {
    return log.offHeapBytes();
  }

  @Override
  public void close() {
    log.close();
  }
}
