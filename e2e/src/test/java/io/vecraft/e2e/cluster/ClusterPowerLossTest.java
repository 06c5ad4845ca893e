package io.vecraft.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.e2e.history.AgreeingReplicas;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.local.LocalCluster;
import io.vecraft.program.local.LocalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Some or all machines of a cluster lose their power: under writes, during a start, and during the
 * first start. The cluster returns by itself, with every acknowledged write. {@code
 * -Dvecraft.power.rounds=N} sets the rounds of each size.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterPowerLossTest {
  private static final int ROUNDS =
      Integer.getInteger("vecraft.power.rounds", Integer.getInteger("vecraft.scale", 1));
  private static final int ROUNDS_OF_A_CLUSTER = 10;
  private static final Set<String> STORING = Set.of("etcd", "journal", "storage");
  private static final String SYNCS = "fsync,fdatasync,msync";

  /** Segments are sealed and checkpoints written all the time, so that cuts hit them too. */
  private static final List<String> BUSY =
      List.of("VECRAFT_CHECKPOINT_INTERVAL_MS=1000", "VECRAFT_JOURNAL_SEGMENT_BYTES=262144");

  @TempDir Path directory;
  private final Map<String, VolatileDisk> disks = new TreeMap<>();
  private Random random;
  private LocalCluster cluster;
  private int lostSectors;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theClusterReturnsWithEveryAcknowledgedWrite(int journals) throws IOException {
    VolatileDisk.problem(directory.resolve("probe")).ifPresent(why -> abort(why));
    try {
      SystemCommand.run("strace", "true");
    } catch (IOException e) {
      abort("strace must hold back the syncs: " + e.getMessage());
    }
    long seed = Long.getLong("vecraft.seed", 1);
    System.out.printf("Journal nodes: %d, -Dvecraft.seed=%d%n", journals, seed);
    random = new Random(seed + journals);
    for (int first = 0; first < ROUNDS; first += ROUNDS_OF_A_CLUSTER) {
      live(journals, first, Math.min(ROUNDS, first + ROUNDS_OF_A_CLUSTER));
    }
    assertThat(lostSectors).as("sectors that were lost").isPositive();
  }

  private void live(int journals, int from, int to) throws IOException {
    int replicas = Math.min(journals, 2);
    var setup = new ClusterSetup().journals(journals).storages(replicas).replicas(replicas);
    try {
      setup
          .environment(BUSY)
          .preparation(this::cutTheFirstStart)
          .run(directory.resolve("from-" + from), _ -> rounds(from, to, replicas));
    } finally {
      for (VolatileDisk disk : disks.values()) {
        disk.unmount();
      }
      disks.clear();
    }
  }

  private void cutTheFirstStart(LocalCluster created) throws IOException {
    cluster = created;
    for (LocalProcess process : cluster.processes()) {
      if (STORING.contains(process.role())) {
        Path data = cluster.directory().resolve("data").resolve(process.name());
        disks.put(process.name(), VolatileDisk.mount(data));
      }
    }
    cluster.start();
    cut(names(), 6_000);
  }

  private void rounds(int from, int to, int replicas) throws IOException {
    try (Rest rest = ClusterCalls.connect(cluster);
        var writes = new AcknowledgedWrites(rest)) {
      for (int round = from; round < to; round++) {
        List<String> victims = victims();
        cut(victims, 2_000);
        if (random.nextInt(4) == 0) {
          cluster.start();
          cut(victims, 4_000);
        }
        cluster.start();
        ClusterSetup.awaitReady(cluster);
        writes.check();
        System.out.printf(
            "Round %d: %s; so far %d writes, %d lost sectors%n",
            round, victims, writes.count(), lostSectors);
      }
      AgreeingReplicas.check(rest, AcknowledgedWrites.COLLECTION, replicas);
    }
  }

  private List<String> names() {
    return cluster.processes().stream().map(LocalProcess::name).toList();
  }

  /** All machines, all with a disk, or some of those. */
  private List<String> victims() {
    int kind = random.nextInt(4);
    if (kind == 0) {
      return names();
    }
    List<String> some =
        disks.keySet().stream().filter(_ -> kind == 1 || random.nextBoolean()).toList();
    return some.isEmpty() ? victims() : some;
  }

  private void cut(List<String> victims, int withinMillis) throws IOException {
    pause(withinMillis);
    List<String> storing = victims.stream().filter(disks::containsKey).toList();
    var stalls = new ArrayList<Process>();
    try {
      for (String name : storing) {
        stalls.add(stallSyncs(cluster.process(name).pid()));
      }
      pause(1_500);
      // A process that has ended by itself would have needed a person, or at least a restart.
      List<ProcessHandle> running =
          victims.stream()
              .map(name ->
                  cluster
                      .process(name)
                      .handle()
                      .orElseThrow(() -> new AssertionError(name + " has ended")))
              .toList();
      running.forEach(ProcessHandle::destroyForcibly);
      stalls.forEach(Process::destroyForcibly);
      running.forEach(process -> process.onExit().join());
    } finally {
      stalls.forEach(Process::destroyForcibly);
    }
    for (String name : storing) {
      lostSectors += disks.get(name).losePower(random);
    }
  }

  /** A kill lets a sync finish that has begun, so each thread's sync waits before it begins. */
  private Process stallSyncs(long pid) throws IOException {
    String stall = "inject=%s:delay_enter=600s:when=%d+".formatted(SYNCS, 1 + random.nextInt(4));
    return new ProcessBuilder("strace", "-fp", Long.toString(pid), "-e", SYNCS, "-e", stall)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private void pause(int millisMax) {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(random.nextInt(millisMax)));
  }
}
