package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.ByteLog;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.index.metadata.StoredJson;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Ids and metadata of versions, and who asked for them, outside the heap.
 *
 * <p>An entry of a version is the position of its request's entry in eight bytes, the length of the
 * id in two, the id, the metadata. An entry of a request is the length of the request id in two
 * bytes, the request id, the principal. One thread appends, any number read.
 *
 * <p>A patched version may share metadata with an earlier version of its record, the base, whose
 * entry has all of its own. The highest bit of the request's position is set then. In place of the
 * metadata stand the position of the base in eight bytes, the length of all deltas of that base so
 * far in eight, and a {@link MetadataDelta}.
 */
public final class PayloadLog implements AutoCloseable {
  public static final byte[] EMPTY = {};
  private static final String NAME = "payload";
  static final int HEADER = Long.BYTES + Short.BYTES;
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int SHORT_MASK = 0xFFFF;

  /** Those of a UUID. */
  private static final int ID_BYTES_USUAL = 36;

  /** Of entries that are left to files, the first chunk and the last stay. */
  static final long KEPT_BYTES = 2L * RowFormat.CHUNK_BYTES;

  private static final long SHARES = Long.MIN_VALUE;
  private static final int SHARE_HEADER = 2 * Long.BYTES;

  /** Smaller metadata is always stored whole, which is faster to read. */
  private static final int SHARED_BYTES_MIN = 1 << 10;

  /** A delta of up to so many bytes is no reason for a new base. */
  private static final int SMALL_DELTA_BYTES = 512;

  /** So many bytes that could have been shared are worth a feature level. */
  private static final long REPEATED_BYTES_MAX = 1 << 20;

  private static final long MARK_BYTES = 256 << 10;

  private final ByteLog log;

  /** The bytes that sharing has saved below some positions, since the log was opened. */
  private final NavigableMap<Long, Long> savedBelow = new ConcurrentSkipListMap<>(Map.of(0L, 0L));

  // Written by the thread that appends.
  private volatile boolean mayShare;
  private volatile boolean hasShared;
  private volatile long repeatedBytes;
  private long savedBytes;

  private PayloadLog(ByteLog log, boolean hasShared) {
    this.log = log;
    this.mayShare = hasShared;
    this.hasShared = hasShared;
    log.releaseWhenStored(false);
  }

  static PayloadLog create() {
    return new PayloadLog(ByteLog.create(NAME), false);
  }

  static PayloadLog open(Path directory, ShardContents contents) throws IOException {
    Part part = contents.require(ShardContents.PAYLOAD, "");
    return new PayloadLog(
        ByteLog.open(NAME, directory, part.files(), contents.payloadBytes()),
        part.version() >= ShardContents.PAYLOADS_THAT_SHARE);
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

  /**
   * Appends a version that a patch has made, as a delta if that halves it and is allowed.
   *
   * @param previous the position of an earlier version of the same record
   */
  long appendPatched(long context, byte[] id, byte[] metadata, long previous) {
    if (metadata.length < SHARED_BYTES_MIN || wantsToShare()) {
      return append(context, id, metadata);
    }
    long base = previous;
    long deltaBytes = 0;
    if (shares(log.read(previous, 0, HEADER))) {
      ByteBuffer share = numbers(log.read(previous, HEADER + id.length, SHARE_HEADER));
      base = share.getLong();
      deltaBytes = share.getLong();
    }
    byte[] delta = MetadataDelta.between(metadata(base), metadata);
    deltaBytes += delta.length;
    // A large change that every later delta would repeat soon costs as much as a new base.
    if (delta.length > metadata.length / 2
        || (delta.length > SMALL_DELTA_BYTES && deltaBytes > metadata.length)) {
      return append(context, id, metadata);
    }
    if (!mayShare) {
      repeatedBytes = repeatedBytes + metadata.length - delta.length;
      return append(context, id, metadata);
    }
    hasShared = true;
    if (savedBytes - savedBelow.lastEntry().getValue() >= MARK_BYTES) {
      savedBelow.put(log.size(), savedBytes);
    }
    savedBytes += metadata.length - delta.length;
    ByteBuffer share = numbers(new byte[SHARE_HEADER + delta.length]);
    return append(context | SHARES, id, share.putLong(base).putLong(deltaBytes).put(delta).array());
  }

  /**
   * About the position that an entry would have if no metadata were shared. That measures the work
   * of a replay, and the size of a text index.
   */
  public long unshared(long position) {
    return position + Objects.requireNonNull(savedBelow.floorEntry(position)).getValue();
  }

  /** The same for the {@link #size}. */
  public long unsharedSize() {
    return unshared(size());
  }

  /** Called once every process can read entries that share metadata. */
  public void allowSharing() {
    mayShare = true;
  }

  boolean mayShare() {
    return mayShare;
  }

  /** Whether patches have repeated much metadata, because sharing it is not allowed yet. */
  public boolean wantsToShare() {
    return !mayShare && repeatedBytes >= REPEATED_BYTES_MAX;
  }

  /** Whether any version shares metadata with another. */
  public boolean hasShared() {
    return hasShared;
  }

  public Version version(long position) {
    byte[] entry = log.read(position);
    int end = HEADER + idLength(entry);
    return new Version(
        Arrays.copyOfRange(entry, HEADER, end),
        shares(entry) ? metadata(position) : Arrays.copyOfRange(entry, end, entry.length));
  }

  public byte[] metadata(long position) {
    StoredJson metadata = inPlace(position);
    return metadata.bytes(0, metadata.length());
  }

  /** The metadata of a version, left in its place. */
  public StoredJson inPlace(long position) {
    byte[] header = log.read(position, 0, HEADER);
    int start = HEADER + idLength(header);
    int size = log.length(position) - start;
    if (!shares(header)) {
      return new InLog(log, position, start, size);
    }
    long base = numbers(log.read(position, start, Long.BYTES)).getLong();
    return new MetadataDelta(
        new InLog(log, base, start, log.length(base) - start),
        log.read(position, start + SHARE_HEADER, size - SHARE_HEADER));
  }

  private record InLog(ByteLog log, long position, int start, int length) implements StoredJson {
    @Override
    public void copy(int from, byte[] into, int offset, int count) {
      log.copy(position, start + from, into, offset, count);
    }
  }

  /** The length of the id and the metadata of a version, including what it shares. */
  public int versionBytes(long position) {
    return idLength(log.read(position, 0, HEADER)) + inPlace(position).length();
  }

  /** How many of the {@link #versionBytes} are stored only in an earlier version. */
  int sharedBytes(long position) {
    return hasShared ? Math.max(0, versionBytes(position) - (log.length(position) - HEADER)) : 0;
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
    return MemorySegment.ofArray(log.read(position, 0, Long.BYTES)).get(LONG, 0) & ~SHARES;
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

  private static boolean shares(byte[] entry) {
    return entry[Long.BYTES - 1] < 0;
  }

  private static ByteBuffer numbers(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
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

  void verifyAll() {
    log.verifyAll();
  }

  long offHeapBytes() {
    return log.offHeapBytes();
  }

  @Override
  public void close() {
    log.close();
  }
}
