package io.vecraft.coordinator;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.base.Ascii;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.CountTask;
import io.vecraft.proto.storage.Matches;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.WireFilters;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Warns of fields that no record has. A field that exists is usually found in the first record, and
 * is then remembered. To show that one is missing, all records have to be read, so that work has a
 * budget, beyond which there is no warning. Safe for concurrent use.
 */
public final class MissingFields {
  private static final int FIELDS_MAX = 10;
  private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /**
   * After its first seconds, the search for one missing field takes one part in so many of the
   * time.
   */
  private static final int PAUSE = 100;

  private static final long FAILED_PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);

  /**
   * The records that a caller may read. Others are not examined, so a warning reveals nothing about
   * them.
   *
   * @param collection its id
   * @param tenant in a collection with tenancy
   * @param role the filter of the caller's roles
   */
  public record Scope(long collection, Optional<String> tenant, Optional<Filter> role) {}

  private record Key(Scope scope, Filter present) {}

  private final Cache<Key, Boolean> found = cache();

  /** The {@link System#nanoTime} at which the pauses of a missing field end. */
  private final Cache<Key, Long> pausedUntil = cache();

  private static <V> Cache<Key, V> cache() {
    return Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();
  }

  /** Whether {@link #warnings} would read no records. */
  public boolean areFound(Scope scope, List<NamedField> fields) {
    return fields.stream().allMatch(field -> isFound(new Key(scope, field.present())));
  }

  private boolean isFound(Key key) {
    return found.getIfPresent(key) != null;
  }

  /**
   * Blocks. Without any record there is no warning.
   *
   * @param shards all that have records of the scope, each at {@code asOf} or beyond
   */
  public List<Warning> warnings(
      Scope scope, List<NamedField> fields, List<ShardReader> shards, long asOf, Deadline request) {
    // The request keeps most of its time.
    var deadline =
        new Deadline(System.nanoTime() + Math.min(SEARCH_NANOS_MAX, request.remainingNanos() / 4));
    var records = new Records(scope, shards, asOf, deadline);
    return fields.stream()
        .filter(field -> !isFound(new Key(scope, field.present())))
        .limit(FIELDS_MAX)
        .filter(field -> isMissing(new Key(scope, field.present()), records))
        .map(MissingFields::warning)
        .toList();
  }

  private boolean isMissing(Key key, Records records) {
    long start = System.nanoTime();
    long owed =
        Optional.ofNullable(pausedUntil.getIfPresent(key)).map(end -> end - start).orElse(0L);
    if (owed > PAUSE * SEARCH_NANOS_MAX || records.deadline().passed()) {
      return false;
    }
    boolean missing;
    try {
      if (records.any(key.present())) {
        found.put(key, true);
        return false;
      }
      missing = records.any(Filter.ALL);
    } catch (VecraftException e) {
      // The time is up, or a node has failed or is of an earlier release. None of it fails the
      // request.
      pausedUntil.put(key, start + PAUSE * SEARCH_NANOS_MAX + FAILED_PAUSE_NANOS);
      return false;
    }
    long now = System.nanoTime();
    pausedUntil.put(key, now + Math.max(0, owed) + PAUSE * (now - start));
    return missing;
  }

  private static Warning warning(NamedField field) {
    return new Warning(
        Warning.FIELD_MISSING,
        field.place(),
        "no record has a value in field \"%s\"; check the spelling and the case of its name"
            .formatted(Ascii.truncate(field.name(), 64, "...")));
  }

  private record Records(Scope scope, List<ShardReader> shards, long asOf, Deadline deadline) {
    boolean any(Filter filter) {
      Filter visible =
          scope.role().<Filter>map(r -> new Filter.And(List.of(filter, r))).orElse(filter);
      var matches = Matches.newBuilder().setFilter(WireFilters.toWire(visible));
      var task =
          ShardTask.newBuilder().setCount(CountTask.newBuilder().setMatches(matches).setAny(true));
      ShardTasks tasks = ShardTasks.newBuilder().addTasks(task).build();
      return shards.stream()
          .map(shard -> RecordReader.of(shard.within(deadline), scope.tenant()))
          .anyMatch(reader -> reader.run(tasks, asOf, deadline).getResults(0).getCount() > 0);
    }
  }
}
