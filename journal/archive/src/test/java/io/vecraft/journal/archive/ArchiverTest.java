package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ticker;
import com.google.protobuf.ByteString;
import io.vecraft.common.CloseStack;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.proto.journal.Upsert;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real journal, archived to a store that fails; its past is compared with what was written. */
class ArchiverTest {
  private static final Partitions PARTITIONS = new Partitions(2);

  @TempDir private Path directory;
  private final MemoryStore store = new MemoryStore();
  private final Random random = new Random(5);
  private CloseStack opened = new CloseStack();
  private JournalServer journal;
  private QuorumClock clock;
  private Archiver archiver;
  private int written;
  private Duration elapsed = Duration.ZERO;

  @BeforeEach
  void open() {
    start(directory.resolve("journal"));
    append(
        Partitions.SYSTEM,
        Operation.newBuilder()
            .setCreateCollection(
                CreateCollection.newBuilder()
                    .setDefinition(
                        CollectionDefinition.newBuilder()
                            .setName("c")
                            .setDimension(1)
                            .setMetric("l2")
                            .setShards(2))));
    for (int partition : PARTITIONS.data()) {
      append(partition, write().setOpenShard(OpenShard.newBuilder().setEpoch(1)));
    }
  }

  @AfterEach
  void close() {
    opened.close();
  }

  private void start(Path path) {
    opened = new CloseStack();
    clock =
        QuorumClock.single(
            opened.add(FileClockBound.open(path.resolveSibling(path.getFileName() + "-clock"))),
            MachineTime.SYSTEM);
    journal =
        opened.add(
            JournalServer.open(JournalConfig.defaults(path).withPartitions(PARTITIONS), clock));
    archiver = archiver();
  }

  private Archiver archiver() {
    return archiver(Archiver.Source.of(journal, clock, PARTITIONS));
  }

  private Archiver archiver(Archiver.Source source) {
    return new Archiver(
        source,
        () ->
            Archive.create(store, "test")
                .cluster(
                    journal.identity().clusterId().toString(), journal.identity().incarnation()),
        Duration.ofSeconds(1),
        InstantSource.system(),
        new Ticker() {
          @Override
          public long read() {
            return elapsed.toNanos();
          }
        });
  }

  private static Operation.Builder write() {
    return Operation.newBuilder().setCollectionId(1).setShardEpoch(1);
  }

  private long append(int partition, Operation.Builder operation) {
    var append =
        Append.newBuilder().setRequestId("request-" + written++).addOperations(operation).build();
    AppendResult result =
        journal
            .appendBatch(
                AppendBatchRequest.newBuilder().setPartition(partition).addAppends(append).build())
            .join()
            .getResults(0);
    assertThat(result.hasFailure()).as(result.getFailure().getMessage()).isFalse();
    return result.getStamp();
  }

  private static Operation.Builder upsert(String id) {
    return write().setUpsert(Upsert.newBuilder().setId(id));
  }

  private void upsert(int count) {
    for (int i = 0; i < count; i++) {
      byte[] vector = new byte[random.nextInt(50)];
      append(
          PARTITIONS.data().get(random.nextInt(2)),
          write()
              .setUpsert(
                  Upsert.newBuilder()
                      .setId("r" + random.nextInt(9))
                      .setVector(ByteString.copyFrom(vector))));
    }
  }

  private ArchivedJournal past(long stamp) {
    ClusterArchive cluster = Archive.open(store, "test").clusters().getFirst();
    return ArchivedJournal.at(RecoverablePoint.find(cluster), stamp);
  }

  private long newest() {
    return RecoverablePoint.find(Archive.open(store, "test").clusters().getFirst()).mark().stamp();
  }

  private List<Record> live(int partition) {
    return journal
        .pull(PullRequest.newBuilder().setPartition(partition).setFromOffset(1).build())
        .getRecordsList();
  }

  /** What a reader gets that asks for a few records at a time. */
  private static List<Record> read(ArchivedJournal past, int partition) {
    var records = new ArrayList<Record>();
    long next = 1;
    while (true) {
      var batch =
          past.pull(
              PullRequest.newBuilder()
                  .setPartition(partition)
                  .setFromOffset(next)
                  .setMaxRecords(7)
                  .build());
      records.addAll(batch.getRecordsList());
      next = batch.getNextOffset();
      if (next > batch.getLastOffset()) {
        assertThat(batch.getClosedStamp()).isEqualTo(past.end());
        return records;
      }
      assertThat(batch.getClosedStamp()).isLessThanOrEqualTo(past.end());
    }
  }

  private void assertThePastIsRight() {
    List<Long> stamps =
        PARTITIONS.all().stream().flatMap(p -> live(p).stream()).map(Record::getStamp).toList();
    long created = live(Partitions.SYSTEM).getFirst().getStamp();
    for (long stamp : stamps) {
      for (long end : new long[] {stamp - 1, stamp, stamp + 1}) {
        if (end >= created && end <= newest()) {
          ArchivedJournal past = past(end);
          for (int partition : PARTITIONS.all()) {
            assertThat(read(past, partition))
                .isEqualTo(live(partition).stream().filter(r -> r.getStamp() <= end).toList());
          }
        }
      }
    }
  }

  @Test
  void everyMomentCanBeRead() {
    for (int run = 0; run < 4; run++) {
      upsert(6);
      archiver.run();
      if (run % 2 == 0) {
        // Another process continues where this one has ended.
        opened.close();
        start(directory.resolve("journal"));
      }
    }
    assertThat(newest()).isGreaterThan(live(3).getLast().getStamp());
    assertThePastIsRight();
    assertThat(past(newest()).catalog().collection("c")).isPresent();
    assertThatThrownBy(() -> past(newest() + 1)).hasMessageContaining("not in the archive");
    assertThatThrownBy(() -> past(1)).hasMessageContaining("nothing had been created");
  }

  @Test
  void aStoreMayFailAtAnyCall() {
    boolean failed = true;
    for (int call = 1; failed; call++) {
      for (boolean answerIsLost : new boolean[] {false, true}) {
        upsert(1);
        archiver = archiver();
        store.fail(call, answerIsLost);
        try {
          archiver.run();
          failed = store.hasFailed();
        } catch (StoreException e) {
          assertThat(e).hasMessageMatching("call \\d+ fails|the answer to call \\d+ is lost");
          assertThat(archiver.problem()).contains(e.getMessage());
        }
        store.fail(0, false);
        archiver.run();
        assertThat(archiver.problem()).isEmpty();
        assertThat(newest()).isGreaterThan(live(3).getLast().getStamp());
      }
      assertThat(call).isLessThan(100);
    }
    assertThePastIsRight();
  }

  /** The original writes to partition 3. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aCopyOfTheJournalIsNotMixedWithIt(int partitionOfCopy) throws IOException {
    upsert(5);
    archiver.run();
    opened.close();
    Path copy = directory.resolve("copy");
    for (String suffix : new String[] {"", "-clock"}) {
      copy(directory.resolve("journal" + suffix), directory.resolve("copy" + suffix));
    }
    start(directory.resolve("journal"));
    append(3, upsert("original"));
    archiver.run();
    assertThat(archiver.isForked()).isFalse();
    opened.close();
    List<String> objects = List.copyOf(store.objects.keySet());

    start(copy);
    append(partitionOfCopy, upsert("copy"));
    append(partitionOfCopy, upsert("copy"));
    assertThatThrownBy(() -> archiver.run())
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT))
        .hasMessageContaining("older copy")
        // A former leader lacks records too, so that alone must not be called a fork.
        .hasMessageContaining(partitionOfCopy == 3 ? "another record" : "partition's leader");
    assertThat(archiver.isForked()).isTrue();
    assertThat(store.objects.keySet()).containsExactlyInAnyOrderElementsOf(objects);
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(from)) {
      files = all.toList();
    }
    for (Path file : files) {
      Files.copy(file, to.resolve(from.relativize(file).toString()));
    }
  }

  @Test
  void aMissingObjectIsNotReadOver() {
    upsert(5);
    archiver.run();
    upsert(5);
    archiver.run();
    upsert(5);
    archiver.run();
    List<String> ofPartition =
        store.objects.keySet().stream().filter(n -> n.contains("/log/003/")).toList();
    store.objects.remove(ofPartition.get(1));

    assertThatThrownBy(() -> read(past(newest()), 3))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.SNAPSHOT_EXPIRED));
  }

  @Test
  void aCheckNamesEveryDamagedObject() {
    for (int run = 0; run < 4; run++) {
      upsert(5);
      archiver.run();
    }
    assertThat(check()).isEmpty();
    List<String> objects =
        store.objects.keySet().stream().filter(n -> n.contains("/log/")).toList();
    for (String name : objects) {
      byte[] whole = store.objects.get(name);
      byte[] damaged = whole.clone();
      damaged[random.nextInt(damaged.length)] ^= 1;
      store.objects.put(name, damaged);
      assertThat(check()).singleElement().asString().contains(name);
      store.objects.put(name, whole);
    }
    assertThat(check()).isEmpty();
  }

  private List<String> check() {
    ClusterArchive cluster = Archive.open(store, "test").clusters().getFirst();
    return ArchiveCheck.run(RecoverablePoint.find(cluster), read -> {});
  }

  /** The process that writes marks may be faster than those that upload. */
  @Test
  void aMarkAheadOfTheUploadsIsNoReasonToBeginAgain() {
    upsert(20);
    archiver.run();
    List<String> uploaded = List.copyOf(store.objects.keySet());
    upsert(20);
    archiver.run();
    store.objects.keySet().removeIf(n -> n.contains("/log/") && !uploaded.contains(n));
    assertThat(newest()).isLessThan(live(3).getLast().getStamp());

    archiver = archiver();
    archiver.run();

    for (int partition : PARTITIONS.data()) {
      ClusterArchive cluster = Archive.open(store, "test").clusters().getFirst();
      assertThat(cluster.log(partition, 1)).extracting(LogName::first).doesNotHaveDuplicates();
    }
    assertThePastIsRight();
  }

  @Test
  void aMarkWithoutAPartitionIsNotUsed() {
    upsert(10);
    archiver.run();
    long complete = newest();
    upsert(10);
    var withoutOne =
        new ForwardingJournal(journal) {
          @Override
          public StatusResponse status() {
            StatusResponse all = super.status();
            return all.toBuilder()
                .clearPartitions()
                .addAllPartitions(
                    all.getPartitionsList().stream().filter(p -> p.getPartition() != 4).toList())
                .build();
          }
        };
    archiver(new Archiver.Source(journal, p -> p != 4, withoutOne, clock, PARTITIONS)).run();
    assertThat(newest()).isEqualTo(complete);
    archiver().run();
    assertThat(newest()).isGreaterThan(live(4).getLast().getStamp());
  }

  @Test
  void aPartitionThatFailsDoesNotKeepTheOthers() {
    var failing =
        new ForwardingJournal(journal) {
          @Override
          public PullResponse pull(PullRequest request) {
            if (request.getPartition() == Partitions.SYSTEM) {
              throw new VecraftException(ErrorCode.UNAVAILABLE, "SYSTEM cannot be read");
            }
            return super.pull(request);
          }
        };
    upsert(10);
    Archiver partly = archiver(new Archiver.Source(failing, p -> true, journal, clock, PARTITIONS));
    assertThatThrownBy(partly::run).hasMessageContaining("SYSTEM cannot be read");
    assertThat(partly.next(3)).isEqualTo(live(3).getLast().getOffset() + 1);
    assertThat(store.objects.keySet()).noneMatch(name -> name.contains("/marks/"));
  }

  @Test
  void aMarkCountsOnceOtherNodesHaveUploadedItsRecords() {
    Archiver marking =
        archiver(new Archiver.Source(journal, p -> p != 4, journal, clock, PARTITIONS));
    Archiver other =
        archiver(new Archiver.Source(journal, p -> p == 4, journal, clock, PARTITIONS));
    marking.run();
    long uploaded = append(4, upsert("uploaded"));
    other.run();
    marking.run();
    long missing = append(4, upsert("missing"));
    for (int run = 0; run < 110; run++) {
      append(3, upsert("r" + run));
      marking.run();
    }
    assertThat(newest()).isBetween(uploaded, missing);
    assertThat(marking.archivedStamps()).containsEntry(Partitions.SYSTEM, newest());

    var cluster = new ForwardingJournal(journal) {};
    Archiver next = archiver(new Archiver.Source(journal, p -> p != 4, cluster, clock, PARTITIONS));
    next.run();
    assertThat(next.archivedStamps()).containsEntry(Partitions.SYSTEM, newest());

    other.run();
    long last = append(3, upsert("last"));
    marking.run();
    assertThat(newest()).isGreaterThan(last);
    assertThat(marking.archivedStamps()).containsEntry(Partitions.SYSTEM, newest());

    // Without writes no mark is added, and the lag does not grow.
    long complete = newest();
    marking.run();
    assertThat(newest()).isEqualTo(complete);
    assertThat(marking.archivedStamps().get(Partitions.SYSTEM)).isGreaterThan(complete);
  }

  @Test
  void aLastWriteDuringAMarkIsCoveredByTheNextOne() {
    var late = new ArrayList<Long>();
    var writing =
        new ForwardingJournal(journal) {
          @Override
          public StatusResponse status() {
            if (late.isEmpty()) {
              late.add(append(3, upsert("late")));
            }
            return super.status();
          }
        };
    Archiver racing = archiver(new Archiver.Source(journal, p -> true, writing, clock, PARTITIONS));
    racing.run();
    racing.run();
    assertThat(newest()).isGreaterThanOrEqualTo(late.getFirst());
  }

  @Test
  void aStoreMayRefuseToDelete() {
    store.refuseToDelete();
    for (int run = 0; run < 110; run++) {
      append(3, upsert("r" + run));
      archiver.run();
    }
    assertThat(store.refusals()).isPositive();
    assertThat(newest()).isGreaterThan(live(3).getLast().getStamp());
  }

  @Test
  void manySmallObjectsAreReadAsOneAndDeletedADayLater() {
    for (int run = 0; run < 100; run++) {
      append(3, upsert("r" + run));
      archiver.run();
    }
    Coverage coverage =
        Coverage.newest(Archive.open(store, "test").clusters().getFirst().log(3, 1));
    assertThat(coverage.objects()).hasSizeLessThan(15);
    assertThat(read(past(newest()), 3)).isEqualTo(live(3));

    assertThat(objectsAfterAWriteAt(Duration.ofHours(23))).hasSizeGreaterThan(100);
    assertThat(objectsAfterAWriteAt(Duration.ofHours(25))).hasSizeLessThan(17);
    assertThat(read(past(newest()), 3)).isEqualTo(live(3));
  }

  private List<LogName> objectsAfterAWriteAt(Duration time) {
    elapsed = time;
    append(3, upsert("later"));
    archiver.run();
    return Archive.open(store, "test").clusters().getFirst().log(3, 1);
  }

  @Test
  void anIdleJournalWritesNothing() {
    archiver.run();
    Map<String, byte[]> before = Map.copyOf(store.objects);
    archiver.run();
    assertThat(store.objects.keySet()).isEqualTo(before.keySet());
  }
}
