package io.vecraft.program.imports;

import dev.hardwood.HardwoodContext;
import dev.hardwood.InputFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A Parquet file that is read in small pieces. The library would map it, so that the memory of the
 * process would grow to the size of the file.
 */
final class ParquetInput implements InputFile {
  /** The library's defaults hold up to 256 MiB and eight decoded pages for each column. */
  private static final Map<String, Integer> READ_AHEAD =
      Map.of("sequentialChunkSize", 4 << 20, "maxCoalescedBytes", 4 << 20, "maxOutstanding", 1);

  /** The JDK copies each read through a native buffer of its size, which the thread keeps. */
  private static final int READ_BYTES = 256 << 10;

  /** The library logs which instructions it uses; held here so that its level stays. */
  private static final Logger LIBRARY = Logger.getLogger("dev.hardwood");

  /** Each thread that decodes keeps buffers of the size of a page, which DuckDB makes 100 MB. */
  static final HardwoodContext DECODER = decoder();

  private final Path file;
  private final FileChannel channel;

  ParquetInput(Path file) throws IOException {
    this.file = file;
    this.channel = FileChannel.open(file);
  }

  private static HardwoodContext decoder() {
    configureLibrary();
    return HardwoodContext.create(1);
  }

  /** Must be called before the library is first used. */
  static void configureLibrary() {
    LIBRARY.setLevel(Level.WARNING);
    READ_AHEAD.forEach((name, value) ->
        System.getProperties().putIfAbsent("hardwood.internal." + name, value.toString()));
  }

  @Override
  public void open() {
    // The constructor has opened the file.
  }

  @Override
  public ByteBuffer readRange(long offset, int length) throws IOException {
    if (offset < 0 || length < 0 || offset > length() - length) {
      throw new EOFException();
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.position() < length) {
      bytes.limit(bytes.position() + Math.min(READ_BYTES, length - bytes.position()));
      if (channel.read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException();
      }
    }
    return bytes.flip();
  }

  @Override
  public long length() throws IOException {
    return channel.size();
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
