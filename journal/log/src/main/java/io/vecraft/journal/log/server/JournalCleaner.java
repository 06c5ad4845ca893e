package io.vecraft.journal.log.server;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.vecraft.common.Deadline;
import io.vecraft.common.PolledJobs;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Blanks;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.journal.catalog.Findings;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.raft.LogPurge;
import io.vecraft.journal.log.raft.RaftLog;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.Cleaning;
import io.vecraft.proto.journal.ErasureFinding;
import io.vecraft.proto.journal.JournalCleaningRequest;
import io.vecraft.proto.journal.JournalCleaningResponse;
import io.vecraft.proto.journal.PartitionNeed;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds erased contents in the files of one journal node, and removes them. Frames are chained by
 * checksums, so a partition is cut after the last segment that has any. Other partitions stay
 * whole.
 *
 * <p>Invariant: no record is removed that a shard needs, that is not archived yet, or whose request
 * may be repeated. Safe for concurrent use.
 */
public final class JournalCleaner implements AutoCloseable {

  private static final long PATIENCE_MS = 10_000;
  private static final long MILLISECOND = Stamp.of(1, 0, 0);

  private final JournalConfig config;
  private final PartitionRegistry partitions;
  private final Supplier<Optional<ArchiveProgress>> archive;
  private final IntFunction<PartitionNeed> needs;
  private final Supplier<Duration> window;
  private final PolledJobs<Cleaning, JournalCleaningResponse> jobs =
      new PolledJobs<>("journal-cleaner", answer -> answer.getFindingsCount() == 0);
  private final Cache<Integer, ErasedOffsets> scans =
      CacheBuilder.newBuilder().expireAfterAccess(Duration.ofHours(1)).build();

  /** When the segments were first found clean of an erasure, in monotonic nanoseconds. */
  private final Cache<String, Long> cleanSince =
      CacheBuilder.newBuilder().expireAfterAccess(Duration.ofHours(1)).build();

  private volatile boolean closed;

  JournalCleaner(
      JournalConfig config,
      PartitionRegistry partitions,
      Supplier<Optional<ArchiveProgress>> archive,
      IntFunction<PartitionNeed> needs,
      Supplier<Duration> window) {
    this.config = config;
    this.partitions = partitions;
    this.archive = archive;
    this.needs = needs;
    this.window = window;
  }

  /** Does what a gateway asks for. Work that takes longer continues, and is a finding. */
  public JournalCleaningResponse inspect(JournalCleaningRequest request) {
    return jobs.poll(request.getCleaning(), Deadline.afterMillis(PATIENCE_MS), () -> run(request))
        .orElseGet(() ->
            JournalCleaningResponse.newBuilder()
                .addAllFindings(
                    new Findings(ErasurePlace.JOURNAL, request.getCleaning().getErasuresList())
                        .waiting(Findings.IN_PROGRESS)
                        .list())
                .build());
  }

  private synchronized JournalCleaningResponse run(JournalCleaningRequest request) {
    request
        .getPurgeMap()
        .forEach((number, closesFile) -> {
          if (partitions.find(number).map(Partition::log).orElse(null) instanceof RaftLog log
              && log.leads()) {
            log.files().advance(closesFile);
          }
        });
    return request.hasCleaning()
        ? new Pass(request).run()
        : JournalCleaningResponse.getDefaultInstance();
  }

  /** Removes nothing from now on. */
  @Override
  public void close() {
    closed = true;
  }

  private final class Pass {
    private final JournalCleaningRequest request;
    private final Cleaning.Mode mode;
    private final List<PendingErasure> erasures;
    private final Blanks blanks;
    private final Findings findings;
    private final long retries = config.dedupWindow().toMillis() * MILLISECOND;
    private final JournalCleaningResponse.Builder response = JournalCleaningResponse.newBuilder();

    Pass(JournalCleaningRequest request) {
      this.request = request;
      this.mode = request.getCleaning().getMode();
      this.erasures = request.getCleaning().getErasuresList();
      this.blanks = Blanks.of(Erasures.of(erasures));
      this.findings = new Findings(ErasurePlace.JOURNAL, erasures);
    }

    JournalCleaningResponse run() {
      try {
        List<Partition> all = List.copyOf(partitions.all());
        // Before the segments: a copy from a peer may take their place meanwhile.
        StrayFiles.find(config, all, findings);
        for (Partition partition : all) {
          if (partition.number() != Partitions.SYSTEM && partition.number() != Partitions.AUDIT) {
            segments(partition);
            if (partition.log() instanceof RaftLog log) {
              consensusLog(partition.number(), log.files());
            }
          }
        }
      } catch (IOException | UncheckedIOException | VecraftException e) {
        boolean isDamage =
            e instanceof VecraftException known && known.code() == ErrorCode.DATA_DAMAGED;
        findings.add(
            findings.erasures(),
            ErasureFinding.newBuilder()
                .setBlocked(isDamage)
                .setDetail("the journal cannot be inspected: " + e.getMessage()));
      }
      if (mode != Cleaning.Mode.VERIFY) {
        uploads();
      }
      return response.addAllFindings(findings.list()).build();
    }

    private boolean isCurrent(Partition partition) {
      return partition.store().lastOffset()
          >= request.getLastOffsetsOrDefault(partition.number(), 0);
    }

    private void segments(Partition partition) {
      if (!isCurrent(partition)) {
        long reached = partition.log().lastStamp();
        findings.waiting(
            erasures.stream()
                .filter(one -> reached <= Math.max(one.getStamp(), one.getCleaningStamp()))
                .map(one -> one.getErase().getId())
                .toList(),
            "partition %d is catching up".formatted(partition.number()),
            0);
      }
      SegmentStore store = partition.store();
      ErasedOffsets scan =
          mode == Cleaning.Mode.VERIFY
              ? new ErasedOffsets(store, erasures, blanks)
              : scans
                  .asMap()
                  .merge(
                      partition.number(),
                      new ErasedOffsets(store, erasures, blanks),
                      (known, fresh) -> known.answers(store, erasures) ? known : fresh);
      scan.find(findings.erasures())
          .forEach((offset, ids) -> {
            ErasureFinding.Builder obstacle = cut(partition, store, offset);
            findings.add(
                ids,
                obstacle.setDetail(
                    "partition %d has erased contents%s"
                        .formatted(partition.number(), obstacle.getDetail())));
          });
    }

    /** Takes the next step towards removing an offset, and returns what it waits for. */
    private ErasureFinding.Builder cut(Partition partition, SegmentStore store, long offset) {
      ErasureFinding.Builder obstacle = ErasureFinding.newBuilder();
      NavigableMap<Long, Long> sealed = store.sealedEnds();
      Map.Entry<Long, Long> end = sealed.ceilingEntry(offset);
      if (offset < store.firstOffset()) {
        return obstacle;
      }
      if (end == null) {
        seal(partition);
        return obstacle;
      }
      long until = end.getValue() + Math.max(retries, window.get().toMillis() * MILLISECOND);
      if (request.getNow() <= until) {
        return obstacle
            .setDetail(
                ", and is kept for retries and time travel: "
                    + (window.get().toMillis() * MILLISECOND > retries
                        ? "the longest time_travel_window_s of all collections"
                        : "--dedup-window-s"))
            .setUntilMs(Stamp.millis(until));
      }
      // Only records move the deduplication window, and a crash may take back those of the open
      // segment.
      if (sealed.lastEntry().getValue() <= end.getValue() + retries) {
        seal(partition);
        return obstacle;
      }
      PartitionNeed need = needs.apply(partition.number());
      if (need.getOffset() <= end.getKey()) {
        return obstacle.setDetail(", and is needed by " + need.getBy());
      }
      if (archive.get().filter(one -> one.next(partition.number()) <= end.getKey()).isPresent()) {
        return obstacle.setDetail(", and is not archived yet");
      }
      if (mode == Cleaning.Mode.REMOVE && !closed && partition.store().equals(store)) {
        store.truncate(end.getKey() + 1, Stamp.INFINITY, 0);
      }
      return obstacle;
    }

    /** A replica that lags would ask again for what is in the log already. */
    private void seal(Partition partition) {
      if (isCurrent(partition)) {
        response.addSeal(partition.number());
      }
    }

    private void consensusLog(int partition, LogPurge files) throws IOException {
      // The retry of an erased write is an entry with a later stamp, and makes no record.
      long earlier = mode == Cleaning.Mode.VERIFY ? 0 : retries;
      var inOpenFile = new HashMap<String, Boolean>();
      files.scan((batch, isOpen) -> {
        Record.Builder record =
            Record.newBuilder()
                .setStamp(Stamp.atLeast(Math.max(1, batch.stamp() - earlier), partition));
        batch.appends().forEach(append -> record.addAllOperations(append.getOperationsList()));
        blanks
            .heldBy(record.build())
            .forEach(id -> inOpenFile.merge(id, isOpen, Boolean::logicalOr));
      });
      for (PendingErasure erasure : erasures) {
        Boolean isOpen = inOpenFile.get(erasure.getErase().getId());
        long until = erasure.getErase().getUpTo() + retries;
        if (isOpen != null) {
          findings.waiting(
              List.of(erasure.getErase().getId()),
              "the consensus log of partition %d has erased contents".formatted(partition),
              Stamp.millis(until));
          if (request.getNow() > until) {
            response.putPurge(partition, isOpen || response.getPurgeOrDefault(partition, false));
          }
        }
      }
    }

    /**
     * An upload may have read records before they were cut, and store them after the archive's
     * pass.
     */
    private void uploads() {
      Set<String> held =
          findings.list().stream().map(ErasureFinding::getErasure).collect(Collectors.toSet());
      cleanSince.invalidateAll(held);
      for (String id : Sets.difference(findings.erasures(), held)) {
        long since = cleanSince.asMap().computeIfAbsent(id, _ -> System.nanoTime());
        if (archive.get().filter(one -> one.isWritingSince(since)).isPresent()) {
          findings.waiting(List.of(id), "an earlier upload to the archive is in progress", 0);
        }
      }
    }
  }
}
