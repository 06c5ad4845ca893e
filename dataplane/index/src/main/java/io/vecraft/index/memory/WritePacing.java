package io.vecraft.index.memory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.IntConsumer;

/** Lets background work limit the rate at which its thread writes the files of indexes. */
public final class WritePacing {
  static final int SLICE_BYTES = 4 << 20;
  private static final ScopedValue<IntConsumer> PACER = ScopedValue.newInstance();

  private WritePacing() {}

  /**
   * Runs work whose files are written in slices.
   *
   * @param pacer gets the bytes of each slice before it is written, and may wait
   */
  public static void run(IntConsumer pacer, Runnable work) {
    ScopedValue.where(PACER, pacer).run(work);
  }

  /**
   * Writes all bytes. Paced slices are flushed, or the page cache would write them in one burst.
   */
  static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
    int end = bytes.limit();
    while (bytes.position() < end) {
      if (PACER.isBound()) {
        bytes.limit(bytes.position() + Math.min(SLICE_BYTES, end - bytes.position()));
        PACER.get().accept(bytes.remaining());
      }
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      if (bytes.position() < end) {
        channel.force(false);
      }
    }
  }
}
