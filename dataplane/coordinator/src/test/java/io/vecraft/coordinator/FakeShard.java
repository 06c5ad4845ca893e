package io.vecraft.coordinator;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OperationOutcome;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import io.vecraft.storage.read.VersionPage;
import io.vecraft.storage.read.VersionView;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.rpc.WireBytes;
import io.vecraft.storage.rpc.WireReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** A replica whose records are versions in a list, and whose frontier moves as the test says. */
public final class FakeShard implements ShardReader {
  private record Version(String id, long stamp, float[] vector) {}

  private final ShardId id;
  private final String node;
  private final FakeCluster cluster;
  private final List<Version> versions = new ArrayList<>();
  public final AtomicInteger searches = new AtomicInteger();
  public volatile ShardTasks lastSearch;

  /** Above 0 it answers with estimates where it may, which are wrong by nearly so much. */
  public volatile float estimateError;

  /** Hits that it has returned. */
  public final AtomicInteger hitsRead = new AtomicInteger();

  /** Stamps that were waited for. */
  public final Set<Long> waits = ConcurrentHashMap.newKeySet();

  public final AtomicInteger pins = new AtomicInteger();
  public volatile int pinsInLastRound;
  public volatile Runnable beforeRound = () -> {};
  public volatile long frontier;
  public volatile long safePoint;
  public volatile int unlinked;
  public volatile int localRecords;
  public volatile long currentFrom;
  public volatile Optional<String> damage = Optional.empty();
  public volatile boolean paused;

  /** Searches stand still while it is closed. */
  public volatile CountDownLatch gate = new CountDownLatch(0);

  public volatile Optional<ErrorCode> failure = Optional.empty();

  FakeShard(ShardId id, String node, FakeCluster cluster) {
    this.id = id;
    this.node = node;
    this.cluster = cluster;
  }

  synchronized void write(String recordId, long stamp, float... vector) {
    versions.add(new Version(recordId, stamp, vector));
  }

  private void check(long asOf) {
    failure.ifPresent(code -> {
      throw new VecraftException(code, "replica " + node + " fails");
    });
    if (asOf > frontier) {
      throw new IllegalArgumentException("S " + asOf + " above the frontier " + frontier);
    }
    if (asOf < safePoint) {
      throw new VecraftException(ErrorCode.SNAPSHOT_EXPIRED, "below " + safePoint);
    }
  }

  private synchronized TreeMap<String, Version> at(long asOf) {
    var visible = new TreeMap<String, Version>();
    versions.stream().filter(v -> v.stamp <= asOf).forEach(v -> visible.put(v.id, v));
    return visible;
  }

  private static RecordView view(Version v) {
    return new RecordView(v.id, v.stamp, new byte[0], new float[0]);
  }

  @Override
  public ShardId shard() {
    return id;
  }

  @Override
  public int unlinkedVectors() {
    return unlinked;
  }

  @Override
  public int localRecords() {
    return localRecords;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public long frontier() {
    return frontier;
  }

  @Override
  public long safePoint() {
    return safePoint;
  }

  @Override
  public long currentFrom() {
    return currentFrom;
  }

  @Override
  public long knownStamp() {
    return frontier;
  }

  @Override
  public void awaitFrontier(long stamp, Deadline deadline) {
    failure.ifPresent(code -> {
      throw new VecraftException(code, "replica " + node + " fails");
    });
    while (paused) {
      deadline.check("a paused replica");
      Thread.onSpinWait();
    }
    waits.add(stamp);
    while (advance() < stamp && frontier < stamp) {
      deadline.check("waited for " + stamp + " which nobody has closed");
      // Not spinning: that would keep the processor from whoever closes.
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** Comes to what is closed, as by its tail; returns that. */
  public synchronized long advance() {
    int partition =
        cluster
            .catalog
            .collection(id.collectionId())
            .orElseThrow()
            .getPlacements(id.shard())
            .getPartition();
    long closed =
        List.of(partition, Partitions.SYSTEM, Partitions.TRANSACTION).stream()
            .mapToLong(p -> cluster.closed.getOrDefault(p, 0L))
            .min()
            .orElseThrow();
    frontier = Math.max(frontier, closed);
    return closed;
  }

  private RankedIds nearest(NearestTask task, long asOf, Deadline deadline) {
    float[] query = WireBytes.floats(task.getQuery().getVector().getDense());
    if (task.hasFilter()) {
      // It filters nothing, but refuses what a real shard cannot read.
      var _ = WireFilters.fromWire(task.getFilter());
    }
    var ranked = RankedIds.newBuilder().setVisited(versions.size());
    if (task.getEstimatesSuffice() && estimateError > 0) {
      at(asOf).values().stream()
          .map(v -> distance(query, v.vector) + 0.99f * estimateError * (v.stamp % 3 - 1))
          .sorted()
          .limit(task.getLimit())
          .forEach(ranked.getEstimatesBuilder().setError(estimateError)::addDistances);
      return ranked.setStrategy("graph").build();
    }
    searches.incrementAndGet();
    try {
      if (!gate.await(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
        deadline.check("standing still");
      }
    } catch (InterruptedException e) {
      throw new VecraftException(ErrorCode.UNAVAILABLE, "interrupted");
    }
    at(asOf).values().stream()
        .sorted(Comparator.comparingDouble(v -> distance(query, v.vector)))
        .limit(task.getLimit())
        .forEach(v -> ranked.addIds(v.id).addDistances(distance(query, v.vector)));
    hitsRead.addAndGet(ranked.getIdsCount());
    return ranked.setExact(true).setStrategy("scan").build();
  }

  private static float distance(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (a[i] - b[i]) * (a[i] - b[i]);
    }
    return (float) Math.sqrt(sum);
  }

  @Override
  public List<RecordView> get(List<String> ids, long asOf, Include include) {
    check(asOf);
    var visible = at(asOf);
    return ids.stream().filter(visible::containsKey).map(i -> view(visible.get(i))).toList();
  }

  @Override
  public List<RecordView> scroll(
      Optional<Filter> filter, Optional<String> afterId, int limit, long asOf, Include include) {
    check(asOf);
    var visible = at(asOf);
    var rest = afterId.isEmpty() ? visible : visible.tailMap(afterId.get(), false);
    return rest.values().stream().limit(limit).map(FakeShard::view).toList();
  }

  @Override
  public List<RecordView> byVersion(VersionPage page, long asOf) {
    throw new UnsupportedOperationException("the coordinator makes no full backups");
  }

  @Override
  public long count(Optional<Filter> filter, long asOf) {
    check(asOf);
    return at(asOf).size();
  }

  @Override
  public synchronized OptionalInt firstWithVersions(List<String> ids, int atLeast) {
    return IntStream.range(0, ids.size())
        .filter(i -> versions.stream().filter(v -> v.id.equals(ids.get(i))).count() >= atLeast)
        .findFirst();
  }

  @Override
  public synchronized List<VersionView> history(String recordId, long beforeStamp, int limit) {
    return versions.stream()
        .filter(v -> v.id.equals(recordId) && v.stamp < beforeStamp)
        .sorted(Comparator.comparingLong(Version::stamp).reversed())
        .limit(limit)
        .map(v -> new VersionView(v.stamp, "upsert", "r", "p", new byte[0]))
        .toList();
  }

  @Override
  public synchronized long operationsApplied(long asOf) {
    check(asOf);
    return versions.stream().filter(v -> v.stamp <= asOf).count();
  }

  @Override
  public Optional<List<OperationOutcome>> outcomes(long stamp) {
    return Optional.empty();
  }

  @Override
  public TaskResults run(ShardTasks tasks, long asOf, Deadline deadline) {
    check(asOf);
    pinsInLastRound = pins.get();
    beforeRound.run();
    // Other tasks are tested with real shards; here they find nothing.
    var results = TaskResults.newBuilder();
    List<String> ranked = List.of();
    for (ShardTask task : tasks.getTasksList()) {
      TaskResult.Builder result = results.addResultsBuilder();
      if (task.hasNearest()) {
        lastSearch = tasks;
        ranked =
            result.setRanked(nearest(task.getNearest(), asOf, deadline)).getRanked().getIdsList();
      } else if (task.hasFetch()) {
        List<String> ids =
            task.getFetch().getIdsCount() > 0 ? task.getFetch().getIdsList() : ranked;
        get(ids, asOf, Include.ALL)
            .forEach(view -> result.getRecordsBuilder().addRecords(WireReads.toWire(view)));
      }
    }
    return results.build();
  }

  @Override
  public Optional<TaskResults> runAtOnce(
      ShardTasks tasks, long asOf, Deadline deadline, int postingsMax) {
    return Optional.of(run(tasks, asOf, deadline));
  }

  @Override
  public RecordReader ofTenant(String tenant) {
    throw new UnsupportedOperationException("tenants are tested with real shards");
  }

  @Override
  public long checksum(long asOf) {
    return 0;
  }

  @Override
  public Pin pin(long stamp) {
    pins.incrementAndGet();
    return pins::decrementAndGet;
  }

  @Override
  public synchronized ShardStats stats() {
    return new ShardStats(
        at(frontier).size(),
        versions.size(),
        0,
        frontier,
        0,
        1_000,
        100,
        Optional.empty(),
        damage,
        "fast",
        "lvq8",
        List.of());
  }
}
