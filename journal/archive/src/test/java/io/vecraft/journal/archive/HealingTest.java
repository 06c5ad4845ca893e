package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.archive.format.LogWriter;
import io.vecraft.journal.archive.format.Mark;
import io.vecraft.journal.archive.format.RecordSum;
import io.vecraft.journal.archive.format.Snapshot;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.VersionPage;
import io.vecraft.storage.shard.read.ShardReads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An archive that loses records and is healed shows the same as one that never lost any. */
class HealingTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final long SEED = Long.getLong("vecraft.seed", 1);
  private static final int ROUNDS = Math.ceilDiv(SCALE, 8);
  private static final Duration WINDOW = Duration.ofHours(5);
  private static final Duration AUDIT_KEEP = Duration.ofHours(12);
  private static final Partitions PARTITIONS = RandomJournal.PARTITIONS;

  @Test
  void noMomentIsWrongAndWhatWasPromisedStays() {
    System.out.println("seed " + SEED + " (-Dvecraft.seed)");
    for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
      try (var life = new Life(seed)) {
        for (int step = 0; step < 40; step++) {
          life.step();
        }
        life.end();
      }
    }
  }

  @Test
  void theLogBeforeAFullBackupGoesButItsSnapshotAndItsChangesStay() {
    try (var life = new Life(SEED)) {
      life.write(30);
      life.archive();
      life.snapshot(life.journal.stamps().get(20));
      life.write(60);
      life.archive();
      List<String> changes = life.changes(life.point());
      life.write(30);
      PARTITIONS.data().forEach(life::cut);
      life.archive();
      life.heal();
      assertThat(life.fullBackups).isEqualTo(1);
      String second =
          life.point().log().objects().getOrDefault(3, List.of()).stream()
              .filter(name -> name.lastStamp() > life.journal.stamps().get(20))
              .toList()
              .get(3)
              .toString();
      for (int step = 0; step < 8; step++) {
        life.write(30);
        life.archive();
        life.clean();
      }
      assertThat(life.store.objects.keySet()).noneMatch(name -> name.endsWith("log/003/" + second));
      assertThat(life.changes(life.point())).containsAll(changes);
      life.end();
    }
  }

  @Test
  void auditEventsStayForTheirTimeWhateverTheWindowAndThroughAFullBackup() {
    try (var life = new Life(SEED)) {
      for (int step = 0; step < 30; step++) {
        life.write(12);
        IntStream.range(0, 4).forEach(_ -> life.journal.audit());
        if (step == 22) {
          PARTITIONS.data().forEach(life::cut);
          life.write(12);
        }
        life.archive();
        life.heal();
        life.clean();

        long now = life.point().mark().stamp();
        JournalApi restored = ArchivedJournal.at(life.point(), now).restorable();
        List<Record> events =
            restored
                .pull(PullRequest.newBuilder().setPartition(Partitions.AUDIT).build())
                .getRecordsList();
        List<Record> written = life.journal.logs.getOrDefault(Partitions.AUDIT, List.of());
        long kept = Stamp.of(Stamp.millis(now) - AUDIT_KEEP.toMillis(), 0, 0);
        assertThat(events)
            .hasSameSizeAs(written)
            .containsAll(written.stream().filter(r -> r.getStamp() > kept).toList());
        assertThat(step < 29 || events.getFirst().getOperationsCount() == 0).isTrue();
      }
      assertThat(life.cluster().log(Partitions.AUDIT, 1).getFirst().first()).isGreaterThan(1);
      life.end();
    }
  }

  @Test
  void aGapInTheAuditLogPreventsNoRestoreIsNamedAndIsFilledAgain() {
    try (var life = new Life(SEED)) {
      for (int step = 0; step < 6; step++) {
        life.write(4);
        life.journal.audit();
        life.archive();
      }
      life.cluster().log(Partitions.AUDIT, 1).stream()
          .filter(name -> name.first() <= 2)
          .forEach(name -> life.cluster().delete(Partitions.AUDIT, name));
      long now = life.point().mark().stamp();

      ArchivedJournal cut = ArchivedJournal.at(life.point(), now);
      assertThat(cut.lostAudit().orElseThrow()).contains("of partition 250");
      assertThat(
              cut.restorable()
                  .pull(
                      PullRequest.newBuilder()
                          .setPartition(Partitions.AUDIT)
                          .setFromOffset(6)
                          .build())
                  .getRecordsList())
          .containsExactly(life.journal.logs.get(Partitions.AUDIT).getLast());
      assertThat(ArchiveCheck.run(life.point(), _ -> {}))
          .singleElement()
          .asString()
          .contains("250");
      life.heal();
      assertThat(life.fullBackups).isZero();
      assertThat(ArchivedJournal.at(life.point(), now).lostAudit()).isEmpty();
    }
  }

  @Test
  void aLostObjectOfABaseIsReportedAndHealed() {
    try (var life = new Life(SEED)) {
      life.write(200);
      life.archive();
      life.clean();
      String lost = life.cluster().objectsOfBases().getLast();
      life.cluster().deleteObject(lost);
      assertThat(RestorableMoments.of(life.cluster()).problem().orElseThrow()).contains(lost);
      life.heal();
      assertThat(life.fullBackups).isEqualTo(1);
      life.assertRestored(life.point().mark().stamp());
    }
  }

  @Test
  void aFullBackupKeepsVectorsThatWereAttachedToOlderVersions() {
    try (var life = new Life(SEED)) {
      life.journal.fillStandby();
      life.journal.fillStandby();
      PARTITIONS.data().forEach(life::cut);
      life.archive();
      life.heal();
      assertThat(life.fullBackups).isEqualTo(1);
      life.assertRestored(life.point().mark().stamp());
    }
  }

  @Test
  void aDamagedObjectAfterAGapDoesNotPreventHealing() {
    try (var life = new Life(SEED)) {
      life.write(60);
      life.archive();
      life.cluster().log(3, 1).stream()
          .filter(name -> name.first() == 1)
          .forEach(name -> life.cluster().delete(3, name));
      life.store.objects.replaceAll(
          (name, content) -> name.contains("log/003") ? new byte[1] : content);

      life.heal();
      assertThat(life.fullBackups).isEqualTo(1);
    }
  }

  @Test
  void recordsOfAnotherJournalFillNoGap() {
    try (var life = new Life(SEED);
        var other = new Life(SEED + 1)) {
      life.write(60);
      life.archive();
      other.write(200);
      life.cluster().log(3, 1).stream()
          .filter(name -> name.first() == 1)
          .forEach(name -> life.cluster().delete(3, name));
      var repairs = new ArchiveRepairs(other.live(), PARTITIONS, life.cluster());
      assertThat(repairs.refill(life.ends(), 0, () -> {})).isFalse();
      life.heal();
      assertThat(life.fullBackups).isZero();
    }
  }

  /** A journal, its archive, and what the archive has promised. */
  private static final class Life implements AutoCloseable {
    final long seed;
    final Random random;
    final RandomJournal journal;
    final MemoryStore store = new MemoryStore();
    final Map<Integer, Long> firstOffsets = new HashMap<>();
    final List<Long> snapshots = new ArrayList<>();
    int fullBackups;

    Life(long seed) {
      this.seed = seed;
      this.random = new Random(~seed);
      this.journal = new RandomJournal(new Random(seed));
      write(20);
      archive();
    }

    ClusterArchive cluster() {
      return Archive.create(store, "test").cluster("c", 1);
    }

    RecoverablePoint point() {
      return RecoverablePoint.find(cluster());
    }

    void write(int records) {
      IntStream.range(0, records).forEach(_ -> journal.write());
    }

    void archive() {
      journal.archive(List.of(cluster()));
    }

    Map<Integer, Long> ends() {
      return Map.copyOf(Maps.transformValues(journal.logs, log -> (long) log.size()));
    }

    /** The journal removes what it has of a partition, before that is archived. */
    void cut(int partition) {
      journal.skip(partition);
      firstOffsets.put(partition, journal.logs.get(partition).size() + 1L);
    }

    void step() {
      Map<Integer, Long> before = ends();
      write(3 + random.nextInt(25));
      int partition = PARTITIONS.all().get(random.nextInt(PARTITIONS.all().size()));
      int fault = random.nextInt(8);
      if (fault == 0 && partition != Partitions.SYSTEM) {
        cut(partition);
        write(random.nextInt(6));
      }
      archive();
      if (fault == 1 || fault == 2) {
        cluster().log(partition, 1).stream()
            .filter(
                name -> name.first() > before.getOrDefault(partition, 0L) && random.nextBoolean())
            .forEach(name -> cluster().delete(partition, name));
      }
      if (fault == 2 && partition != Partitions.SYSTEM) {
        firstOffsets.put(partition, journal.logs.get(partition).size() + 1L);
      }
      assertNothingIsWrong();
      heal();
      if (random.nextInt(5) == 0) {
        snapshot(journal.stamps().getLast());
      }
      if (random.nextInt(8) == 0 && !snapshots.isEmpty()) {
        cluster().deleteSnapshot("s" + snapshots.removeFirst());
      }
      clean();
      assertNothingIsWrong();
      if (!snapshots.isEmpty()) {
        assertRestored(snapshots.get(random.nextInt(snapshots.size())));
      }
    }

    void snapshot(long stamp) {
      assertThat(RestorableMoments.of(point()).problem(stamp)).as("seed %d", seed).isEmpty();
      if (cluster().add(new Snapshot("s" + stamp, stamp))) {
        snapshots.add(stamp);
      }
    }

    /** Deletes after an hour of the journal's time. */
    void clean() {
      new ArchiveRetention(
              this::cluster,
              new ArchiveRetention.Rules(WINDOW, Duration.ofMinutes(30), AUDIT_KEEP),
              () -> true,
              () -> Instant.ofEpochMilli(journal.millis() * ArchiveRetention.GRACE.toHours()),
              new BaseWriter.Limits(8, 7))
          .run();
    }

    void heal() {
      var repairs = new ArchiveRepairs(live(), PARTITIONS, cluster());
      repairs.refill(ends(), Stamp.of(journal.millis() - WINDOW.toMillis(), 0, 0), () -> {});
      if (repairs.loss(ends()).isPresent()) {
        // Writes continue, and the timestamp may lie between a transaction and its outcome.
        int first = journal.stamps().size();
        write(6);
        archive();
        long stamp = journal.stamps().get(first + random.nextInt(6)) - random.nextInt(2);
        var mark = new Mark(stamp, PARTITIONS.dataPartitions(), ends());
        Base base;
        try (var shards = new ModelShards(Replay.of(whole(stamp)))) {
          base = new FullBackup(live(), cluster(), mark, 7, _ -> {}).write(shards);
        }
        fullBackups++;
        assertRestored(stamp);
        assertCounts(base);
      }
      assertThat(repairs.loss(ends())).as("seed %d", seed).isEmpty();
      List<RestorableMoments.Range> ranges = RestorableMoments.of(cluster()).ranges();
      assertThat(ranges.getLast().has(journal.stamps().getLast()))
          .as("seed %d: %s", seed, ranges)
          .isTrue();
    }

    /** A replica that is rebuilt from the archive must count as many operations as the others. */
    private void assertCounts(Base base) {
      ArchivedJournal restored = ArchivedJournal.at(point(), base.from());
      assertThat(restored.catalog().collections()).allMatch(c -> c.getHistoryFrom() == base.from());
      Map<Base.Shard, Long> leftOut =
          Objects.requireNonNull(base.parts().get(Partitions.SYSTEM)).leftOut();
      try (Replay one = Replay.of(whole(base.from()));
          Replay other = Replay.of(restored)) {
        other
            .shards()
            .forEach((id, state) ->
                assertThat(
                        state.operations()
                            + leftOut.getOrDefault(
                                new Base.Shard(id.collectionId(), id.shard()), 0L))
                    .isEqualTo(Objects.requireNonNull(one.shards().get(id)).operations()));
      }
    }

    /** Each moment is refused or right, and none of a range is refused. */
    void assertNothingIsWrong() {
      RestorableMoments moments = RestorableMoments.of(cluster());
      List<Long> stamps = journal.stamps();
      for (int back : new int[] {5, 30, stamps.size() - 2}) {
        long stamp =
            stamps.get(stamps.size() - 1 - random.nextInt(Math.min(back, stamps.size() - 2)));
        if (moments.problem(stamp).isEmpty()) {
          assertRestored(stamp);
        } else {
          assertThat(moments.ranges()).as("seed %d", seed).noneMatch(range -> range.has(stamp));
          assertThatThrownBy(() -> restored(stamp)).isInstanceOf(VecraftException.class);
        }
      }
    }

    void assertRestored(long stamp) {
      assertThat(restored(stamp))
          .as("seed %d, moment %d", seed, stamp)
          .isEqualTo(checksums(whole(stamp)));
    }

    private Map<ShardId, Long> restored(long stamp) {
      return checksums(ArchivedJournal.at(RecoverablePoint.findForPast(cluster()), stamp));
    }

    private static Map<ShardId, Long> checksums(ArchivedJournal journal) {
      try (Replay replay = Replay.of(journal)) {
        return Map.copyOf(
            Maps.transformValues(
                replay.shards(), state -> new ShardReads(state).checksum(journal.end())));
      }
    }

    private RecoverablePoint whole() {
      ClusterArchive whole = Archive.create(new MemoryStore(), "test").cluster("c", 1);
      journal.logs.forEach((partition, log) -> {
        if (!log.isEmpty()) {
          LogWriter writer = whole.writer(partition, RecordSum.ZERO);
          log.forEach(writer::add);
          whole.write(partition, writer.finish());
        }
      });
      whole.write(
          new Mark(Stamp.endOfMillis(journal.millis()), PARTITIONS.dataPartitions(), ends()));
      return RecoverablePoint.find(whole);
    }

    private ArchivedJournal whole(long stamp) {
      return ArchivedJournal.at(whole(), stamp);
    }

    /** The running journal, which refuses to read what was cut. */
    JournalApi live() {
      return new ForwardingJournal(whole(Stamp.endOfMillis(journal.millis()))) {
        @Override
        public PullResponse pull(PullRequest request) {
          assertThat(request.getFromOffset())
              .isGreaterThanOrEqualTo(firstOffsets.getOrDefault(request.getPartition(), 1L));
          return super.pull(request);
        }

        @Override
        public StatusResponse status() {
          StatusResponse.Builder status = super.status().toBuilder();
          status
              .getPartitionsBuilderList()
              .forEach(p -> p.setFirstOffset(firstOffsets.getOrDefault(p.getPartition(), 1L)));
          return status.build();
        }
      };
    }

    List<String> changes(RecoverablePoint point) {
      return Changes.find(point, ArchiveRetentionTest.ALL_CHANGES, _ -> {}).stream()
          .map(c -> c.stamp() + c.kind() + c.collectionId() + c.id() + c.requestId())
          .toList();
    }

    void end() {
      assertThat(fullBackups).as("seed %d", seed).isPositive();
      snapshots.forEach(this::assertRestored);
      assertThat(ArchiveCheck.run(point(), _ -> {})).as("seed %d", seed).isEmpty();
      assertThat(changes(point())).as("a full backup is no change").isSubsetOf(changes(whole()));
    }

    @Override
    public void close() {
      journal.close();
    }
  }

  /** The shards of the journal, in pages of two records or so. */
  private record ModelShards(Replay replay) implements ShardStates {
    @Override
    public State open(long collectionId, int shard, long stamp, Runnable progress) {
      ShardReads reads =
          new ShardReads(
              Objects.requireNonNull(replay.shards().get(new ShardId(collectionId, shard))));
      return new State() {
        @Override
        public long replacedOperations() {
          return reads.operationsApplied(stamp) - reads.count(Optional.empty(), stamp);
        }

        @Override
        public List<Version> read(int partition, long from, int skip, int bytes, boolean contents) {
          var page =
              new VersionPage(partition, from, skip, 200, contents ? Include.ALL : Include.NOTHING);
          return reads.byVersion(page, stamp).stream()
              .map(r -> Version.of(r.version(), r.id(), r.metadata(), r.vector(), r.vectors()))
              .toList();
        }
      };
    }

    @Override
    public void close() {
      replay.close();
    }
  }
}
