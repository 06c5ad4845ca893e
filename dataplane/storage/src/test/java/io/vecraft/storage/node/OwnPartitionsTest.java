package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.vecraft.common.Deadline;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.TransactionOutcome;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.ShardStats;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node pulls only the writes of its shards, and misses nothing when it gets another. */
class OwnPartitionsTest {
  @TempDir Path directory;
  private final List<StorageNode> nodes = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong pulled = new AtomicLong();
  private final AtomicLong pulledBytes = new AtomicLong();
  private final AtomicInteger ids = new AtomicInteger();
  private TestJournal journal;

  /** Zero as in a cluster, where the journal closes the partitions. */
  private Duration idleClose = Duration.ofMillis(100);

  @AfterEach
  void stop() {
    nodes.forEach(StorageNode::close);
    journal.close();
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6})
  void eachWriteIsPulledOnceForEachReplica(int count) {
    journal = new TestJournal(directory.resolve("journal"), new Partitions(count), c -> c);
    for (int i = 0; i < count; i++) {
      open("n" + i);
    }
    CollectionState c = journal.create("docs", 2, count, Map.of());
    for (int shard = 0; shard < count; shard++) {
      journal.place(c, shard, serving("n" + shard), serving("n" + (shard + 1) % count));
    }
    until(() -> nodes.stream().allMatch(node -> node.replicas().size() == 2));
    settle();

    pulled.set(0);
    int written = 300;
    write(c, written);
    settle();
    assertThat(pulled).hasValue(2L * written);
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "4, 1", "6, 1", "2, 50", "4, 50", "6, 50"})
  void nodesThatShareAPartitionPullEachByteOnceForEachReplica(int count, int batch) {
    journal = new TestJournal(directory.resolve("journal"), new Partitions(1), c -> c);
    for (int i = 0; i < count; i++) {
      open("n" + i);
    }
    CollectionState c = journal.create("docs", 128, count, Map.of());
    for (int shard = 0; shard < count; shard++) {
      journal.place(c, shard, serving("n" + shard), serving("n" + (shard + 1) % count));
    }
    until(() -> nodes.stream().allMatch(node -> node.replicas().size() == 2));
    // A replay names its shards once it has seen a write of another one.
    writeBatch(c, 100);
    settle();

    pulledBytes.set(0);
    long written = 0;
    for (int i = 0; i < 200; i += batch) {
      written += writeBatch(c, batch);
    }
    settle();

    double ratio = (double) pulledBytes.get() / written;
    System.out.printf("%d nodes, batches of %d: %.2f times the bytes%n", count, batch, ratio);
    assertThat(ratio).isBetween(2.0, 2.5);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 6})
  void theChildrenOfOneShardPullOnlyTheirOwnWrites(int count) {
    journal = new TestJournal(directory.resolve("journal"), new Partitions(1), c -> c);
    String[] names =
        IntStream.range(0, count).mapToObj(i -> open("n" + i).name()).toArray(String[]::new);
    CollectionState c = journal.create("docs", 128, 1, Map.of());
    journal.beginSplit(c, 0, count, names);
    until(() -> nodes.stream().allMatch(node -> node.replicas().size() == 2));
    journal.finishSplit(c, 0);
    until(
        () -> nodes.stream().allMatch(node -> node.replicas().size() == 1 && node.replays() == 1));
    writeBatch(c, 100);
    settle();

    pulledBytes.set(0);
    long written = IntStream.range(0, 4).map(_ -> writeBatch(c, 50)).sum();
    settle();

    assertThat((double) pulledBytes.get() / written).isBetween(1.0, 1.25);
  }

  @Test
  void aShardThatJoinsOthersOfItsPartitionMissesNothing() {
    journal = new TestJournal(directory.resolve("journal"), new Partitions(1), c -> c);
    StorageNode a = open("a");
    StorageNode b = open("b");
    CollectionState busy = journal.create("busy", 2, 2, Map.of());
    journal.place(busy, 0, serving("a"));
    journal.place(busy, 1, serving("b"));
    var stop = new AtomicBoolean();
    var writer =
        CompletableFuture.runAsync(() -> {
          while (!stop.get()) {
            writeBatch(busy, 3);
          }
        });
    try {
      for (int round = 0; round < 5; round++) {
        until(() -> b.replicas().size() == 1);
        CollectionState fresh = journal.create("fresh" + round, 2, 1, Map.of());
        write(fresh, 20);
        long now = journal.barrier();
        assertThat(journal.readers(b, fresh, now).getFirst().count(Optional.empty(), now))
            .isEqualTo(20);
        journal.place(fresh, 0, serving("a"));

        until(() -> b.replicas().size() == 1);
        journal.place(busy, 0, serving("a"), at("b", ReplicaStage.JOINING));
        until(() -> b.replicas().size() == 2 && b.replays() == 1);
        long joined = journal.barrier();
        assertThat(checksum(b, busy, joined)).isEqualTo(checksum(a, busy, joined));
        journal.place(busy, 0, serving("a"));
      }
    } finally {
      stop.set(true);
      writer.join();
    }
  }

  @ParameterizedTest
  @CsvSource({"2, false", "10, false", "10, true"})
  void largeTransactionsArePulledOnceForEachReplica(int shards, boolean conditional) {
    idleClose = Duration.ZERO;
    journal = new TestJournal(directory.resolve("journal"), new Partitions(10), c -> c);
    IntStream.range(0, 3).forEach(i -> open("n" + i));
    CollectionState c = journal.create("docs", 384, shards, Map.of());
    for (int shard = 0; shard < shards; shard++) {
      journal.place(c, shard, serving("n" + shard % 3), serving("n" + (shard + 1) % 3));
    }
    until(() -> nodes.stream().mapToInt(node -> node.replicas().size()).sum() == 2 * shards);
    settle();
    pulledBytes.set(0);
    long before = nodes.stream().mapToLong(StorageNode::pulledBytes).sum();

    long written = transact(c, 200, conditional);
    settle();
    assertThat(nodes.stream().flatMap(n -> n.stats().stream()).mapToLong(ShardStats::records).sum())
        .isEqualTo(400);
    assertThat(pulledBytes)
        .hasValue(nodes.stream().mapToLong(StorageNode::pulledBytes).sum() - before);
    double ratio = pulledBytes.get() / 2.0 / written;
    System.out.printf(
        "%d shards, conditions %b: %.2f times the bytes%n", shards, conditional, ratio);
    assertThat(ratio).isBetween(1.0, 1.2);
  }

  @Test
  void aNodeWithoutShardsPullsNoTransactionAndMissesNoneLater() {
    idleClose = Duration.ZERO;
    journal = new TestJournal(directory.resolve("journal"), new Partitions(1), c -> c);
    CollectionState c = journal.create("docs", 2, 2, Map.of());
    journal.place(c, 0, serving("a"));
    journal.place(c, 1, serving("a"));
    StorageNode a = open("a");
    StorageNode b = open("b");
    settle();
    long before = b.pulledBytes();
    transact(c, 10, false);
    settle();
    assertThat(b.pulledBytes()).isEqualTo(before);

    // The first joins an idle replay, the second one that has omitted its writes.
    for (int shard : List.of(1, 0)) {
      journal.place(c, shard, serving("a"), at("b", ReplicaStage.JOINING));
      until(() -> {
        journal.barrier();
        transact(c, 10, true);
        return b.replicas().size() == 2 - shard && b.replays() == 1;
      });
      journal.place(c, shard, serving("a"), serving("b"));
    }
    settle();
    long now = journal.barrier();
    assertThat(journal.readers(b, c, now))
        .map(r -> r.checksum(now))
        .isEqualTo(journal.readers(a, c, now).stream().map(r -> r.checksum(now)).toList());
  }

  /** Writes a transaction that commits, and returns the size of its writes. */
  private long transact(CollectionState c, int count, boolean conditional) {
    Precondition condition =
        conditional ? Precondition.newBuilder().setIfAbsent(true).build() : TestJournal.always();
    float[] vector = new float[c.getDefinition().getDimension()];
    List<Operation> writes =
        IntStream.range(0, count)
            .mapToObj(_ -> journal.upsert(c, "r" + ids.incrementAndGet(), "{}", condition, vector))
            .toList();
    long stamp = journal.append(Partitions.TRANSACTION, writes).getStamp();
    if (conditional) {
      var outcome = TransactionOutcome.newBuilder().setTransactionStamp(stamp).setCommitted(true);
      journal.transaction(Operation.newBuilder().setTransactionOutcome(outcome).build());
    }
    return writes.stream().mapToLong(Operation::getSerializedSize).sum();
  }

  /** Writes one record of the only DATA partition, and returns its size. */
  private int writeBatch(CollectionState c, int count) {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < count; i++) {
      float[] vector = new float[c.getDefinition().getDimension()];
      int id = ids.incrementAndGet();
      vector[0] = id;
      operations.add(journal.upsert(c, "r" + id, "{}", TestJournal.always(), vector));
    }
    long offset = journal.append(Partitions.FIRST_DATA, operations).getOffset();
    var pull = PullRequest.newBuilder().setPartition(Partitions.FIRST_DATA).setFromOffset(offset);
    return journal.api().pull(pull.build()).getRecords(0).getSerializedSize();
  }

  @Test
  void aNodeThatStartsLateDoesNotPullThePast() {
    journal = new TestJournal(directory.resolve("journal"));
    CollectionState c = journal.create("docs", 2, 1, Map.of());
    journal.place(c, 0, serving("elsewhere"));
    write(c, 300);
    journal.barrier();
    open("late");
    settle();
    assertThat(pulled).hasValue(0);
  }

  @Test
  void shardsThatComeToAnIdlePartitionMissNothing() {
    journal = new TestJournal(directory.resolve("journal"), new Partitions(1), c -> c);
    StorageNode a = open("a");
    StorageNode b = open("b");
    CollectionState busy = journal.create("busy", 2, 1, Map.of());
    journal.place(busy, 0, serving("a"));
    var stop = new AtomicBoolean();
    var writer =
        CompletableFuture.runAsync(() -> {
          while (!stop.get()) {
            write(busy, 1);
          }
        });
    try {
      for (int round = 0; round < 3; round++) {
        until(() -> b.replicas().isEmpty());
        CollectionState fresh = journal.create("fresh" + round, 2, 1, Map.of());
        write(fresh, 20);
        long now = journal.barrier();
        ShardReader made = journal.readers(b, fresh, now).getFirst();
        assertThat(made.count(Optional.empty(), now)).isEqualTo(20);
        journal.place(fresh, 0, serving("a"));

        until(() -> b.replicas().isEmpty());
        journal.place(busy, 0, serving("a"), at("b", ReplicaStage.JOINING));
        until(() -> b.replicas().size() == 1 && b.replays() == 1);
        long joined = journal.barrier();
        assertThat(checksum(b, busy, joined)).isEqualTo(checksum(a, busy, joined));
        journal.place(busy, 0, serving("a"));
      }
    } finally {
      stop.set(true);
      writer.join();
    }
  }

  private static long checksum(StorageNode node, CollectionState c, long stamp) {
    ShardReader replica = node.registry().find(new ShardId(c.getId(), 0)).orElseThrow();
    replica.awaitFrontier(stamp, Deadline.afterMillis(120_000));
    return replica.checksum(stamp);
  }

  /** Until every replay of every node, with shards or without, has passed the present. */
  private void settle() {
    long now = journal.barrier();
    until(() ->
        nodes.stream()
            .flatMap(node -> node.groups().stream())
            .allMatch(group -> group.replay().frontier() >= now));
  }

  private StorageNode open(String name) {
    StorageConfig config =
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withIdleClose(idleClose)
            .withPeers(() -> nodes);
    StorageNode node = StorageNode.open(config, counted(journal.api()), journal.clock);
    nodes.add(node);
    return node;
  }

  private JournalApi counted(JournalApi api) {
    return Reflection.newProxy(
        JournalApi.class,
        (_, method, arguments) -> {
          try {
            Object answer = method.invoke(api, arguments);
            (answer instanceof List<?> many ? many : Optional.ofNullable(answer).stream().toList())
                .forEach(this::count);
            return answer;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private void count(Object answer) {
    if (answer instanceof PullResponse response) {
      for (Record record : response.getRecordsList()) {
        pulledBytes.addAndGet(record.getSerializedSize());
        pulled.addAndGet(record.getOperationsList().stream().filter(Operation::hasUpsert).count());
      }
    }
  }

  private void write(CollectionState c, int count) {
    for (int i = 0; i < count; i++) {
      String id = "r" + ids.incrementAndGet();
      journal.write(c, journal.upsert(c, id, "{}", TestJournal.always(), i, 1), id);
    }
  }

  private static ReplicaPlacement serving(String node) {
    return at(node, ReplicaStage.SERVING);
  }

  private static ReplicaPlacement at(String node, ReplicaStage stage) {
    return ReplicaPlacement.newBuilder().setNode(node).setStage(stage).build();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(5)).until(condition);
  }
}
