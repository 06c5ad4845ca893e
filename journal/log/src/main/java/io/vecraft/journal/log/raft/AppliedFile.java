package io.vecraft.journal.log.raft;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.log.segment.FileAccess;
import io.vecraft.journal.log.segment.SegmentDamage;
import io.vecraft.journal.log.segment.WholeFile;
import io.vecraft.proto.journal.AppliedPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file that says how far a replica's synced segments follow its consensus log: format, length,
 * checksum, an {@link AppliedPosition}. Replaced atomically and durably. It is made before a
 * replica votes for the first time: whoever has one has a consensus log too, or has lost it.
 */
final class AppliedFile {
  static final String NAME = "applied";
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = 12;
  private static final int MAX_BYTES = 1 << 20;

  private final FileAccess files;
  private final Path directory;

  AppliedFile(FileAccess files, Path directory) {
    this.files = files;
    this.directory = directory;
  }

  /**
   * What was written last; empty if nothing was.
   *
   * @throws VecraftException {@code data_damaged} if it is not whole
   */
  Optional<AppliedPosition> read() throws IOException {
    Path path = directory.resolve(NAME);
    Optional<ByteBuffer> content;
    try {
      content = WholeFile.read(files, path, MAX_BYTES);
    } catch (SegmentDamage e) {
      throw e.toVecraft();
    }
    if (content.isEmpty()) {
      return Optional.empty();
    }
    ByteBuffer b = content.get().order(ByteOrder.LITTLE_ENDIAN);
    if (b.limit() < HEADER_BYTES
        || b.getInt(0) != FORMAT
        || b.getInt(4) != b.limit() - HEADER_BYTES
        || b.getInt(8) != checksum(b.slice(HEADER_BYTES, b.limit() - HEADER_BYTES))) {
      throw new VecraftException(ErrorCode.DATA_DAMAGED, path + ": is damaged");
    }
    return Optional.of(AppliedPosition.parseFrom(b.slice(HEADER_BYTES, b.getInt(4))));
  }

  /** Replaces what was written before. */
  void write(AppliedPosition position) throws IOException {
    byte[] body = position.toByteArray();
    if (body.length > MAX_BYTES - HEADER_BYTES) {
      throw new IllegalArgumentException(body.length + " bytes of applied position");
    }
    ByteBuffer b = ByteBuffer.allocate(HEADER_BYTES + body.length).order(ByteOrder.LITTLE_ENDIAN);
    b.putInt(FORMAT).putInt(body.length).putInt(checksum(ByteBuffer.wrap(body))).put(body).flip();
    WholeFile.write(files, directory, NAME, b);
  }

  private static int checksum(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
