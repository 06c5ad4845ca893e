package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.ForwardingJournal;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.StatusResponse;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard whose first records are no longer in the journal is rebuilt from the archive. */
class ArchiveRepairTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int RECORDS = 10;

  /** Where the journal begins once it is cut. */
  private static final long CUT_OFFSET = 3;

  /** An offset that the journal still has and that the archive has condensed. */
  private static final long CONDENSED_OFFSET = 6;

  @TempDir Path directory;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private TestJournal journal;
  private CollectionState collection;
  private ShardId shard;
  private int partition;

  /** The archive shows no moment before it. */
  private long condensedStamp;

  private volatile long firstOffset = 1;

  /** The archive does not respond for later records. */
  private volatile long readableOffset = Long.MAX_VALUE;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    collection = journal.create("docs", 2, 1, Map.of());
    shard = new ShardId(collection.getId(), 0);
    partition = collection.getPlacements(0).getPartition();
    for (int i = 0; i < RECORDS; i++) {
      String id = "r" + i;
      journal.write(
          collection, journal.upsert(collection, id, "{}", TestJournal.always(), i, 1), id);
    }
    condensedStamp = journal.barrier();
  }

  @AfterEach
  void stop() {
    journal.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void aShardIsNotWholeWithinTheCondensedLog() {
    try (StorageNode node = rebuiltInPart()) {
      ShardReplica replica = replica(node);
      assertThatThrownBy(() -> replica.count(Optional.empty(), replica.frontier()))
          .isInstanceOfSatisfying(
              VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DATA_DAMAGED));
      assertThat(replica.damage()).isPresent();

      readableOffset = Long.MAX_VALUE;
      awaitRebuilt(node);
    }
  }

  /** After a restart, the journal would continue it with operations that the archive left out. */
  @Test
  void noCheckpointIsWrittenWithinTheCondensedLog() throws IOException {
    try (StorageNode node = rebuiltInPart()) {
      node.checkpoint();
      assertThat(replica(node).files().directory().load()).isEmpty();

      readableOffset = Long.MAX_VALUE;
      awaitRebuilt(node);
      node.checkpoint();
    }
    readableOffset = 0;
    try (StorageNode node = prepare("node", List.of())) {
      node.begin();
      awaitRebuilt(node);
    }
  }

  @Test
  void aDivergedReplicaIsRebuiltFromTheArchiveAndNotFromAPeer() {
    for (String name : List.of("peer", "node")) {
      try (StorageNode node = prepare(name, List.of())) {
        journal.readers(node, collection, condensedStamp);
        node.checkpoint();
      }
    }
    firstOffset = CUT_OFFSET;
    try (StorageNode peer = prepare("peer", List.of());
        StorageNode node = prepare("node", List.of(peer))) {
      node.begin();
      assertThat(replica(node).damage()).isEmpty();
      node.diverged(shard, "its checksum differs");
      awaitRebuilt(node);
    }
  }

  @Test
  void theChildrenOfASplitAreRebuiltWithATransactionThatTheirParentDecided() {
    // One condition fails, so the records of the other child must not be written either.
    Precondition absent = Precondition.newBuilder().setIfAbsent(true).build();
    journal.transaction(
        IntStream.range(RECORDS - 1, 3 * RECORDS)
            .mapToObj(i -> journal.upsert(collection, "r" + i, "{}", absent, i, 1))
            .toArray(Operation[]::new));
    journal.beginSplit(collection, 0, 2);
    journal.finishSplit(collection, 0);
    long now = journal.barrier();
    firstOffset = CUT_OFFSET;

    try (StorageNode node = prepare("node", List.of())) {
      node.begin();

      Collection<ShardReplica> children = node.registry().all();
      await()
          .atMost(PATIENCE)
          .until(
              () -> children.stream().allMatch(c -> c.damage().isEmpty() && c.frontier() >= now));
      assertThat(children)
          .hasSize(2)
          .allMatch(c -> Inside.state(c).compacted().stamp() == condensedStamp);
      assertThat(children.stream().mapToLong(c -> c.count(Optional.empty(), now)).sum())
          .isEqualTo(RECORDS);
    }
  }

  /** A node without files, whose replay of the archive stops within the condensed log. */
  private StorageNode rebuiltInPart() {
    firstOffset = CUT_OFFSET;
    readableOffset = CONDENSED_OFFSET;
    StorageNode node = prepare("node", List.of());
    node.begin();
    await().atMost(PATIENCE).until(() -> replica(node).stats().appliedOffset() > CUT_OFFSET);
    return node;
  }

  private StorageNode prepare(String name, List<StorageNode> peers) {
    return StorageNode.prepare(
        StorageConfig.of(name, directory.resolve(name), journal.partitions, failures::add)
            .withPeers(() -> peers)
            .withArchived(() -> Optional.of(new Archived())),
        new Cut(),
        journal.clock);
  }

  private ShardReplica replica(StorageNode node) {
    return node.registry().find(shard).orElseThrow();
  }

  private void awaitRebuilt(StorageNode node) {
    ShardReplica replica = replica(node);
    await().atMost(PATIENCE).until(() -> replica.damage().isEmpty());
    assertThat(replica.count(Optional.empty(), replica.frontier())).isEqualTo(RECORDS);
    assertThat(Inside.state(replica).compacted().stamp())
        .as("the state comes from the archive")
        .isEqualTo(condensedStamp);
  }

  /** The journal, which reports that it begins at {@link #firstOffset}. */
  private final class Cut extends ForwardingJournal {
    Cut() {
      super(journal.api());
    }

    @Override
    public StatusResponse status() {
      StatusResponse.Builder status = super.status().toBuilder();
      status.getPartitionsBuilderList().stream()
          .filter(p -> p.getPartition() == partition)
          .forEach(p -> p.setFirstOffset(firstOffset));
      return status.build();
    }
  }

  /** All records up to {@link #readableOffset}, one at a time. */
  private final class Archived extends ForwardingJournal implements WholeJournal {
    Archived() {
      super(journal.api());
    }

    @Override
    public PullResponse pull(PullRequest request) {
      if (request.getPartition() != partition) {
        return super.pull(request);
      }
      if (request.getFromOffset() > readableOffset) {
        throw new VecraftException(ErrorCode.UNAVAILABLE, "the archive does not respond");
      }
      return super.pull(request.toBuilder().setMaxRecords(1).build());
    }

    @Override
    public List<PullResponse> pullAll(List<PullRequest> requests) {
      return requests.stream().map(this::pull).toList();
    }

    @Override
    public JournalApi journal() {
      return this;
    }

    @Override
    public long from() {
      return condensedStamp;
    }

    @Override
    public long leftOut(long collectionId, int number) {
      return 0;
    }
  }
}
