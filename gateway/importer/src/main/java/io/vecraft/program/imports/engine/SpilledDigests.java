package io.vecraft.program.imports.engine;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The digests of many records in temporary files, divided by their ids, so that those of one id can
 * be compared with a small part of all in memory. For use by one thread.
 */
final class SpilledDigests implements Closeable {
  private static final int RECORDS_PER_BUCKET = 200_000;
  private static final int BUCKETS_MAX = 512;

  private final List<Bucket> buckets = new ArrayList<>();

  /**
   * One record.
   *
   * @param place the {@link Place#key} of a record of a file, or {@link #STORED}
   * @param isEmbedded whether the collection makes its vector
   */
  record Entry(String id, long place, boolean isEmbedded, RecordDigests digests) {
    static final long STORED = -1;
  }

  private static final class Bucket {
    private final FileChannel file;
    private final DataOutputStream out;
    private long entries;

    Bucket() throws IOException {
      // The file disappears with the process, also if that is killed.
      file =
          FileChannel.open(
              Files.createTempFile("vecraft-verify", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }
  }

  /**
   * @param records how many the files have
   */
  SpilledDigests(long records) throws IOException {
    for (int i = Math.clamp(Math.ceilDiv(records, RECORDS_PER_BUCKET), 1, BUCKETS_MAX);
        i > 0;
        i--) {
      buckets.add(new Bucket());
    }
  }

  void add(Entry entry) {
    Bucket bucket = buckets.get(Math.floorMod(entry.id().hashCode(), buckets.size()));
    byte[] id = entry.id().getBytes(StandardCharsets.UTF_8);
    try {
      bucket.out.writeInt(id.length);
      bucket.out.write(id);
      bucket.out.writeLong(entry.place());
      bucket.out.writeBoolean(entry.isEmbedded());
      entry.digests().write(bucket.out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a temporary file: " + e.getMessage(), e);
    }
    bucket.entries++;
  }

  /**
   * Passes on the entries of one bucket after the other, in the order in which they were added.
   *
   * @param afterBucket is called when no further entry has one of the ids so far
   */
  void read(Consumer<Entry> each, Runnable afterBucket) throws IOException {
    for (Bucket bucket : buckets) {
      bucket.out.flush();
      var in =
          new DataInputStream(
              new BufferedInputStream(Channels.newInputStream(bucket.file.position(0))));
      for (long i = 0; i < bucket.entries; i++) {
        String id = new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
        each.accept(new Entry(id, in.readLong(), in.readBoolean(), RecordDigests.read(in)));
      }
      afterBucket.run();
    }
  }

  @Override
  public void close() throws IOException {
    for (Bucket bucket : buckets) {
      bucket.file.close();
    }
  }
}
