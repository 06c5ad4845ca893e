package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.Appends;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repair gives back every record, or changes nothing. */
final class JournalRepairTest {
  private static final int DATA = Partitions.FIRST_DATA;
  private static final int RECORDS = 40;

  @TempDir Path directory;
  private final FailingDisk disk = new FailingDisk();
  private final Map<Path, byte[]> intact = new TreeMap<>();
  private FileClockBound bound;
  private JournalConfig config;
  private ClusterIdentity identity;
  private List<Record> expected;

  private JournalServer open() {
    return JournalServer.open(
        config,
        QuorumClock.single(bound, MachineTime.SYSTEM),
        disk.files,
        (what, cause) -> {},
        MachineTime.SYSTEM);
  }

  @BeforeEach
  void fill() throws IOException, InterruptedException {
    bound = FileClockBound.open(directory.resolve("clock"));
    config =
        JournalConfig.defaults(directory.resolve("journal"))
            .withPartitions(new Partitions(1))
            .withDedup(Duration.ofMillis(1), 1 << 16)
            .withSegmentBytes(1 << 16);
    try (JournalServer server = open()) {
      for (int i = 0; i < RECORDS; i++) {
        var append =
            i == 0 ? Appends.open(1, 0) : Appends.of("w" + i, Appends.upsert(1, 0, "r" + i, 6_000));
        // Keeps the first segment outside of the deduplication window.
        Thread.sleep(1);
        server
            .appendBatch(
                AppendBatchRequest.newBuilder().setPartition(DATA).addAppends(append).build())
            .join();
      }
      identity = server.identity();
    }
    expected = records(1);
    assertThat(expected).hasSize(RECORDS);
    for (Path file : disk.files.list(partition())) {
      intact.put(file, Files.readAllBytes(file));
    }
    assertThat(segments()).hasSizeGreaterThan(3);
  }

  @AfterEach
  void close() {
    bound.close();
  }

  private Path partition() {
    return config.segments(DATA, identity).directory();
  }

  private List<Path> segments() {
    return intact.keySet().stream().filter(file -> !file.endsWith("flushed")).toList();
  }

  private void reset() throws IOException {
    disk.files.deleteTree(partition());
    disk.files.deleteTree(Path.of(partition() + ".damaged"));
    Files.createDirectories(partition());
    for (var file : intact.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  private byte[] flip(Path file, int at, int length) throws IOException {
    byte[] bytes = intact.get(file).clone();
    for (int i = at; i < Math.min(bytes.length, at + length); i++) {
      bytes[i] ^= 0x10;
    }
    Files.write(file, bytes);
    return bytes;
  }

  private List<Record> records(long first) {
    try (JournalServer server = open()) {
      assertThat(server.identity()).isEqualTo(identity);
      var records = new ArrayList<Record>();
      while (records.addAll(
          server
              .pull(
                  PullRequest.newBuilder()
                      .setPartition(DATA)
                      .setFromOffset(first + records.size())
                      .build())
              .getRecordsList())) {}
      return records;
    }
  }

  private List<Integer> repair(List<Record> archived) {
    return JournalRepair.run(
        config,
        identity,
        (partition, offset) -> archived.stream().filter(r -> r.getOffset() == offset).findAny(),
        disk.files);
  }

  @Test
  void unreadableSectorsAreRepairedOnlyWithTheirRecords() throws IOException {
    for (Path file : List.of(segments().get(1), segments().getLast())) {
      disk.breakSector(file, intact.get(file).length / 2);
    }
    assertThatThrownBy(this::open).hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> repair(List.of())).hasMessageContaining("not in the archive");
    assertThat(repair(expected)).containsExactly(DATA);
    assertThat(records(1)).isEqualTo(expected);
  }

  @Test
  void flippedCutAndMissingSegmentsAreRepaired() throws IOException {
    assertThat(repair(List.of())).isEmpty();
    var random = new Random(1);
    for (Path file : segments()) {
      for (int kind = 0; kind < 5; kind++) {
        reset();
        int at = random.nextInt(intact.get(file).length / 2);
        switch (kind) {
          case 0 -> flip(file, 9, 1);
          case 1 -> flip(file, at, 1);
          case 2 -> flip(file, at, 20_000);
          case 3 -> Files.write(file, Arrays.copyOf(intact.get(file), at));
          default -> Files.delete(file);
        }
        assertThat(repair(expected)).as("%s, kind %d", file, kind).containsExactly(DATA);
        assertThat(records(1).equals(expected)).as("%s, kind %d", file, kind).isTrue();
      }
    }
  }

  @Test
  void recordsAfterTheDamageNeedNotBeArchivedAndTheLogMayBeCut() throws IOException {
    int first;
    try (JournalServer server = open()) {
      first = Integer.parseInt(segments().get(1).getFileName().toString().substring(0, 20));
      assertThat(server.truncate(DATA, first, Long.MAX_VALUE, 0)).isOne();
    }
    flip(segments().getLast(), 100, 1);
    assertThat(repair(expected.subList(0, RECORDS - 1))).containsExactly(DATA);
    assertThat(records(first).equals(expected.subList(first - 1, RECORDS))).isTrue();
  }

  @Test
  void anAcknowledgedRecordThatIsNowhereIsNotDropped() throws IOException {
    Path last = segments().getLast();
    byte[] damaged = flip(last, intact.get(last).length - 1, 1);
    assertThatThrownBy(() -> repair(expected.subList(0, RECORDS - 1)))
        .hasMessageContaining("record " + RECORDS + " is damaged, and not in the archive");
    assertThat(last).hasBinaryContent(damaged);
  }

  @Test
  void theArchiveOfAnotherJournalIsRefused() throws IOException {
    flip(segments().get(1), 100, 1);
    List<Record> other =
        expected.stream()
            .map(r -> r.toBuilder().setRequestId(r.getRequestId().replace('w', 'x')).build())
            .toList();
    assertThatThrownBy(() -> repair(other)).hasMessageContaining("another journal");
  }

  @Test
  void aFailureAtAnyStepLeavesTheJournalDamagedOrRepaired() throws IOException {
    int changes = 0;
    for (boolean failed = true; failed; changes++) {
      reset();
      flip(segments().getLast(), 100, 1);
      disk.changesLeft = changes;
      Throwable unused = catchThrowable(() -> repair(expected));
      failed = disk.changesLeft < 0;
      disk.changesLeft = Integer.MAX_VALUE;
      Throwable refused = catchThrowable(() -> open().close());
      if (refused != null) {
        assertThat(refused).hasMessageContaining("checksum");
        repair(expected);
      }
      assertThat(records(1).equals(expected)).as("after %d changes", changes).isTrue();
    }
    assertThat(changes).isGreaterThan(RECORDS);
  }
}
