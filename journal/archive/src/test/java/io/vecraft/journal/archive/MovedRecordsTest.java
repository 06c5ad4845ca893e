package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.Upsert;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive is condensed while the children of a split go from partition to partition. */
class MovedRecordsTest {
  private static final long ID = 1;
  private static final Duration WINDOW = Duration.ofHours(3);
  private static final List<String> IDS = IntStream.range(0, 12).mapToObj(i -> "r" + i).toList();

  private final ClusterArchive archive = Archive.create(new MemoryStore(), "test").cluster("c", 1);

  /** Of each record the timestamps of its last upsert and of the patches since. */
  private final Map<String, List<Long>> expected = new TreeMap<>();

  private RandomJournal journal;

  private void start(Random random) {
    journal = new RandomJournal(random);
    system(o -> o.getBeginControlBuilder().setEpoch(1));
    system(o ->
        o.getBeginSplitBuilder()
            .setCollectionId(ID)
            .setFirstChild(2)
            .addCuts(1 << 30)
            .setControlEpoch(1));
    system(o -> o.getFinishSplitBuilder().setCollectionId(ID).setControlEpoch(1));
  }

  @AfterEach
  void close() {
    journal.close();
  }

  private void system(Consumer<Operation.Builder> kind) {
    Operation.Builder operation = Operation.newBuilder();
    kind.accept(operation);
    journal.system(operation);
  }

  private void move(int shard) {
    int to = journal.shard(ID, shard).getPartition() == 3 ? 4 : 3;
    int epoch = journal.shard(ID, shard).getEpoch() + 1;
    system(o ->
        o.getWantShardInBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setPartition(to)
            .setPlacedBy(PlacedBy.HAND));
    system(o ->
        o.getRehomeShardBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setEpoch(epoch)
            .setControlEpoch(1));
    system(o ->
        o.getSettleShardBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setEpoch(epoch)
            .setControlEpoch(1));
  }

  private void write(String id, OperationEffect kind, boolean ifVersion, boolean transaction) {
    ShardPlacement shard = ShardHash.placementOf(journal.collection(ID), id);
    var write =
        Operation.newBuilder()
            .setCollectionId(ID)
            .setShard(ShardSplits.root(shard))
            .setDetachedShard(shard.getDetachedShard());
    var condition = Precondition.newBuilder();
    // It fails for a record that was patched or is missing.
    if (ifVersion) {
      condition.setIfVersion(expected.getOrDefault(id, List.of(1L)).getFirst());
    }
    switch (kind) {
      case DELETE -> write.getDeleteBuilder().setId(id).setPrecondition(condition);
      case PATCH ->
          write
              .getPatchBuilder()
              .setId(id)
              .setMetadata(ByteString.copyFromUtf8("{}"))
              .setPrecondition(condition);
      default -> write.getUpsertBuilder().setId(id).setPrecondition(condition);
    }
    journal.append(
        transaction ? Partitions.TRANSACTION : shard.getPartition(), List.of(write.build()));
    apply(write.build(), journal.stamps().getLast(), expected);
  }

  private static void apply(Operation write, long stamp, Map<String, List<Long>> state) {
    String id = OperationEffect.id(write);
    OptionalLong version =
        state.containsKey(id) ? OptionalLong.of(state.get(id).getLast()) : OptionalLong.empty();
    if (OperationEffect.writesRecord(write)
        && OperationEffect.decide(write, version) == OperationEffect.Verdict.HOLDS) {
      switch (OperationEffect.of(write)) {
        case DELETE -> state.remove(id);
        case PATCH -> state.get(id).add(stamp);
        default -> state.put(id, new ArrayList<>(List.of(stamp)));
      }
    }
  }

  /** Lets the window pass, while some partitions get records and the others stay idle. */
  private void age(List<Integer> partitions) {
    long until = journal.millis() + 2 * WINDOW.toMillis();
    Operation other = Operation.newBuilder().setOpenShard(OpenShard.getDefaultInstance()).build();
    while (journal.millis() < until) {
      partitions.forEach(partition -> journal.append(partition, List.of(other)));
    }
  }

  /** Condenses, compares a replay with what was written, and returns the records that are left. */
  private List<Record> condense() {
    journal.archive(List.of(archive));
    new BaseWriter(
            RecoverablePoint.find(archive),
            Stamp.of(journal.millis() - WINDOW.toMillis(), 0, 0),
            List.of(),
            new ArchiveRetention.Rules(WINDOW, Duration.ofMinutes(30)),
            new BaseWriter.Limits(8, 100))
        .write();
    ArchivedJournal read =
        ArchivedJournal.at(RecoverablePoint.find(archive), journal.stamps().getLast());
    List<Record> left =
        RandomJournal.PARTITIONS.all().stream()
            .flatMap(partition -> ArchiveRetentionTest.records(read, partition).stream())
            .sorted(Comparator.comparingLong(Record::getStamp))
            .toList();
    var replayed = new TreeMap<String, List<Long>>();
    left.forEach(
        record -> record.getOperationsList().forEach(o -> apply(o, record.getStamp(), replayed)));
    assertThat(replayed).isEqualTo(expected);
    return left;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecordThatIsDeletedAfterAMoveLeavesTheArchive(boolean ifVersion) {
    start(new Random(1));
    IDS.forEach(id -> write(id, OperationEffect.UPSERT, false, false));
    move(2);
    move(3);
    IDS.forEach(id -> write(id, OperationEffect.DELETE, ifVersion, false));

    // The newest object of the former partition stays, so the deletes of its records have to.
    age(List.of(journal.shard(ID, 2).getPartition()));
    condense();
    age(RandomJournal.PARTITIONS.data());
    assertThat(condense())
        .flatMap(Record::getOperationsList)
        .noneMatch(OperationEffect::writesRecord);
  }

  @Test
  void aGapDoesNotMixACondensedPartitionWithAnOriginalOne() {
    start(new Random(1));
    int former = journal.shard(ID, 2).getPartition();
    IDS.forEach(id -> write(id, OperationEffect.UPSERT, false, false));
    move(2);
    IDS.forEach(id -> write(id, OperationEffect.DELETE, false, false));
    age(RandomJournal.PARTITIONS.data());
    journal.archive(List.of(archive));
    var uncut = ArchivedJournal.at(RecoverablePoint.find(archive), journal.stamps().getLast());
    condense();
    age(List.of(former));
    journal.skip(former);
    age(List.of(former));
    journal.archive(List.of(archive));

    ExtendedJournal whole = ExtendedJournal.of(uncut, () -> archive).orElseThrow();

    for (int partition : RandomJournal.PARTITIONS.data()) {
      assertThat(ArchiveRetentionTest.records(whole, partition))
          .flatMap(Record::getOperationsList)
          .noneMatch(OperationEffect::writesRecord);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void noRecordIsLostOrRevived(long seed) {
    var random = new Random(seed);
    start(random);
    for (int round = 0; round < 12; round++) {
      for (int i = 0; i < 40; i++) {
        write(
            IDS.get(random.nextInt(IDS.size())),
            OperationEffect.values()[random.nextInt(OperationEffect.values().length)],
            random.nextInt(3) == 0,
            random.nextInt(20) == 0);
        if (random.nextInt(6) == 0) {
          move(1 + random.nextInt(3));
        }
      }
      age(List.of(3 + random.nextInt(2)));
      condense();
    }
  }

  @Test
  void aFullBackupHasTheRecordsOfBothHomesAndOpensEachHead() {
    start(new Random(1));
    IDS.forEach(id -> write(id, OperationEffect.UPSERT, false, false));
    move(2);
    IDS.subList(0, IDS.size() / 2).forEach(id -> write(id, OperationEffect.UPSERT, false, false));
    journal.archive(List.of(archive));
    RecoverablePoint point = RecoverablePoint.find(archive);

    Base base =
        new FullBackup(
                ArchivedJournal.at(point, point.mark().stamp()),
                archive,
                point.mark(),
                100,
                _ -> {})
            .write(new ExpectedShards());

    var replayed = new TreeMap<String, List<Long>>();
    var opened = new ArrayList<List<Integer>>();
    for (int partition : RandomJournal.PARTITIONS.data()) {
      for (Record record :
          archive
              .read(base.id(), partition, base.parts().get(partition).objects().getLast())
              .records()) {
        for (Operation operation : record.getOperationsList()) {
          apply(operation, record.getStamp(), replayed);
          if (operation.hasOpenShard() && operation.getCollectionId() == ID) {
            opened.add(
                List.of(operation.getShard(), partition, operation.getOpenShard().getEpoch()));
          }
        }
      }
    }
    assertThat(replayed).isEqualTo(expected);
    assertThat(opened)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(0, 1, 2)
                .map(shard -> journal.shard(ID, shard))
                .map(head -> List.of(head.getShard(), head.getPartition(), head.getEpoch()))
                .toList());
  }

  private final class ExpectedShards implements ShardStates {
    @Override
    public State open(long collection, int shard, long stamp, Runnable progress) {
      return new State() {
        @Override
        public long replacedOperations() {
          return 0;
        }

        @Override
        public List<Version> read(int partition, long from, int skip, int bytes, boolean contents) {
          return expected.keySet().stream()
              .filter(
                  id -> collection == ID && ShardHash.shardOf(journal.collection(ID), id) == shard)
              .map(id ->
                  new Version(expected.get(id).getLast(), Upsert.newBuilder().setId(id).build()))
              .filter(
                  version -> Stamp.slot(version.stamp()) == partition && version.stamp() >= from)
              .sorted(Comparator.comparingLong(Version::stamp))
              .skip(skip)
              .toList();
        }
      };
    }

    @Override
    public void close() {}
  }
}
