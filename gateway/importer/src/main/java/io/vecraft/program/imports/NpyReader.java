package io.vecraft.program.imports;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The rows of a two-dimensional array that NumPy saved, a block of them at a time. Ids are row
 * numbers.
 */
final class NpyReader implements RecordReader {
  private static final int BLOCK_BYTES = 8 << 20;

  private final Path file;
  private final FileChannel channel;
  private final NpyHeader header;
  private final int blockRows;
  private final ByteBuffer block;
  private long blockStart;
  private long blockEnd;
  private long row;

  private NpyReader(Path file, FileChannel channel, NpyHeader header) {
    this.file = file;
    this.channel = channel;
    this.header = header;
    int rowBytes = header.columns() * header.bytes();
    this.blockRows = (int) Math.max(1, Math.min(header.rows(), BLOCK_BYTES / rowBytes));
    this.block = ByteBuffer.allocate(blockRows * rowBytes).order(header.order());
  }

  static RecordFile scan(Path file) throws IOException {
    try (NpyReader reader = open(file)) {
      return new RecordFile(Outline.ofMatrix(reader.header.rows()), () -> open(file));
    }
  }

  private static NpyReader open(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    try {
      NpyHeader header =
          NpyHeader.read(file.toString(), Channels.newInputStream(channel)).matrix(file.toString());
      long needed = header.dataAt() + header.rows() * header.columns() * (long) header.bytes();
      if (channel.size() != needed) {
        throw new ImportException(
            "%s has %d bytes, its shape (%d, %d) needs %d"
                .formatted(file, channel.size(), header.rows(), header.columns(), needed));
      }
      return new NpyReader(file, channel, header);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public Optional<Row> read() {
    if (row == header.rows()) {
      return Optional.empty();
    }
    if (row == blockEnd) {
      fill();
    }
    int inBlock = (int) (row - blockStart);
    int rows = (int) (blockEnd - blockStart);
    float[] vector = new float[header.columns()];
    for (int column = 0; column < vector.length; column++) {
      int element =
          header.fortranOrder() ? column * rows + inBlock : inBlock * vector.length + column;
      vector[column] = (float) header.number(block, element * header.bytes());
    }
    return Optional.of(Row.ofVector(file, row++, vector));
  }

  private void fill() {
    blockStart = row;
    blockEnd = Math.min(header.rows(), row + blockRows);
    int rows = (int) (blockEnd - blockStart);
    int bytes = header.bytes();
    try {
      if (header.fortranOrder()) {
        for (int column = 0; column < header.columns(); column++) {
          read(column * rows * bytes, rows * bytes, column * header.rows() + blockStart);
        }
      } else {
        read(0, rows * header.columns() * bytes, blockStart * header.columns());
      }
    } catch (IOException e) {
      throw new ImportException(file + " cannot be read at row " + row, e);
    }
  }

  private void read(int into, int bytes, long element) throws IOException {
    ByteBuffer part = block.slice(into, bytes);
    long at = header.dataAt() + element * header.bytes();
    while (part.hasRemaining()) {
      if (channel.read(part, at + part.position()) < 0) {
        throw new ImportException(file + " became shorter while it was read, at row " + row);
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
