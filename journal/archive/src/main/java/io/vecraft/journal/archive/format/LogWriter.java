package io.vecraft.journal.archive.format;

import com.github.luben.zstd.Zstd;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.vecraft.proto.archive.Block;
import io.vecraft.proto.archive.BlockShard;
import io.vecraft.proto.archive.LogFooter;
import io.vecraft.proto.archive.LogHeader;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Makes a log object of consecutive records. Its format is described in {@code log.proto}. Not
 * thread-safe.
 */
public final class LogWriter {
  static final byte[] BEGIN = "VECRALOG".getBytes(StandardCharsets.US_ASCII);
  static final byte[] END = "VECRAEND".getBytes(StandardCharsets.US_ASCII);

  /** Three lengths, the hash, {@link #END}. */
  static final int TRAILER_BYTES = 3 * Integer.BYTES + 32 + 8;

  /** Records of a block, before compression; a larger record has a dedicated block. */
  private static final int BLOCK_BYTES = 1 << 20;

  /** The fastest: records are mostly vectors, which hardly become smaller. */
  private static final int LEVEL = 1;

  private static final int HASH_DIGITS = 16;
  private static final int COMPRESSION_MAX = 4;

  private final int partition;
  private final boolean sparse;
  private final RecordSum totalBefore;
  private final ByteArrayOutputStream object = new ByteArrayOutputStream();
  private final int headerLength;
  private final LogFooter.Builder footer = LogFooter.newBuilder();
  private final Set<Long> requests = new TreeSet<>(Long::compareUnsigned);
  private RecordSum sum = RecordSum.ZERO;
  private long rawBytes;

  // The block that is being filled.
  private final ByteArrayOutputStream block = new ByteArrayOutputStream();
  private final Set<BlockShard> shards = new LinkedHashSet<>();
  private long blockFirst;

  /** A complete object. */
  public record Written(LogName name, byte[] content, RecordSum total) {}

  /**
   * Begins an object.
   *
   * @param header without a format
   * @param totalBefore the sum of all records that the archive has before the first
   */
  public LogWriter(LogHeader header, RecordSum totalBefore) {
    this(header, Formats.CURRENT, totalBefore);
  }

  /**
   * Begins an object that may leave out {@link EmptyRecords}, except for its last record. Its sums
   * are of the records in it.
   *
   * @param header without a format
   * @param first offset
   */
  public static LogWriter sparse(LogHeader header, long first) {
    var writer = new LogWriter(header, Formats.SPARSE, RecordSum.ZERO);
    writer.footer.setFirstOffset(first);
    return writer;
  }

  /**
   * The content of an object that takes the place and the name of another, with changed records.
   */
  public static byte[] rewrite(LogObject original, List<Record> records, String program) {
    var writer =
        new LogWriter(
            original.header().toBuilder().setProgram(program).build(),
            Formats.REWRITTEN,
            RecordSum.ZERO);
    writer.footer.setFirstOffset(original.name().first());
    for (int i = 0; i < records.size(); i++) {
      Record record = records.get(i);
      if (i == records.size() - 1
          || !record.equals(EmptyRecords.before(records.get(i + 1), record.getOffset()))) {
        writer.add(record);
      }
    }
    writer
        .footer
        .setFirstStamp(original.footer().getFirstStamp())
        .setOriginalHash(original.name().hash())
        .setPresentSum(writer.sum.toBytes());
    byte[] content =
        writer.finish(RecordSum.of(original.footer().getSum()), original.total()).content();
    // It replaces the only copy of other records.
    LogObject read = LogObject.read(original.name().toString(), content);
    if (!read.name().equals(original.name()) || !read.records().equals(records)) {
      throw new IllegalStateException("the rewritten " + original.name() + " has other records");
    }
    return content;
  }

  private LogWriter(LogHeader header, int format, RecordSum totalBefore) {
    this.partition = header.getPartition();
    this.sparse = format >= Formats.SPARSE;
    this.totalBefore = totalBefore;
    byte[] written = header.toBuilder().setFormat(format).build().toByteArray();
    this.headerLength = written.length;
    object.writeBytes(BEGIN);
    object.writeBytes(written);
  }

  /** Adds the next record. */
  public void add(Record record) {
    long due = Math.max(footer.getLastOffset() + 1, sparse ? footer.getFirstOffset() : 0);
    boolean follows =
        sparse
            ? record.getOffset() >= due
            : footer.getLastOffset() == 0 || record.getOffset() == due;
    if (!follows) {
      throw new IllegalArgumentException("record " + record.getOffset() + " after " + (due - 1));
    }
    byte[] encoded = encode(record);
    if (block.size() > 0 && block.size() + encoded.length > BLOCK_BYTES) {
      endBlock();
    }
    if (block.size() == 0) {
      blockFirst = record.getOffset();
    }
    writeRecord(encoded);
    for (Operation operation : record.getOperationsList()) {
      shards.add(
          BlockShard.newBuilder()
              .setCollectionId(operation.getCollectionId())
              .setShard(operation.getShard())
              .build());
    }
    if (!record.getRequestId().isEmpty()) {
      requests.add(hash(record.getRequestId()));
    }
    sum = sum.with(partition, record.getOffset(), encoded);
    if (footer.getLastOffset() == 0) {
      footer.setFirstStamp(record.getStamp());
      if (!sparse) {
        footer.setFirstOffset(record.getOffset());
      }
    }
    footer.setLastOffset(record.getOffset()).setLastStamp(record.getStamp());
  }

  /**
   * Bytes so far, without the block that is being filled. Records that compress very well count
   * with a part of their own size, because a reader has all of them in memory.
   */
  public int size() {
    return Math.max(object.size(), Ints.saturatedCast(rawBytes / COMPRESSION_MAX));
  }

  /** Ends the object, which has at least one record. */
  public Written finish() {
    return finish(sum, totalBefore.plus(sum));
  }

  private Written finish(RecordSum ofObject, RecordSum total) {
    endBlock();
    requests.forEach(footer::addRequests);
    byte[] end = footer.setSum(ofObject.toBytes()).setTotal(total.toBytes()).build().toByteArray();
    int position = object.size();
    object.writeBytes(end);
    object.writeBytes(Ints.toByteArray(headerLength));
    object.writeBytes(Ints.toByteArray(position));
    object.writeBytes(Ints.toByteArray(end.length));
    byte[] hash = Hashing.sha256().hashBytes(object.toByteArray()).asBytes();
    object.writeBytes(hash);
    object.writeBytes(END);
    return new Written(name(footer.build(), hash), object.toByteArray(), total);
  }

  /** Name of an object with this footer and SHA-256. */
  static LogName name(LogFooter footer, byte[] hash) {
    return new LogName(
        footer.getFirstOffset(),
        footer.getLastOffset(),
        footer.getLastStamp(),
        footer.getOriginalHash().isEmpty()
            ? HexFormat.of().formatHex(hash).substring(0, HASH_DIGITS)
            : footer.getOriginalHash());
  }

  private void writeRecord(byte[] encoded) {
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(block, Integer.BYTES + 1);
      out.writeUInt32NoTag(encoded.length);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    block.writeBytes(encoded);
  }

  private void endBlock() {
    if (block.size() == 0) {
      return;
    }
    byte[] raw = block.toByteArray();
    rawBytes += raw.length;
    byte[] compressed = Zstd.compress(raw, LEVEL);
    byte[] stored = compressed.length < raw.length ? compressed : raw;
    var crc = new CRC32C();
    crc.update(stored);
    footer.addBlocks(
        Block.newBuilder()
            .setPosition(object.size())
            .setLength(stored.length)
            .setRawLength(raw.length)
            .setCrc32C((int) crc.getValue())
            .setFirstOffset(blockFirst)
            .addAllShards(shards));
    object.writeBytes(stored);
    block.reset();
    shards.clear();
  }

  /** The same bytes for equal messages, also of maps. */
  static byte[] encode(MessageLite message) {
    byte[] bytes = new byte[message.getSerializedSize()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization();
    try {
      message.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.checkNoSpaceLeft();
    return bytes;
  }

  /** Hash of a request id, as footers have it. */
  private static long hash(String requestId) {
    byte[] hash = Hashing.sha256().hashString(requestId, StandardCharsets.UTF_8).asBytes();
    return Longs.fromByteArray(Arrays.copyOf(hash, Long.BYTES));
  }
}
