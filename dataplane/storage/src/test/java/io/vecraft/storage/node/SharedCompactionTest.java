package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.TextField;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.CompactionSettings;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.TestSearch;
import io.vecraft.storage.rpc.GrpcPlacementService;
import io.vecraft.storage.rpc.RemoteCheckpoints;
import io.vecraft.storage.rpc.StorageRpcSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with a replica of one shard. They reach each other's checkpoints through sockets. */
class SharedCompactionTest {
  private static final int COUNT = 600;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<StorageNode> nodes = new ArrayList<>();
  private final List<InternalServer> servers = new ArrayList<>();
  private final List<CheckpointSource> peers = new CopyOnWriteArrayList<>();
  private final InternalChannels channels = new InternalChannels(Optional.empty());
  private TestJournal journal;
  private CollectionState collection;

  @BeforeEach
  void fill() {
    journal = new TestJournal(directory.resolve("journal"));
    collection =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName("docs")
                .setDimension(2)
                .setMetric("l2")
                .setShards(1)
                .setTimeTravelWindowS(1)
                .putSchema("n", "integer")
                .putTextFields("title", TextField.getDefaultInstance())
                .build());
    for (int i = 0; i < 3; i++) {
      nodes.add(open(i));
      servers.add(serve(nodes.get(i)));
      var address = new HostAndPort("127.0.0.1", servers.get(i).port());
      peers.add(new RemoteCheckpoints(nodes.get(i).name(), channels.to(address)));
    }
    write(0, COUNT, 0);
    write(0, COUNT, 1);
    nodes.forEach(StorageNode::checkpoint);
  }

  @AfterEach
  void stop() {
    channels.close();
    servers.forEach(InternalServer::close);
    nodes.forEach(StorageNode::close);
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void oneReplicaCompactsAndTheOthersTakeItsGraphAndWhatCameSince() {
    awaitWindow();
    assertThat(nodes.getFirst().compact()).isOne();
    // A replica refuses a result whose horizon its own frontier does not allow yet.
    replica(2);
    assertThat(nodes.get(2).compact()).isOne();
    assertThat(vectorFiles(2)).isEqualTo(vectorFiles(0));

    write(COUNT - 5, COUNT + 5, 2);
    journal.write(collection, journal.delete(collection, "r1"), "r1");
    replica(1);
    assertThat(nodes.get(1).compact()).isOne();
    // Its own horizon would be later.
    assertThat(Inside.state(replica(1)).compacted())
        .isEqualTo(Inside.state(replica(0)).compacted());
    assertAgrees(1);
    assertAgrees(2);

    write(0, 3, 3);
    assertAgrees(1);
    nodes.get(1).close();
    nodes.set(1, open(1));
    assertThat(Inside.state(replica(1)).compacted())
        .isEqualTo(Inside.state(replica(0)).compacted());
    assertAgrees(1);
    nodes.get(1).scrub();
    assertThat(replica(1).damage()).isEmpty();
  }

  @Test
  void theResultOfAReplicaWithOtherRecordsIsRefused() {
    ShardReplica altered = replica(0);
    altered.whileStill(_ -> {
      Operation wrong = journal.upsert(collection, "r7", "{}", TestJournal.always(), 9, 9);
      var record =
          Record.newBuilder()
              .setStamp(Inside.state(altered).appliedStamp() + 1)
              .addOperations(wrong);
      Inside.state(altered).apply(record.build(), List.of(0), new int[0]);
      return true;
    });
    awaitWindow();
    assertThat(nodes.getFirst().compact()).isOne();
    replica(1);

    assertThat(nodes.get(1).compact()).isOne();

    assertThat(vectorFiles(1)).doesNotContainAnyElementsOf(vectorFiles(0));
    try (TestJournal.Pinned now = journal.pin(List.of(replica(1), replica(2)))) {
      assertThat(replica(1).checksum(now.stamp())).isEqualTo(replica(2).checksum(now.stamp()));
    }
  }

  @Test
  void aResultThatLacksWhatIsPinnedIsNotTaken() {
    try (TestJournal.Pinned pinned = journal.pin(List.of(replica(1)))) {
      long checksum = replica(1).checksum(pinned.stamp());
      write(0, COUNT, 2);
      awaitWindow();
      assertThat(nodes.getFirst().compact()).isOne();

      assertThat(nodes.get(1).compact()).isOne();

      assertThat(replica(1).checksum(pinned.stamp())).isEqualTo(checksum);
    }
  }

  private StorageNode open(int number) {
    String name = "storage-" + number;
    return StorageNode.open(
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withReadMax(Duration.ofSeconds(1))
            .withCompaction(new CompactionSettings(Duration.ofHours(1), 0.3, 1, 1))
            .withPeers(() -> peers),
        journal.api(),
        journal.clock);
  }

  private static InternalServer serve(StorageNode node) {
    return InternalServer.start(
        new HostAndPort("127.0.0.1", 0),
        Optional.empty(),
        List.of(new GrpcPlacementService(node, StorageRpcSettings.defaults())));
  }

  private void write(int from, int to, int round) {
    List<Operation> operations = new ArrayList<>();
    for (int i = from; i < to; i++) {
      String json = "{\"n\":%d,\"title\":\"round%d\"}".formatted(round, round);
      operations.add(journal.upsert(collection, "r" + i, json, TestJournal.always(), i, round));
    }
    journal.append(journal.partition(collection, "r0"), operations);
  }

  private void awaitWindow() {
    long written = journal.barrier();
    await()
        .atMost(PATIENCE)
        .until(() -> replica(0).safePoint() > written && replica(2).safePoint() > written);
  }

  /** With all that was written. */
  private ShardReplica replica(int node) {
    return (ShardReplica)
        journal.readers(nodes.get(node), collection, journal.barrier()).getFirst();
  }

  private Set<String> vectorFiles(int node) {
    return replica(node).files().last().orElseThrow().contents().all().stream()
        .map(StoredFile::name)
        .filter(name -> name.startsWith("vectors."))
        .collect(Collectors.toSet());
  }

  private void assertAgrees(int node) {
    try (TestJournal.Pinned now = journal.pin(List.of(replica(0), replica(node)))) {
      assertThat(answers(replica(node), now.stamp())).isEqualTo(answers(replica(0), now.stamp()));
    }
  }

  private static List<Object> answers(ShardReplica replica, long at) {
    SearchSpec search = TestSearch.near(COUNT, 2).build();
    return List.of(
        replica.checksum(at),
        replica.operationsApplied(at),
        replica.count(Optional.of(FilterParser.fromSql("n = 2")), at),
        search.on(replica, at, Deadline.afterMillis(60_000)).hits().stream()
            .map(hit -> hit.record().id())
            .toList());
  }
}
