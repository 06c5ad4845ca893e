package io.vecraft.journal.log.server;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.segment.FileAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses what would exceed the limits, before anything was done. Safe for concurrent use. */
final class Admission {
  private static final Logger log = LoggerFactory.getLogger(Admission.class);

  /** Disks take some hundred MB a second: what is written in between fits into the reserve. */
  private static final long DISK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** An append is written to the consensus log, and again to a segment. */
  private static final long COPIES = 2;

  private final JournalLimits limits;
  private final Path directory;
  private final FileAccess files;
  private final LogBytes logs;
  private final List<Partition> partitions = new CopyOnWriteArrayList<>();
  private final AtomicLong inFlightBytes = new AtomicLong();
  private final AtomicLong diskCheckedAt = new AtomicLong(System.nanoTime() - DISK_EVERY_NANOS);
  private volatile Optional<String> diskProblem = Optional.empty();

  /** Bytes of the consensus logs on disk. */
  interface LogBytes {
    long now() throws IOException;
  }

  Admission(JournalLimits limits, Path directory, FileAccess files, LogBytes logs) {
    this.limits = limits;
    this.directory = directory;
    this.files = files;
    this.logs = logs;
  }

  /** Counts what a partition holds. */
  void count(Partition partition) {
    partitions.add(partition);
  }

  /** Counts it no more. */
  void forget(Partition partition) {
    partitions.remove(partition);
  }

  /** Lets a request in, which {@link #leave} ends, or says why not. */
  Optional<VecraftException> enter(long bytes) {
    Optional<String> problem = diskProblem();
    if (problem.isPresent()) {
      return Optional.of(new VecraftException(ErrorCode.BACK_PRESSURE, problem.get()));
    }
    long before = inFlightBytes.getAndAdd(bytes);
    // One request alone is always let in, or a large one would never be.
    if (before > 0 && before + bytes > limits.inFlightBytes()) {
      inFlightBytes.addAndGet(-bytes);
      return Optional.of(
          new VecraftException(
              ErrorCode.BACK_PRESSURE,
              "%d bytes of appends are in flight, the limit is %d"
                  .formatted(before, limits.inFlightBytes())));
    }
    return Optional.empty();
  }

  void leave(long bytes) {
    inFlightBytes.addAndGet(-bytes);
  }

  long inFlightBytes() {
    return inFlightBytes.get();
  }

  /** Whether a stamp can have come from the clock that has just answered {@code now}. */
  static boolean plausible(long stamp, long now) {
    return stamp >= 0 && Stamp.millis(stamp) <= Stamp.millis(now) + QuorumClock.AHEAD_MAX_MILLIS;
  }

  /** What the journal takes of its disk now. */
  JournalSpace space() {
    try {
      return space(logs.now());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the free space of " + directory, e);
    }
  }

  private JournalSpace space(long logBytes) throws IOException {
    // The store of a replica is another one after it has got the files of a peer.
    long segments = partitions.stream().mapToLong(partition -> partition.store().bytes()).sum();
    return new JournalSpace(
        segments,
        logBytes,
        files.usableBytes(directory),
        limits.diskReserveBytes(),
        limits.diskBytes(files, directory));
  }

  /** Why appends are refused for lack of space; empty while they are not. */
  Optional<String> diskProblem() {
    long checked = diskCheckedAt.get();
    long now = System.nanoTime();
    if (now - checked >= DISK_EVERY_NANOS && diskCheckedAt.compareAndSet(checked, now)) {
      try {
        diskProblem = space(0).problem(COPIES * inFlightBytes.get());
      } catch (IOException e) {
        log.warn("cannot read the free space of {}", directory, e);
      }
    }
    return diskProblem;
  }
}
