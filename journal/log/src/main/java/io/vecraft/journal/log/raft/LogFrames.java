package io.vecraft.journal.log.raft;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Walks through the bytes of a {@link LogFile}, whose format is that of Ratis: a header, then the
 * entries, then zeros that were written in advance. An entry is its length as a varint, its bytes,
 * and the CRC32C of both.
 */
final class LogFrames {
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

  /** The smallest unit that a disk writes whole. */
  private static final int SECTOR_BYTES = 512;

  private final byte[] bytes;
  private int position;

  LogFrames(byte[] bytes) {
    this.bytes = bytes;
    boolean hasHeader =
        bytes.length >= HEADER.length
            && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length);
    this.position = hasHeader ? HEADER.length : 0;
  }

  /** Where the intact bytes that were passed end. */
  int position() {
    return position;
  }

  /** Passes the next entry, if it is intact. */
  boolean next() {
    int end = endOfNext();
    if (end < 0) {
      return false;
    }
    var crc = new CRC32C();
    crc.update(bytes, position, end - Integer.BYTES - position);
    if (ByteBuffer.wrap(bytes).getInt(end - Integer.BYTES) != (int) crc.getValue()) {
      return false;
    }
    position = end;
    return true;
  }

  /** Whether nothing was written after the position. */
  boolean isAtEnd() {
    return isZero(position, bytes.length);
  }

  /**
   * Whether a power loss can explain the bytes at the position, which are no intact entry. What did
   * not reach the disk reads as zeros, or lies beyond the end of the file. The header is synced
   * before any entry is written.
   */
  boolean looksTorn() {
    int end = endOfNext();
    if (end < 0) {
      return position > 0;
    }
    for (int at = Math.ceilDiv(position, SECTOR_BYTES) * SECTOR_BYTES;
        at < end;
        at += SECTOR_BYTES) {
      if (isZero(at, Math.min(at + SECTOR_BYTES, bytes.length))) {
        return true;
      }
    }
    return isZero(end - Integer.BYTES, end);
  }

  /** Where the next entry ends according to its length; -1 if that is not within the file. */
  private int endOfNext() {
    if (position == 0) {
      return -1;
    }
    CodedInputStream in = CodedInputStream.newInstance(bytes, position, bytes.length - position);
    try {
      int length = in.readRawVarint32();
      long end = (long) position + in.getTotalBytesRead() + length + Integer.BYTES;
      return length > 0 && end <= bytes.length ? (int) end : -1;
    } catch (IOException _) {
      return -1;
    }
  }

  private boolean isZero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
