package io.vecraft.index.metadata;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/**
 * Indexes that no definition names. One is built once filters have parsed so many records for lack
 * of it that this has cost as much as building it. They are in no file, and their segments together
 * take no more memory than the records.
 *
 * <p>One thread at a time advances them; all else is thread-safe.
 */
final class AutomaticIndexes {
  static final int COUNT_MAX = 32;

  /** Fewer rows are parsed in about a millisecond. */
  static final int ROWS_MIN = 1_024;

  /** Indexing a row takes as long as parsing it so many times. */
  private static final int BUILD_COST = 2;

  /** An index that did not fit is tried again after so many times its cost. */
  private static final int RETRY_FACTOR = 100;

  /** A request that parses so many rows is slow enough for a warning. */
  static final int SLOW_ROWS_MIN = 10_000;

  private static final int WANTED_MAX = 256;

  /** Only an index that was not used for so long gives its place to another. */
  private static final Duration UNUSED = Duration.ofMinutes(10);

  private static final class Entry {
    final IndexBuild build;
    volatile long usedNanos = System.nanoTime();

    Entry(IndexBuild build) {
      this.build = build;
    }

    long bytes() {
      return build.index().bytes();
    }
  }

  private final IndexedRows rows;
  private final Map<IndexKey, Entry> entries = new ConcurrentHashMap<>();

  /** The rows that were parsed for lack of each index. Guarded by this. */
  private final Map<IndexKey, Long> wanted = new HashMap<>();

  /** Those that a slow request has lacked, until they are built. */
  private final Set<IndexKey> slow = ConcurrentHashMap.newKeySet();

  AutomaticIndexes(IndexedRows rows) {
    this.rows = rows;
  }

  Optional<IndexView> find(IndexKey key) {
    return Optional.ofNullable(entries.get(key))
        .map(entry -> {
          entry.usedNanos = System.nanoTime();
          return entry.build.index().view();
        });
  }

  /** Takes the numbers of rows that one request parses for lack of these indexes. */
  IntConsumer parsedFor(Set<IndexKey> lacking) {
    var total = new AtomicLong();
    return count -> parsed(lacking, count, total.addAndGet(count) >= SLOW_ROWS_MIN);
  }

  private synchronized void parsed(Set<IndexKey> lacking, int count, boolean isSlow) {
    if (rows.size() < ROWS_MIN) {
      return;
    }
    for (IndexKey key : lacking) {
      if (wanted.size() >= WANTED_MAX && !wanted.containsKey(key)) {
        wanted.clear();
        slow.clear();
      }
      if (isSlow && !entries.containsKey(key) && slow.size() < WANTED_MAX) {
        slow.add(key);
      }
      long sum = wanted.merge(key, (long) Math.ceilDiv(count, lacking.size()), Long::sum);
      if (sum >= (long) BUILD_COST * rows.size()) {
        wanted.remove(key);
        begin(key);
      }
    }
  }

  private void begin(IndexKey key) {
    if (entries.size() >= COUNT_MAX) {
      entries.entrySet().stream()
          .filter(one -> System.nanoTime() - one.getValue().usedNanos > UNUSED.toNanos())
          .min(Comparator.comparingLong(one -> one.getValue().usedNanos))
          .ifPresent(one -> entries.remove(one.getKey()));
    }
    if (entries.size() < COUNT_MAX) {
      entries.computeIfAbsent(
          key, _ -> new Entry(new IndexBuild(rows, key.schema(), key::indexed)));
    }
  }

  /** Begins those that the indexes of other rows have. */
  synchronized void adopt(AutomaticIndexes original) {
    original.entries.forEach((key, theirs) -> {
      if (rows.size() >= ROWS_MIN) {
        begin(key);
        Optional.ofNullable(entries.get(key)).ifPresent(own -> own.usedNanos = theirs.usedNanos);
      }
    });
  }

  void remove(IndexKey key) {
    entries.remove(key);
    slow.remove(key);
  }

  /** The fields that have an index, or are getting one. */
  List<String> fields() {
    return names(entries.keySet());
  }

  List<String> slowFields() {
    return slow.isEmpty() ? List.of() : names(slow);
  }

  private static List<String> names(Set<IndexKey> keys) {
    return keys.stream().map(key -> key.path().toString()).distinct().sorted().toList();
  }

  /** The most rows that an index lacks. */
  int backlog() {
    int most = 0;
    for (Entry entry : entries.values()) {
      most = Math.max(most, entry.build.backlog());
    }
    return most;
  }

  /** Gives each index a turn; returns whether any row waited. */
  boolean advance() {
    boolean worked = false;
    for (Map.Entry<IndexKey, Entry> entry : entries.entrySet()) {
      worked |= entry.getValue().build.advance();
      if (entry.getValue().build.backlog() < ROWS_MIN) {
        slow.remove(entry.getKey());
      }
    }
    if (worked && entries.values().stream().mapToLong(Entry::bytes).sum() > rows.bytes()) {
      removeLargest();
    }
    return worked;
  }

  private synchronized void removeLargest() {
    entries.entrySet().stream()
        .max(Comparator.comparingLong(one -> one.getValue().bytes()))
        .map(Map.Entry::getKey)
        .ifPresent(key -> {
          entries.remove(key);
          wanted.put(key, (long) -RETRY_FACTOR * BUILD_COST * rows.size());
        });
  }

  long offHeapBytes() {
    return entries.values().stream().mapToLong(one -> one.build.index().offHeapBytes()).sum();
  }
}
