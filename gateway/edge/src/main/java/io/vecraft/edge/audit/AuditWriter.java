package io.vecraft.edge.audit;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the events of one gateway to the AUDIT partition, one batch at a time. A batch is repeated
 * until it is durable, so the partition has a gateway's events in the order of their numbers.
 *
 * <p>The partition needs a feature level, which ends the way back to an earlier release. So the
 * writer stays dormant until that level is in force, or its settings ask for the log. Safe for
 * concurrent use.
 */
public final class AuditWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);
  private static final long BATCH_BYTES = 256 << 10;
  private static final Duration BATCH_PAUSE = Duration.ofMillis(100);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(5);
  private static final Duration HEAD_PAUSE = Duration.ofHours(1);
  private static final long ATTEMPT_MS = 10_000;
  private static final long CLOSE_MS = 5_000;

  private final AuditPartition partition;
  private final Supplier<Catalog> catalog;
  private final AuditSettings settings;
  private final LongSupplier clock;
  private final AuditBuffer buffer;
  private final Repeats repeats;
  private final Optional<HeadFile> heads;
  private final BackgroundLoop loop;
  private final AtomicBoolean idle = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong headFailures = new AtomicLong();
  private volatile boolean active;
  private volatile Optional<String> problem = Optional.empty();

  // Of the thread of the loop.
  private final AuditLines lines;
  private AuditLines.@Nullable Batch pending;
  private long headMillis;
  private boolean hasWritten;

  /**
   * A writer that has not been started.
   *
   * @param bytesMax of the events that are not durable yet
   * @param clock milliseconds since the epoch
   * @throws IllegalArgumentException if the file of heads cannot be written
   */
  public AuditWriter(
      AuditPartition partition,
      Supplier<Catalog> catalog,
      AuditSettings settings,
      long bytesMax,
      LongSupplier clock) {
    this.partition = partition;
    this.catalog = catalog;
    this.settings = settings;
    this.clock = clock;
    this.buffer = new AuditBuffer(bytesMax, clock);
    this.repeats = new Repeats(event -> add(event, ""), clock);
    this.heads = settings.heads().map(HeadFile::open);
    this.lines = new AuditLines(HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
    this.headMillis = clock.getAsLong();
    this.loop = new BackgroundLoop("audit-writer", this::pause, this::run);
  }

  public void start() {
    loop.start();
  }

  /** Adds its metrics. */
  public void register(Metrics metrics) {
    metrics.counter(
        "vecraft_gateway_audit_events_total", "Audit events that are durable", written::get);
    metrics.counter(
        "vecraft_gateway_audit_lost_events_total",
        "Audit events that were lost because the journal did not take them in time",
        buffer::lost);
    metrics.counter(
        "vecraft_gateway_audit_head_failures_total",
        "Heads of the audit log that could not be written to --audit-heads",
        headFailures::get);
    metrics.gauge(
        "vecraft_gateway_audit_buffered_bytes",
        "Bytes of audit events that are not durable yet",
        () -> active ? buffer.bytes() : 0);
  }

  /** Limits the events that a caller can cause without any right. */
  public Repeats repeats() {
    return repeats;
  }

  /**
   * Adds an event, without waiting.
   *
   * @param event begun by {@link AuditKind#event}, and not ended
   * @param requestId by which it is found; empty if it is of no request
   * @return for {@link #await}
   */
  public CompletableFuture<Boolean> add(JsonOut event, String requestId) {
    if (!isWritable()) {
      return CompletableFuture.completedFuture(false);
    }
    boolean writes = isActive();
    CompletableFuture<Boolean> done =
        buffer.add(AuditChain.ascii(event.endObject().bytes()), requestId);
    if (writes && idle.get() && idle.getAndSet(false)) {
      loop.wake();
    }
    return done;
  }

  /** False on a server of the past. */
  public boolean isWritable() {
    return settings.mode() != AuditSettings.Mode.READ_ONLY;
  }

  private boolean isActive() {
    if (!active
        && isWritable()
        && (settings.isChosen() || catalog.get().featureLevel() >= FeatureLevels.ACCESS)) {
      JsonOut started =
          AuditKind.STARTED
              .event()
              .text("level", settings.level().orElse(AuditLevel.ACCESS).text())
              .bool("strict", settings.mode() == AuditSettings.Mode.STRICT);
      buffer.open(started.endObject().bytes());
      active = true;
    }
    return active;
  }

  /** Has an event written at once; returns whether it is durable by the deadline. */
  public boolean await(CompletableFuture<Boolean> added, Deadline deadline) {
    if (!added.isDone() && isActive() && problem.isEmpty()) {
      loop.wake();
    }
    try {
      return active && added.get(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits until the events so far are durable, unless the journal does not take them. */
  public void flush(Deadline deadline) {
    if (problem.isEmpty()) {
      var _ = await(buffer.newest(), deadline);
    }
  }

  /** Why the last batch is not written; empty if it is. */
  public Optional<String> problem() {
    return problem;
  }

  /** A writer without events sleeps until one comes; later ones are collected for a moment. */
  private Duration pause() {
    if (pending != null) {
      return RETRY_PAUSE;
    }
    // Set before the look, so that an event which is added meanwhile wakes the loop.
    idle.set(!hasWritten);
    if (!hasWritten && (!isActive() || buffer.isEmpty())) {
      return IDLE_PAUSE;
    }
    idle.set(false);
    return BATCH_PAUSE;
  }

  private void run() {
    repeats.reportDue();
    hasWritten = false;
    if (!isActive()) {
      return;
    }
    if (pending == null && clock.getAsLong() - headMillis >= HEAD_PAUSE.toMillis()) {
      headMillis = clock.getAsLong();
      buffer.addHead(AuditKind.HEAD.event().endObject().bytes());
    }
    boolean more = true;
    while (more) {
      more = writeBatch();
    }
  }

  /** Returns whether the batch was settled and may have left events behind. */
  private boolean writeBatch() {
    long waiting = buffer.bytes();
    AuditLines.Batch batch = pending;
    if (batch == null) {
      List<AuditBuffer.Entry> entries = buffer.take(BATCH_BYTES);
      if (entries.isEmpty()) {
        return false;
      }
      batch = lines.batch(entries);
      pending = batch;
    }
    hasWritten = true;
    try {
      Deadline deadline = Deadline.afterMillis(ATTEMPT_MS);
      partition.begin(deadline);
      partition.append(batch.id(), batch.message(), deadline);
    } catch (VecraftException e) {
      return failed(batch, e);
    }
    pending = null;
    lines.confirm(batch);
    batch.heads().forEach(this::writeHead);
    written.addAndGet(batch.entries().size());
    buffer.settle(batch.entries(), true);
    if (problem.isPresent()) {
      problem = Optional.empty();
      LOG.info("audit events are written again");
    }
    return waiting > batch.entries().stream().mapToLong(AuditBuffer.Entry::bytes).sum();
  }

  private boolean failed(AuditLines.Batch batch, VecraftException e) {
    if (e.code() == ErrorCode.LIMIT_EXCEEDED) {
      // No attempt can succeed, and all later events would wait for this one.
      LOG.warn("{} audit events are lost: {}", batch.entries().size(), e.reason());
      pending = null;
      buffer.settle(batch.entries(), false);
      return true;
    }
    if (problem.isEmpty()) {
      LOG.warn("audit events cannot be written, and wait in memory: {}", e.reason());
    }
    problem = Optional.of(e.reason());
    return false;
  }

  private void writeHead(byte[] line) {
    try {
      if (heads.isPresent()) {
        heads.get().append(line);
      }
    } catch (IOException e) {
      headFailures.incrementAndGet();
      LOG.warn("a head of the audit log cannot be written to --audit-heads: {}", e.toString());
    }
  }

  /** Writes what is left, for a few seconds at most. Idempotent. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    if (isActive()) {
      repeats.reportAll();
      buffer.addHead(AuditKind.STOPPED.event().endObject().bytes());
      if (!await(buffer.newest(), Deadline.afterMillis(CLOSE_MS))) {
        LOG.warn(
            "{} bytes of audit events are lost: {}",
            buffer.bytes(),
            problem.orElse("the journal has not answered"));
      }
    }
    // Not interrupted: that would close files of a journal in this process.
    loop.stop();
  }
}
