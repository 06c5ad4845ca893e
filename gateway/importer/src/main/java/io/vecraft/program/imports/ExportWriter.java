package io.vecraft.program.imports;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;

/** Writes the records of an export in the format that the name of its file says. */
public interface ExportWriter extends Closeable {

  /** Takes a record as one line of JSON, with its line break. */
  void write(byte[] line) throws IOException;

  private static ExportWriter lines(OutputStream stream) {
    OutputStream buffered = new BufferedOutputStream(stream, 1 << 16);
    return new ExportWriter() {
      @Override
      public void write(byte[] line) throws IOException {
        buffered.write(line);
      }

      @Override
      public void close() throws IOException {
        buffered.close();
      }
    };
  }

  /**
   * Creates a file.
   *
   * @param name that it gets when it is complete
   * @param warnings takes a warning if the name is that of a format that cannot be written
   */
  static ExportWriter create(Path file, Path name, Consumer<String> warnings) throws IOException {
    FileEnding ending = FileEnding.of(name);
    if (ending.format().equals("parquet") && ending.compression() == TextFile.Compression.NONE) {
      return new ExportedParquet(file);
    }
    if (ImportFormat.namesOtherThanLines(ending.format())) {
      warnings.accept(
          "%s gets JSON lines, not what its name says; export writes .parquet, .jsonl, .jsonl.gz and .jsonl.zst"
              .formatted(name));
    }
    OutputStream stream = Files.newOutputStream(file);
    return lines(
        switch (ending.compression()) {
          case GZIP -> new GZIPOutputStream(stream, 1 << 16);
          case ZSTD -> new ZstdOutputStream(stream).setChecksum(true);
          case NONE -> stream;
        });
  }
}
