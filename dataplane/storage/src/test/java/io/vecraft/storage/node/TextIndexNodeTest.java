package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.config.CheckpointSource;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.rpc.GrpcPlacementService;
import io.vecraft.storage.rpc.RemoteCheckpoints;
import io.vecraft.storage.rpc.StorageRpcSettings;
import io.vecraft.storage.shard.format.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The text index on a node, in a collection that gained its text field after its records. */
class TextIndexNodeTest {
  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private TestJournal journal;
  private StorageNode node;
  private CollectionState collection;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    node = open("node");
    collection = journal.create("docs", 1, 1, Map.of());
    journal.transaction(
        IntStream.range(0, 50)
            .mapToObj(i -> upsert("r" + i, "red " + i))
            .toArray(Operation[]::new));
    journal.readers(node, collection, journal.barrier());
    node.checkpoint();
    CollectionDefinition changed =
        collection.getDefinition().toBuilder()
            .putTextFields("text", TextField.getDefaultInstance())
            .build();
    var alter =
        AlterCollection.newBuilder().setCollectionId(collection.getId()).setDefinition(changed);
    journal.append(
        Partitions.SYSTEM, List.of(Operation.newBuilder().setAlterCollection(alter).build()));
  }

  @AfterEach
  void stop() {
    node.close();
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void followsWithoutAReadAndIsStoredOnce() throws IOException {
    journal.readers(node, collection, journal.barrier());
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> Inside.state(replica()).text().backlog() == 0);
    node.checkpoint();
    List<Path> stored = textFiles();
    assertThat(stored).isNotEmpty();
    node.close();
    node = open("node");
    assertThat(Inside.state(replica()).text().backlog()).isZero();
    assertThat(search(node, "7").getIdsList()).containsExactly("r7");
    node.checkpoint();
    assertThat(textFiles()).isEqualTo(stored);
  }

  @Test
  void afterACrashItScoresAsAReplicaThatReplayedAll() {
    search(node, "red");
    node.checkpoint();
    journal.transaction(journal.delete(collection, "r7"), upsert("r8", "red red 7"));
    assertThat(search(node, "7").getIdsList()).containsExactly("r8");
    // It writes no checkpoint when it is closed.
    node.close();
    node = open("node");
    try (StorageNode other = open("other")) {
      assertThat(search(node, "red", "7")).isEqualTo(search(other, "red", "7"));
    }
  }

  @Test
  void aDamagedFileCostsTheTextIndexAlone() throws IOException {
    RankedIds before = search(node, "red", "7");
    node.checkpoint();
    damage();
    node.close();
    node = open("node");
    assertThat(search(node, "red", "7")).isEqualTo(before);

    node.checkpoint();
    replica().files().verify(() -> false);
    damage();
    node.scrub();
    assertThat(replica().damage()).isEmpty();
    assertThat(search(node, "red", "7")).isEqualTo(before);
    node.checkpoint();
    replica().files().verify(() -> false);
    assertThat(replica().files().directory().path().resolveSibling("shard-0.damaged"))
        .doesNotExist();
  }

  @Test
  void aCopyFromAPeerLeavesOutAnIndexThatLacksAFile() throws IOException {
    RankedIds before = search(node, "red", "7");
    node.checkpoint();
    Files.delete(textFiles().getLast());
    var service = new GrpcPlacementService(node, StorageRpcSettings.defaults());
    try (var channels = new InternalChannels(Optional.empty());
        var server =
            InternalServer.start(
                HostAndPort.of("127.0.0.1:0"), Optional.empty(), List.of(service))) {
      var remote =
          new RemoteCheckpoints("node", channels.to(new HostAndPort("127.0.0.1", server.port())));
      for (CheckpointSource peer : List.of(node, remote)) {
        String name = peer == remote ? "remote" : "local";
        var into =
            new ShardDirectory(Files.createDirectory(directory.resolve(name)), replica().shard());
        Manifest copy = peer.copyCheckpoint(replica().shard(), into).orElseThrow();
        assertThat(copy.contents().parts())
            .extracting(Part::kind)
            .contains("rows")
            .doesNotContain("text");
        try (StorageNode other = open(name)) {
          assertThat(search(other, "red", "7")).isEqualTo(before);
        }
      }
    }
  }

  private void damage() throws IOException {
    for (Path path : textFiles()) {
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.allocate(8), 0);
      }
    }
  }

  private List<Path> textFiles() throws IOException {
    try (Stream<Path> files = Files.list(replica().files().directory().path())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("text."))
          .sorted()
          .toList();
    }
  }

  private ShardReplica replica() {
    return node.registry().find(new ShardId(collection.getId(), 0)).orElseThrow();
  }

  private Operation upsert(String id, String text) {
    return journal.upsert(collection, id, "{\"text\":\"" + text + "\"}", TestJournal.always(), 1);
  }

  /** A strong read; how many rows it has visited depends on the segments, and is left out. */
  private RankedIds search(StorageNode on, String... terms) {
    var tasks = ShardTasks.newBuilder();
    var query = tasks.addTasksBuilder().getTextBuilder().setLimit(10).getQueryBuilder();
    query.addFieldsBuilder().setField("text").addAllTerms(List.of(terms));
    long now = journal.barrier();
    var results =
        journal
            .readers(on, collection, now)
            .getFirst()
            .run(tasks.build(), now, Deadline.afterMillis(120_000));
    return results.getResults(0).getRanked().toBuilder().clearVisited().build();
  }

  private StorageNode open(String name) {
    var config = StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add);
    return StorageNode.open(config, journal.api(), journal.clock);
  }
}
