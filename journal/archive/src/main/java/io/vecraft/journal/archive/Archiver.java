package io.vecraft.journal.archive;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.Mark;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.GetOffsetResponse;
import io.vecraft.proto.journal.PartitionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the partitions that this process leads, every few seconds.
 *
 * <p>The process that leads SYSTEM also writes {@link Mark}s: it takes a timestamp from the clock
 * and has all partitions closed at it. Once every partition is archived that far, all writes
 * acknowledged before can be read from the archive. A run that fails is repeated; writes continue
 * meanwhile.
 *
 * <p>The nodes of a cluster run at the same times of the day, the one that writes marks a tenth of
 * the interval earlier. So a mark is complete soon, and not up to an interval later.
 *
 * <p>Of the other partitions the process follows how far they are archived, because it keeps what
 * is not. Safe for concurrent use.
 */
public final class Archiver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  /** A mark that only shows that nothing was written comes this often. */
  private static final long IDLE_MARK_MILLIS = Duration.ofMinutes(1).toMillis();

  /** Newest marks of this process that are kept; of the older ones the first of each day is. */
  private static final int MARKS_KEPT = 100;

  private static final int INTERVAL_PARTS = 10;
  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

  private final Source source;
  private final Supplier<ClusterArchive> opener;
  private final Duration interval;
  private final BackgroundLoop loop;
  private final BackgroundLoop confirming;
  private final Map<Integer, PartitionArchiver> partitions = new ConcurrentHashMap<>();
  private final Map<Integer, Long> archivedStamps = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong wanted = new AtomicLong();
  private final AtomicLong doubts = new AtomicLong();
  private volatile Optional<Mark> recoverable = Optional.empty();
  private volatile Optional<String> problem = Optional.empty();
  private volatile boolean forked;
  private volatile boolean isWorking;
  private volatile boolean keepsMarks;
  private volatile Runnable listener = () -> {};
  private volatile ArchiveGuard guard = ArchiveGuard.NONE;

  // Of the run in progress.
  private boolean isCompared;
  private final Deque<Mark> marks = new ArrayDeque<>();
  private final Deque<Incomplete> incomplete = new ArrayDeque<>();
  private Optional<Mark> newest = Optional.empty();
  private Optional<ClusterArchive> opened = Optional.empty();

  /** Whether no record within the offsets of the newest mark is later than its timestamp. */
  private boolean newestCoversOffsets;

  /**
   * A mark whose records may not all be archived yet.
   *
   * @param covered no write lies between the timestamp of the mark and this one
   */
  private record Incomplete(Mark mark, long covered) {}

  /**
   * A mark that is not written yet.
   *
   * @param coversOffsets whether no record within its offsets is later than its timestamp
   */
  private record Taken(Mark mark, boolean coversOffsets) {}

  /**
   * What is archived.
   *
   * @param journal of this process
   * @param leads whether this process leads a partition
   * @param cluster the journal with all partitions of the cluster
   * @param clock of the cluster
   * @param made partitions that the cluster was made with
   */
  public record Source(
      JournalApi journal,
      IntPredicate leads,
      JournalApi cluster,
      StampClock clock,
      Partitions made) {
    /** The journal of a process that has and leads all partitions. */
    public static Source of(JournalApi journal, StampClock clock, Partitions made) {
      return new Source(journal, partition -> true, journal, clock, made);
    }

    boolean isSingleNode() {
      return journal.equals(cluster);
    }
  }

  /**
   * An archiver that has not been started.
   *
   * @param opener opens the archive; called until it succeeds
   * @param interval between two runs
   */
  public Archiver(Source source, Supplier<ClusterArchive> opener, Duration interval) {
    this.source = source;
    this.opener = opener;
    this.interval = interval;
    this.loop = new BackgroundLoop("archiver", this::pause, this::run);
    this.confirming =
        new BackgroundLoop(
            "archiver-marks", interval.dividedBy(INTERVAL_PARTS), this::confirmMarks);
  }

  private Duration pause() {
    if (source.isSingleNode()) {
      return interval;
    }
    long millis = interval.toMillis();
    long phase = source.leads().test(Partitions.SYSTEM) ? 0 : millis / INTERVAL_PARTS;
    return Duration.ofMillis(millis - Math.floorMod(System.currentTimeMillis() - phase, millis));
  }

  /** Has a guard decide before each run whether it may write. */
  public Archiver guardedBy(ArchiveGuard value) {
    guard = value;
    return this;
  }

  /** Has a listener run whenever the archive has been compared with the journal. */
  void onCompared(Runnable value) {
    listener = value;
  }

  Source source() {
    return source;
  }

  /** Whether the archive responded in the last run, and is that of this journal. */
  boolean isWorking() {
    return isWorking;
  }

  /** How often the archive has seemed to lack records; counted before a later mark is complete. */
  long doubts() {
    return doubts.get();
  }

  /**
   * Keeps the marks so far, which show up to which moment the records before a gap are complete.
   */
  void keepMarks() {
    keepsMarks = true;
  }

  /** A mark of now, which is not written. */
  Mark now() {
    return mark().mark();
  }

  /** Starts to archive; the first run begins at once. */
  public Archiver start() {
    if (!source.isSingleNode()) {
      confirming.start();
    }
    loop.start();
    loop.wake();
    return this;
  }

  /** Has the archive reach a timestamp soon, also if nothing has been written. */
  public void reach(long stamp) {
    wanted.accumulateAndGet(stamp, Math::max);
    loop.wake();
  }

  /** Archives everything that was acknowledged before the call; one call at a time. */
  synchronized void run() {
    isCompared = false;
    try {
      archiveAll();
      problem = Optional.empty();

    } catch (RuntimeException e) {
      isWorking = isCompared;
      problem = Optional.of(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void archiveAll() {
    beginLags();
    checkPlace();
    ClusterArchive archive = opened.orElseGet(this::open);
    var failures = new ArrayList<VecraftException>();
    var mark = new AtomicReference<Optional<Taken>>(Optional.empty());
    if (source.leads().test(Partitions.SYSTEM)) {
      attempt(failures, () -> mark.set(Optional.of(mark())));
    }
    var led = new ArrayList<PartitionStatus>();
    for (PartitionStatus status : source.journal().status().getPartitionsList()) {
      attempt(failures, () -> follow(archive, status, led));
    }
    // One partition of another journal shows that the others are not this one's to write either.
    Optional<VecraftException> conflict =
        failures.stream().filter(e -> e.code() == ErrorCode.CONFLICT).findFirst();
    forked = conflict.isPresent();
    if (conflict.isPresent()) {
      guard.forked();
      throw conflict.get();
    }
    // A gap is reported now, and not after an upload that may take hours.
    isCompared = true;
    isWorking = true;
    listener.run();
    for (PartitionStatus status : led) {
      attempt(failures, () -> archive(archive, status));
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    mark.get().ifPresent(taken -> add(archive, taken));
    confirmMarks();
  }

  /** What is known about an archive does not hold for one that replaces it. */
  private void checkPlace() {
    boolean isReplaced;
    try {
      isReplaced = guard.check();
    } catch (RuntimeException e) {
      // Nothing can be restored from a place that has vanished.
      recoverable = Optional.empty();
      incomplete.clear();
      throw e;
    }
    if (isReplaced) {
      partitions.clear();
      marks.clear();
      incomplete.clear();
      newestCoversOffsets = false;
      recoverable = Optional.empty();
      opened = Optional.empty();
      doubts.incrementAndGet();
    }
  }

  /** Gives each partition that is led here a lag, also if this process never archives anything. */
  private void beginLags() {
    try {
      if (!source.isSingleNode()
          && source.leads().test(Partitions.SYSTEM)
          && !archivedStamps.containsKey(Partitions.SYSTEM)) {
        // A new leader is as far behind as the previous one was.
        RecoverablePoint.findIfAny(opened.orElseGet(this::open))
            .ifPresent(point -> archivedStamps.put(Partitions.SYSTEM, point.mark().stamp()));
      }
    } finally {
      source.journal().status().getPartitionsList().stream()
          .filter(status -> source.leads().test(status.getPartition()))
          .forEach(status -> archivedStamps.putIfAbsent(status.getPartition(), closed(status)));
    }
  }

  /** A partition that was never closed has no writes so far. */
  private static long closed(PartitionStatus status) {
    return status.getClosedStamp() > 0
        ? status.getClosedStamp()
        : Stamp.of(System.currentTimeMillis(), 0, 0);
  }

  private void add(ClusterArchive archive, Taken taken) {
    if (!newestCoversOffsets || !isEnough(newest.orElseThrow(), taken.mark())) {
      write(archive, taken.mark());
      newestCoversOffsets = taken.coversOffsets();
    }
    if (incomplete.size() == MARKS_KEPT) {
      incomplete.removeFirst();
    }
    incomplete.addLast(new Incomplete(newest.orElseThrow(), taken.mark().stamp()));
  }

  /**
   * A restore ends at a mark whose records are all archived, by whichever node: the lag of SYSTEM
   * is the age of that mark.
   */
  private synchronized void confirmMarks() {
    if (!source.leads().test(Partitions.SYSTEM)) {
      incomplete.clear();
    }
    while (!incomplete.isEmpty() && isArchived(incomplete.getFirst().mark())) {
      Incomplete complete = incomplete.removeFirst();
      recoverable = Optional.of(complete.mark());
      archivedStamps.put(Partitions.SYSTEM, complete.covered());
    }
  }

  private boolean isArchived(Mark mark) {
    for (Map.Entry<Integer, Long> last : mark.lastOffsets().entrySet()) {
      PartitionArchiver archiver = archiver(opened.orElseThrow(), last.getKey());
      if (last.getValue() > 0 && archiver.next() <= last.getValue()) {
        archiver.observe();
        if (archiver.next() <= last.getValue()) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Runs a part of a run whose failure is no reason to leave out the others. A failure of the store
   * is: it would fail for all of them.
   */
  private static void attempt(List<VecraftException> failures, Runnable part) {
    try {
      part.run();
    } catch (VecraftException e) {
      failures.add(e);
    }
  }

  /** Finds out where the archive of a partition ends; adds it to {@code led} if it is led here. */
  private void follow(ClusterArchive archive, PartitionStatus status, List<PartitionStatus> led) {
    int partition = status.getPartition();
    if (source.leads().test(partition)) {
      archiver(archive, partition).adopt(status.getFirstOffset(), status.getLastOffset());
      led.add(status);
    } else {
      archiver(archive, partition).observe();
      archivedStamps.remove(partition);
    }
  }

  private void archive(ClusterArchive archive, PartitionStatus status) {
    int partition = status.getPartition();
    bytes.addAndGet(
        archiver(archive, partition).archive(status.getFirstOffset(), status.getLastOffset()));
    if (partition != Partitions.SYSTEM) {
      archivedStamps.put(partition, closed(status));
    }
  }

  private ClusterArchive open() {
    ClusterArchive archive = opener.get();
    newest = archive.newestMark();
    opened = Optional.of(archive);
    LOG.info("the journal is archived to {}", archive);
    return archive;
  }

  /** A mark of now: no partition gets a record up to its timestamp any more. */
  private Taken mark() {
    Deadline deadline = Deadline.afterMillis(ANSWER.toMillis());
    long stamp = Waits.await(source.clock().ask(), deadline, "the clock");
    Waits.await(source.clock().store(stamp), deadline, "the clock to store a timestamp");
    var answers = new LinkedHashMap<Integer, CompletableFuture<GetOffsetResponse>>();
    List<PartitionStatus> before = source.cluster().status().getPartitionsList();
    for (PartitionStatus partition : before) {
      answers.put(
          partition.getPartition(),
          source
              .cluster()
              .getOffset(
                  GetOffsetRequest.newBuilder()
                      .setPartition(partition.getPartition())
                      .setCloseAtLeast(stamp)
                      .build()));
    }
    var offsets = new LinkedHashMap<Integer, Long>();
    answers.forEach((partition, answer) ->
        offsets.put(
            partition, Waits.await(answer, deadline, "partition " + partition).getOffset()));
    boolean quiet =
        before.stream()
            .allMatch(p ->
                p.getLastStamp() <= stamp
                    && p.getLastOffset() == offsets.getOrDefault(p.getPartition(), 0L));
    return new Taken(new Mark(stamp, source.made().dataPartitions(), offsets), quiet);
  }

  private PartitionArchiver archiver(ClusterArchive archive, int partition) {
    return partitions.computeIfAbsent(
        partition,
        p ->
            new PartitionArchiver(
                p,
                source.journal(),
                archive,
                Math.max(1, newest.map(m -> m.lastOffsets().getOrDefault(p, 0L)).orElse(0L)),
                doubts::incrementAndGet));
  }

  /** Whether a mark would only show that a moment has passed, which nothing waits for. */
  private boolean isEnough(Mark before, Mark mark) {
    return before.stamp() >= wanted.get()
        && before.lastOffsets().equals(mark.lastOffsets())
        && Stamp.millis(mark.stamp()) - Stamp.millis(before.stamp()) < IDLE_MARK_MILLIS;
  }

  private void write(ClusterArchive archive, Mark mark) {
    archive.write(mark);
    if (keepsMarks) {
      keepsMarks = false;
      marks.clear();
    }
    boolean firstOfDay = newest.isEmpty() || day(newest.get()) != day(mark);
    // The first mark after a snapshot shows that a later gap has none of its records.
    boolean isWanted = !firstOfDay && newest.get().stamp() < wanted.get();
    newest = Optional.of(mark);
    if (!firstOfDay && !isWanted) {
      marks.addLast(mark);
    }
    if (marks.size() > MARKS_KEPT) {
      Mark oldest = marks.removeFirst();
      // While another node fails to upload, a restore depends on the last complete one.
      if (!recoverable.equals(Optional.of(oldest))) {
        archive.delete(oldest);
      }
    }
  }

  private static long day(Mark mark) {
    return Duration.ofMillis(Stamp.millis(mark.stamp())).toDays();
  }

  /**
   * The first offset of a partition that is not in the archive.
   *
   * @return 0 while that is not known
   */
  public long next(int partition) {
    PartitionArchiver archiver = partitions.get(partition);
    return archiver == null ? 0 : archiver.next();
  }

  /** The timestamp of the newest mark that this process has found complete; 0 before the first. */
  long recoverableStamp() {
    return recoverable.map(Mark::stamp).orElse(0L);
  }

  /** Its time; a gap may prevent its restore, which {@link ArchiveHealer} knows. */
  public Optional<Instant> recoverable() {
    return recoverable.map(mark -> Stamp.instant(mark.stamp()));
  }

  /**
   * Timestamps up to which the partitions that this process leads are archived, by partition; those
   * of its first attempt while it has not archived any of a partition.
   */
  public Map<Integer, Long> archivedStamps() {
    return Map.copyOf(archivedStamps);
  }

  /** Why the last run failed; empty if it did not. */
  public Optional<String> problem() {
    return problem.or(guard::problem);
  }

  /** Where the archive is; empty if that is not known. */
  public String place() {
    return guard.place();
  }

  /** Whether the archive has records of another journal: then this one must not change it. */
  public boolean isForked() {
    return forked;
  }

  /** Bytes that were written to the archive. */
  public long bytes() {
    return bytes.get();
  }

  /**
   * Archives what is left, and ends. Waits 10 s at most: a store that does not respond must not
   * keep a process from stopping.
   */
  @Override
  public void close() throws InterruptedException {
    loop.stop();
    confirming.stop();
    // Not interrupted when it takes too long: that would close files of the journal.
    Thread last = Thread.ofVirtual().name("archiver-end").start(this::runLast);
    if (!last.join(CLOSE_PATIENCE)) {
      LOG.warn(
          "the archive has not responded in {} s: the newest records are archived after the next"
              + " start",
          CLOSE_PATIENCE.toSeconds());
    }
  }

  private void runLast() {
    try {
      run();
    } catch (RuntimeException e) {
      LOG.warn("the newest records are archived after the next start: {}", e.getMessage());
    }
  }
}
