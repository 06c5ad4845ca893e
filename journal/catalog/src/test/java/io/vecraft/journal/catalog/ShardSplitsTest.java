package io.vecraft.journal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.RehomeShard;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSplitsTest {
  private static final long ID = 1;

  private Catalog catalog = Catalog.empty(new Partitions(2));

  private void apply(Operation.Builder operation) {
    catalog =
        catalog.apply(
            Record.newBuilder().setStamp(catalog.stamp() + 1).addOperations(operation).build());
  }

  private void create(int shards, boolean tenancy) {
    var definition =
        CollectionDefinition.newBuilder().setName("c").setShards(shards).setTenancy(tenancy);
    apply(
        Operation.newBuilder()
            .setCreateCollection(CreateCollection.newBuilder().setDefinition(definition)));
  }

  private CollectionState collection() {
    return catalog.collection(ID).orElseThrow();
  }

  private BeginSplit.Builder split(int shard, int parts) {
    HashRange range = ShardHash.range(collection(), collection().getPlacements(shard));
    var split =
        BeginSplit.newBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setFirstChild(collection().getPlacementsCount());
    for (int i = 1; i < parts; i++) {
      split.addCuts((int) (range.getFrom() + RecordHashes.width(range) * i / parts));
    }
    return split;
  }

  private void begin(BeginSplit.Builder split) {
    apply(Operation.newBuilder().setBeginSplit(split));
  }

  private void finish(int shard) {
    apply(
        Operation.newBuilder()
            .setFinishSplit(FinishSplit.newBuilder().setCollectionId(ID).setShard(shard)));
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "7, true"})
  void eachRecordHasOneShardAtEveryMoment(int roots, boolean tenancy) {
    var random = new Random(roots);
    create(roots, tenancy);
    Map<Long, List<Integer>> served = new HashMap<>();
    for (int step = 0; step < 30; step++) {
      List<ShardPlacement> serving = ShardSplits.serving(collection());
      served.put(catalog.stamp(), Lists.transform(serving, ShardPlacement::getShard));
      for (int i = 0; i < 100; i++) {
        String key = "k" + random.nextInt();
        String id = tenancy ? key + "/" + i : key;
        assertThat(having(serving, key)).containsExactly(ShardHash.shardOf(collection(), id));
        assertThat(having(ShardSplits.youngest(collection()), key))
            .containsExactly(ShardHash.youngestOf(collection(), id));
        assertThat(having(ShardSplits.roots(collection()), key))
            .containsExactly(ShardHash.shardOf(key, roots));
        assertThat(ShardHash.rootOf(collection(), id)).isEqualTo(ShardHash.shardOf(key, roots));
      }
      ShardPlacement shard = serving.get(random.nextInt(serving.size()));
      if (ShardSplits.isSplitting(shard)) {
        finish(shard.getShard());
      } else {
        begin(split(shard.getShard(), 2 + random.nextInt(3)));
      }
    }
    assertThat(ShardSplits.serving(collection())).hasSizeGreaterThan(roots);
    served.forEach((stamp, shards) ->
        assertThat(ShardSplits.servingAt(collection(), stamp))
            .extracting(ShardPlacement::getShard)
            .isEqualTo(shards));
  }

  private List<Integer> having(List<ShardPlacement> shards, String key) {
    return shards.stream()
        .filter(
            s -> RecordHashes.contains(ShardHash.range(collection(), s), RecordHashes.ofKey(key)))
        .map(ShardPlacement::getShard)
        .toList();
  }

  @Test
  void aStepThatIsRepeatedOrStaleIsRefused() {
    create(2, false);
    assertRefused(ErrorCode.MOVED, () -> finish(0));
    assertRefused(ErrorCode.MOVED, () -> begin(split(0, 2).setControlEpoch(1)));
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> begin(split(0, 1)));
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> begin(split(0, 2).setShard(1)));
    assertRefused(ErrorCode.LIMIT_EXCEEDED, () -> begin(split(0, ShardSplits.SHARDS_MAX)));
    BeginSplit.Builder stale = split(1, 2);
    begin(split(0, 2));
    assertRefused(ErrorCode.MOVED, () -> begin(stale));
    assertRefused(ErrorCode.MOVED, () -> begin(split(0, 2)));
    assertRefused(ErrorCode.MOVED, () -> begin(split(2, 2)));
    finish(0);
    assertRefused(ErrorCode.MOVED, () -> finish(0));
    assertThat(ReplicaMap.has(collection().getPlacements(0), "any")).isFalse();
    assertThat(ReplicaMap.has(collection().getPlacements(2), "any")).isTrue();
  }

  @Test
  void theShardsOfOneRootMoveTogether() {
    create(2, false);
    begin(split(0, 2));
    finish(0);
    apply(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    int to = collection().getPlacements(1).getPartition();

    apply(
        Operation.newBuilder()
            .setWantShardIn(
                WantShardIn.newBuilder().setCollectionId(ID).setShard(3).setPartition(to)));
    apply(
        Operation.newBuilder()
            .setRehomeShard(
                RehomeShard.newBuilder().setCollectionId(ID).setEpoch(2).setControlEpoch(1)));

    assertThat(collection().getPlacementsList())
        .extracting(ShardPlacement::getPartition)
        .containsOnly(to);
    assertThat(collection().getPlacementsList())
        .extracting(ShardPlacement::getEpoch)
        .containsExactly(2, 1, 2, 2);
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable step) {
    assertThatThrownBy(step)
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
