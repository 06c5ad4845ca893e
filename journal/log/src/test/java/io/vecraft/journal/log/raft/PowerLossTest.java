package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Appends;
import io.vecraft.journal.log.Position;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.Decision;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Some or all replicas lose power under writes, and some of them again while they start. They
 * return by themselves, with every acknowledged record. {@code -Dvecraft.power.rounds=100} is the
 * long form.
 */
@Tag("ci_tier")
final class PowerLossTest {
  private static final int ROUNDS =
      Integer.getInteger("vecraft.power.rounds", 2 * Integer.getInteger("vecraft.scale", 1));
  private static final int ROUNDS_OF_A_CLUSTER = 5;
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long T = Stamp.of(1_000_000, 0, 0);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final Map<String, PowerDisk> disks = new TreeMap<>();
  private final Queue<Record> acknowledged = new ConcurrentLinkedQueue<>();
  private Random random;
  private PowerDisks power;
  private RaftCluster cluster;
  private int lives;
  private int writes;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void allReturnWithWhatWasAcknowledged(int replicas) throws IOException {
    long seed = Long.getLong("vecraft.seed", 1);
    System.out.println("seed " + seed + " (-Dvecraft.seed)");
    random = new Random(seed);
    try (var opened = new PowerDisks(new Random(random.nextLong()))) {
      power = opened;
      for (int done = 0; done < ROUNDS; done += ROUNDS_OF_A_CLUSTER) {
        live(replicas, Math.min(ROUNDS_OF_A_CLUSTER, ROUNDS - done));
      }
    }
  }

  private void live(int replicas, int rounds) throws IOException {
    disks.clear();
    acknowledged.clear();
    List<String> all = List.of("a", "b", "c").subList(0, replicas);
    // Small limits, so that files are closed, purged and copied from peers within a few writes.
    UnaryOperator<RaftConfig> small =
        config -> config.withEntryBytes(64 << 10).withCheckpoint(30_000, 20).withLogBytes(64 << 10);
    try (var opened =
        new RaftCluster(directory, List.of(SETTINGS), small, replicas, UnaryOperator.identity())) {
      cluster = opened;
      startAll(all);
      cluster.ask(PARTITION, log -> log.append(new Proposal(T, List.of(Appends.open(1, 0)))));
      for (int round = 0; round < rounds; round++) {
        var victims = new ArrayList<>(all);
        Collections.shuffle(victims, random);
        victims.subList(0, random.nextInt(replicas)).clear();
        power.cutAfter(random.nextInt(40), victims.stream().map(disks::get).toList());
        await()
            .atMost(PATIENCE)
            .pollInterval(Duration.ofMillis(1))
            .until(() -> {
              write();
              return victims.stream().noneMatch(id -> disks.get(id).isOn());
            });
        RaftCluster.each(victims, cluster::stop);
        if (2 * victims.size() < replicas) {
          for (int i = random.nextInt(30); i > 0; i--) {
            cluster.leader(PARTITION);
            write();
          }
        }
        startAll(victims);
        // The next cut may come while a replica still catches up.
        if (round == rounds - 1 || random.nextBoolean()) {
          check();
        }
      }
    }
  }

  private void startAll(List<String> ids) throws IOException {
    for (String id : ids) {
      while (!tryToStart(id)) {
        if (cluster.runs(id)) {
          cluster.stop(id);
        }
      }
    }
  }

  private boolean tryToStart(String id) throws IOException {
    Path next = directory.resolve(id + "-" + lives++);
    if (disks.containsKey(id)) {
      disks.get(id).restoreTo(next);
    }
    PowerDisk disk = power.add(next);
    disks.put(id, disk);
    cluster.directories.put(id, next);
    power.cutAfter(random.nextInt(12), random.nextInt(3) == 0 ? List.of(disk) : List.of());
    try {
      cluster.start(id);
    } catch (RuntimeException e) {
      if (disk.isOn()) {
        throw e;
      }
    }
    power.cutAfter(0, List.of());
    return disk.isOn();
  }

  /** Sends a few writes at once. An answer counts whenever it comes. */
  private void write() {
    var answers = new ArrayList<CompletableFuture<?>>();
    for (RaftLog log : cluster.logs(PARTITION).values()) {
      for (int i = random.nextInt(4); log.leads() && i >= 0; i--) {
        answers.add(log.append(new Proposal(T, List.of(nextWrite()))).thenAccept(this::note));
      }
    }
    CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .orTimeout(200, TimeUnit.MILLISECONDS)
        .exceptionally(_ -> null)
        .join();
  }

  private Append nextWrite() {
    var vector = new byte[1 + random.nextInt(4_000)];
    random.nextBytes(vector);
    Operation.Builder operation = Appends.upsert(1, 0, "r", 0).toBuilder();
    operation.getUpsertBuilder().setVector(ByteString.copyFrom(vector));
    return Appends.of("w" + writes++, operation.build());
  }

  private void note(List<Decision> decisions) {
    if (decisions.getFirst() instanceof Decision.Accepted accepted) {
      acknowledged.add(accepted.record());
    }
  }

  private void check() {
    cluster.leader(PARTITION);
    int before = acknowledged.size();
    await()
        .atMost(PATIENCE)
        .until(() -> {
          write();
          return acknowledged.size() > before;
        });
    List<Record> expected = List.copyOf(acknowledged);
    Position end = cluster.ask(PARTITION, log -> log.barrier(0));
    List<Record> ofLeader = records(cluster.leader(PARTITION), end);
    assertThat(ofLeader).containsAll(expected);
    cluster
        .logs(PARTITION)
        .values()
        .forEach(log -> assertThat(records(log, end)).isEqualTo(ofLeader));
    assertThat(cluster.fatal)
        .noneMatch(error -> disks.keySet().stream().anyMatch(id -> failedNow(id, error)));
  }

  /** Only a node without power may fail. */
  private boolean failedNow(String id, String error) {
    return error.startsWith(cluster.directory(id).getFileName() + ":");
  }

  private static List<Record> records(RaftLog log, Position end) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() ->
            assertThat(log.committed().position().offset())
                .as(log::progress)
                .isGreaterThanOrEqualTo(end.offset()));
    return log.committed().read(1, (int) end.offset(), Long.MAX_VALUE);
  }
}
