package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.hooks.CrashingFiles;
import io.vecraft.hooks.DiskImage;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.ClockBound.Saved;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.raft.RaftCluster;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.MemoryFiles;
import io.vecraft.journal.log.segment.SegmentStore;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The power is cut before each step with which the directory of a journal is created. */
final class JournalPowerLossTest {
  private static final ClusterIdentity CLUSTER =
      new ClusterIdentity(new UUID(5, 8), 2, new Partitions(1), List.of(new UUID(5, 7)));
  private static final int DATA = Partitions.FIRST_DATA;
  private static final String JOURNAL = "data/journal";
  private static final FatalError CONTINUE = (_, _) -> {};

  @TempDir Path directory;
  private final long seed = Long.getLong("vecraft.seed", 1);
  private final Random random = new Random(seed);
  private CrashingFiles disk;
  private int copies;

  @BeforeEach
  void mount() throws IOException {
    System.out.println("seed " + seed + " (-Dvecraft.seed)");
    disk = new CrashingFiles(Files.createDirectory(directory.resolve("disk")));
  }

  /** On a simulated disk again, which spares the syncs. */
  private Path boot(DiskImage image) throws IOException {
    return new CrashingFiles(image.writeTo(directory.resolve("copy-" + copies++))).root();
  }

  private static JournalConfig config(Path root) {
    return JournalConfig.defaults(root.resolve(JOURNAL)).withPartitions(CLUSTER.partitions());
  }

  private static void serve(Path root, Consumer<JournalServer> use) {
    try (FileClockBound bound = FileClockBound.open(root.resolve(JOURNAL));
        JournalServer server =
            JournalServer.open(config(root), QuorumClock.single(bound, MachineTime.SYSTEM))) {
      use.accept(server);
    }
  }

  private static void append(JournalApi journal, Append append) {
    var batch = AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(append).build();
    assertThat(journal.appendBatch(batch).join().getResults(0).hasFailure()).isFalse();
  }

  private static List<Record> records(JournalApi journal) {
    return journal
        .pull(PullRequest.newBuilder().setPartition(DATA).setFromOffset(1).build())
        .getRecordsList();
  }

  @Test
  void aFirstStartIsRepeatedAndKeepsItsFirstWrite() throws IOException {
    List<DiskImage> images =
        disk.imagesDuring(
            random, 1, () -> serve(disk.root(), server -> append(server, Appends.open(1, 0))));
    assertThat(images).hasSizeGreaterThan(10);
    for (DiskImage image : images) {
      serve(boot(image), server -> append(server, Appends.fence(9)));
    }
    serve(boot(disk.synced()), server -> assertThat(records(server)).hasSize(1));
  }

  @Test
  void theIdOfAReplicaIsWholeOrAbsentAndThenStays() throws IOException {
    var id = new ReplicaId("", "journal-0~2");
    DirectoryLock.take(disk.root().resolve(JOURNAL), "lock").close();
    for (DiskImage image :
        disk.imagesDuring(random, 3, () -> id.write(disk.root().resolve(JOURNAL)))) {
      assertThat(ReplicaId.read(boot(image).resolve(JOURNAL)).orElse(id)).isEqualTo(id);
    }
    assertThat(ReplicaId.read(boot(disk.synced()).resolve(JOURNAL))).contains(id);
  }

  @Test
  void aRestoreOfReplicasIsCompletedByTheNextAttempt() throws IOException {
    List<RaftMember> members = RaftCluster.members(List.of("a", "b", "c"));
    ReplicaConfig replica = ReplicaConfig.defaults(members.getFirst(), members, CLUSTER);
    Path source = boot(disk.synced());
    try (FileClockBound bound = FileClockBound.open(source.resolve(JOURNAL));
        JournalServer server =
            JournalServer.open(config(source), QuorumClock.single(bound, MachineTime.SYSTEM))) {
      append(server, Appends.open(1, 0));
      append(server, Appends.of("w", Appends.upsert(1, 0, "r", 300)));
      Consumer<Path> restore =
          root -> JournalRestore.writeReplicas(config(root), replica, server, Map.of(), _ -> {});
      List<DiskImage> images = disk.imagesDuring(random, 1, () -> restore.accept(disk.root()));
      List<Path> complete = names(disk.root());
      assertThat(names(boot(disk.synced()))).isEqualTo(complete);
      for (DiskImage image : images) {
        Path root = boot(image);
        if (ClusterIdentity.read(root.resolve(JOURNAL)).isEmpty()) {
          restore.accept(root);
        }
        assertThat(names(root)).as("%s", image).containsAll(complete);
        assertThat(stored(config(root))).as("%s", image).isEqualTo(records(server));
      }
    }
  }

  private static List<Path> names(Path root) throws IOException {
    try (var all = Files.walk(root)) {
      return all.map(path -> Path.of(root.relativize(path).toString())).sorted().toList();
    }
  }

  private static List<Record> stored(JournalConfig config) {
    try (SegmentStore store =
        SegmentStore.open(
                config.segments(DATA, CLUSTER),
                config.partition(DATA, CLUSTER),
                new DiskFiles(),
                CONTINUE,
                MachineTime.SYSTEM)
            .store()) {
      return store.read(1, Integer.MAX_VALUE, Long.MAX_VALUE);
    }
  }

  @Test
  void aBoundThatARestartHasReadSurvivesAlthoughItsSyncFailed() {
    var files = new MemoryFiles();
    try (FileClockBound bound = FileClockBound.open(directory, files, CONTINUE)) {
      files.failAt = files.operations + 2;
      assertThatThrownBy(() -> bound.persist(new Saved(100, 1, true)))
          .hasStackTraceContaining("injected: sync");
    }
    files.restart();
    Saved read;
    try (FileClockBound bound = FileClockBound.open(directory, files, CONTINUE)) {
      read = bound.load();
    }
    files.losePower(random);
    try (FileClockBound bound = FileClockBound.open(directory, files, CONTINUE)) {
      assertThat(bound.load()).isEqualTo(read);
    }
  }

  @Test
  void anUnreadableSlotOfTheBoundIsLikeADamagedOne() {
    var files = new MemoryFiles();
    var saved = new Saved(100, 1, false);
    try (FileClockBound bound = FileClockBound.open(directory, files, CONTINUE)) {
      bound.persist(saved);
    }
    Path file = directory.resolve(FileClockBound.FILE);
    files.breakSector(file, 0);
    try (FileClockBound bound = FileClockBound.open(directory, files, CONTINUE)) {
      assertThat(bound.load()).isEqualTo(saved);
    }
    files.breakSector(file, 0);
    files.breakSector(file, 4096);
    assertThatThrownBy(() -> FileClockBound.open(directory, files, CONTINUE))
        .hasMessageContaining("both slots are damaged");
  }
}
