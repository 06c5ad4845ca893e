package io.vecraft.program.imports;

import com.github.luben.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * A text file that can be read several times, whatever its encoding, and whether compressed with
 * gzip or zstd or not.
 */
final class TextFile {
  private final Path file;
  private final long size;
  private final Encodings.Found encoding;
  private volatile long read;

  /**
   * Reads the file once, to find its encoding.
   *
   * @param guesses whether text that is not Unicode may be taken for Windows-1252
   */
  TextFile(Path file, ImportOptions options, boolean guesses) throws IOException {
    this.file = file;
    this.size = Files.size(file);
    this.encoding = Encodings.find(file.toString(), this::bytes, options.encoding(), guesses);
  }

  /** What was detected and may be wrong. */
  Optional<String> notice() {
    return encoding.notice();
  }

  /** How much of the file the last reader has read, from 0 to 1. */
  double fraction() {
    return size == 0 ? 1 : Math.min(1, (double) read / size);
  }

  /** A reader from the start of the text, without a byte-order mark. */
  Reader open() throws IOException {
    InputStream in = bytes();
    try {
      in.skipNBytes(encoding.markBytes());
      return new InputStreamReader(
          in,
          encoding
              .charset()
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPORT)
              .onUnmappableCharacter(CodingErrorAction.REPORT));
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  private InputStream bytes() throws IOException {
    read = 0;
    return decompressed(new Counting(Files.newInputStream(file)));
  }

  /** The content of a file that may be compressed; closes the stream when it fails. */
  static InputStream decompressed(InputStream file) throws IOException {
    BufferedInputStream in = new BufferedInputStream(file, 1 << 16);
    try {
      in.mark(4);
      byte[] magic = in.readNBytes(4);
      in.reset();
      return switch (Compression.of(magic)) {
        case GZIP -> new GZIPInputStream(in, 1 << 16);
        case ZSTD -> new ZstdInputStream(in);
        case NONE -> in;
      };
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** How a file is compressed, by its first bytes. */
  enum Compression {
    NONE,
    GZIP,
    ZSTD;

    static Compression of(byte[] magic) {
      if (magic.length >= 2 && magic[0] == 0x1F && magic[1] == (byte) 0x8B) {
        return GZIP;
      }
      boolean zstd =
          magic.length >= 4
              && magic[0] == 0x28
              && magic[1] == (byte) 0xB5
              && magic[2] == 0x2F
              && magic[3] == (byte) 0xFD;
      return zstd ? ZSTD : NONE;
    }
  }

  /** Counts what is read of the file itself, not of its decompressed content. */
  private final class Counting extends FilterInputStream {
    private long count;

    Counting(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int b = super.read();
      if (b >= 0) {
        read = ++count;
      }
      return b;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      int got = super.read(into, from, length);
      if (got > 0) {
        count += got;
        read = count;
      }
      return got;
    }
  }
}
