package io.vecraft.program.imports.engine;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the ids that a file holds more than once, however far apart. Their digests are spread over
 * buckets that overflow into temporary files, and one bucket at a time is searched, so that the
 * memory needed is a small part of the ids. For use by one thread.
 */
final class DuplicateIds implements AutoCloseable {
  /** Two longs of digest and the number of the record's place. */
  private static final int ENTRY_LONGS = 3;

  private static final int BUCKETS = 256;
  private static final int SHOWN = 3;

  private final int bucketEntries;
  private final ByteBuffer[] buckets = new ByteBuffer[BUCKETS];

  private Path directory = Path.of("");

  /**
   * An id that is repeated.
   *
   * @param place of the later record, which replaces the earlier one
   */
  record Repeated(long place, long earlier) {}

  /**
   * @param count of the records that a later one replaces
   * @param first the first repetitions in the file
   */
  record Report(long count, List<Repeated> first) {}

  DuplicateIds() {
    this(341);
  }

  /**
   * @param bucketEntries ids of a bucket that are kept in memory
   */
  DuplicateIds(int bucketEntries) {
    this.bucketEntries = bucketEntries;
  }

  /** Takes the next id of the file; places increase. */
  void add(String id, long place) {
    byte[] digest = Hashing.murmur3_128().hashBytes(id.getBytes(StandardCharsets.UTF_8)).asBytes();
    int bucket = digest[0] & 0xff;
    ByteBuffer entries = buckets[bucket];
    if (entries == null) {
      entries = ByteBuffer.allocate(bucketEntries * ENTRY_LONGS * Long.BYTES);
      buckets[bucket] = entries;
    }
    entries.put(digest, 0, 2 * Long.BYTES).putLong(place);
    if (!entries.hasRemaining()) {
      spill(bucket, entries);
    }
  }

  private void spill(int bucket, ByteBuffer entries) {
    try {
      if (directory.toString().isEmpty()) {
        directory = Files.createTempDirectory("vecraft-import");
      }
      try (var file =
          Files.newByteChannel(
              file(bucket), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        entries.flip();
        while (entries.hasRemaining()) {
          file.write(entries);
        }
        entries.clear();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a temporary file: " + e.getMessage(), e);
    }
  }

  private Path file(int bucket) {
    return directory.resolve(Integer.toString(bucket));
  }

  /** What was repeated among the ids so far. */
  Report report() {
    return report(_ -> true);
  }

  /** The repetitions so far that pass a test. */
  Report report(Predicate<Repeated> counts) {
    long count = 0;
    // The latest of the first ones is on top, to be replaced by an earlier one.
    var first = new PriorityQueue<>(Comparator.comparingLong(Repeated::place).reversed());
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      if (buckets[bucket] != null) {
        count += search(entries(bucket, buckets[bucket]), counts, first);
      }
    }
    List<Repeated> sorted = new ArrayList<>(first);
    sorted.sort(Comparator.comparingLong(Repeated::place));
    return new Report(count, sorted);
  }

  private LongBuffer entries(int bucket, ByteBuffer inMemory) {
    try {
      boolean spilled = !directory.toString().isEmpty() && Files.exists(file(bucket));
      byte[] before = spilled ? Files.readAllBytes(file(bucket)) : new byte[0];
      ByteBuffer all = ByteBuffer.allocate(before.length + inMemory.position());
      all.put(before).put(inMemory.array(), 0, inMemory.position()).flip();
      return all.order(ByteOrder.BIG_ENDIAN).asLongBuffer();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a temporary file: " + e.getMessage(), e);
    }
  }

  /** Enters the entries, which are in the order of the file, into a hash table. */
  private static long search(
      LongBuffer entries, Predicate<Repeated> counts, PriorityQueue<Repeated> first) {
    int count = entries.limit() / ENTRY_LONGS;
    int slots = Integer.highestOneBit(Math.max(1, count)) * 4;
    // Index of the entry plus one; zero is free.
    int[] table = new int[slots];
    long repeated = 0;
    for (int entry = 0; entry < count; entry++) {
      long high = entries.get(entry * ENTRY_LONGS);
      long low = entries.get(entry * ENTRY_LONGS + 1);
      int slot = (int) low & (slots - 1);
      while (table[slot] != 0 && !equals(entries, table[slot] - 1, high, low)) {
        slot = (slot + 1) & (slots - 1);
      }
      if (table[slot] != 0) {
        var found =
            new Repeated(
                entries.get(entry * ENTRY_LONGS + 2),
                entries.get((table[slot] - 1) * ENTRY_LONGS + 2));
        if (counts.test(found)) {
          repeated++;
          first.add(found);
        }
        if (first.size() > SHOWN) {
          first.remove();
        }
      }
      table[slot] = entry + 1;
    }
    return repeated;
  }

  private static boolean equals(LongBuffer entries, int entry, long high, long low) {
    return entries.get(entry * ENTRY_LONGS) == high && entries.get(entry * ENTRY_LONGS + 1) == low;
  }

  @Override
  public void close() {
    if (directory.toString().isEmpty()) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(directory);
    } catch (IOException e) {
      // The system cleans its temporary folder.
      directory.toFile().deleteOnExit();
    }
  }
}
