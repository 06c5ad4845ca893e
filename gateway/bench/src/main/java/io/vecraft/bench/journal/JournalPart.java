package io.vecraft.bench.journal;

import com.google.protobuf.ByteString;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Table;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Acknowledged appends of a journal, compared with a plain loop that writes and syncs the same
 * bytes in the same batches. One caller waits for each batch: the difference is what ordering,
 * deduplication, checksums and hand-overs cost.
 */
public final class JournalPart {
  private record Shape(int recordBytes, int batch) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(512, 1),
          new Shape(512, 16),
          new Shape(512, 64),
          new Shape(512, 512),
          new Shape(1536, 64),
          new Shape(6144, 64));

  private interface Step {
    void take() throws IOException;
  }

  private JournalPart() {}

  public static void run(Harness harness, boolean quick) throws IOException {
    Table table =
        harness.table(
            "journal",
            "Journal: acknowledged appends of one caller, and writing and syncing the same bytes");
    Duration duration = quick ? Duration.ofMillis(100) : Duration.ofSeconds(3);
    for (Shape shape : quick ? SHAPES.subList(1, 2) : SHAPES) {
      harness.progress("journal: %d x %d bytes", shape.batch, shape.recordBytes);
      Path directory = Files.createTempDirectory(harness.scratch(""), "journal-");
      double plain = shape.batch * plain(directory.resolve("plain"), shape, duration);
      double journal = shape.batch * journal(directory.resolve("journal"), shape, duration);
      table
          .row("record bytes", shape.recordBytes)
          .put("batch", shape.batch)
          .put("journal/s", journal)
          .put("journal MB/s", journal * shape.recordBytes / 1e6)
          .put("plain/s", plain)
          .put("plain MB/s", plain * shape.recordBytes / 1e6)
          .put("journal : plain", journal / plain);
    }
    table.show();
  }

  private static double journal(Path directory, Shape shape, Duration duration) throws IOException {
    try (FileClockBound bound = FileClockBound.open(directory);
        JournalServer server =
            JournalServer.open(
                JournalConfig.defaults(directory), QuorumClock.single(bound, MachineTime.SYSTEM))) {
      append(server, List.of(Appends.OPEN));
      var appends = new Appends();
      byte[] vector = Appends.vector(shape.recordBytes);
      return rate(
          duration,
          () -> append(server, appends.next(shape.batch, () -> ByteString.copyFrom(vector))));
    }
  }

  private static void append(JournalServer server, List<Append> appends) {
    if (server.appendBatch(Appends.request(appends)).join().getResultsList().stream()
        .anyMatch(result -> result.hasFailure() || result.getDuplicate())) {
      throw new IllegalStateException("an append of the measurement was refused");
    }
  }

  private static double plain(Path file, Shape shape, Duration duration) throws IOException {
    ByteBuffer data = ByteBuffer.allocateDirect(shape.recordBytes * shape.batch);
    Collections.nCopies(shape.batch, Appends.vector(shape.recordBytes)).forEach(data::put);
    try (var channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      return rate(
          duration,
          () -> {
            for (data.clear(); data.hasRemaining(); ) {
              channel.write(data);
            }
            channel.force(false);
          });
    }
  }

  /** Steps a second within the duration, after half as long that does not count. */
  private static double rate(Duration duration, Step step) throws IOException {
    steps(duration.dividedBy(2), step);
    return steps(duration, step) * 1e9 / duration.toNanos();
  }

  private static long steps(Duration duration, Step step) throws IOException {
    long steps = 0;
    for (long began = System.nanoTime(); System.nanoTime() - began < duration.toNanos(); steps++) {
      step.take();
    }
    return steps;
  }
}
