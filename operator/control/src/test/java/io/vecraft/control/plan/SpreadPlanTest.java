package io.vecraft.control.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.vecraft.control.plan.ObservedNode.ObservedReplica;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlacedBy;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SpreadPlanTest {
  private static final long ID = 1;

  private Catalog catalog = Catalog.empty(new Partitions(1));

  @BeforeEach
  void create() {
    apply(o -> o.getBeginControlBuilder().setEpoch(1));
    apply(o -> o.getCreateCollectionBuilder().getDefinitionBuilder().setName("c").setShards(1));
  }

  private void apply(Consumer<Operation.Builder> operation) {
    Record.Builder record = Record.newBuilder().setStamp(catalog.stamp() + 1);
    operation.accept(record.addOperationsBuilder());
    catalog = catalog.apply(record.build());
  }

  private void grow(int count) {
    apply(o -> o.getWantDataPartitionsBuilder().setCount(count));
    apply(o -> o.getOpenDataPartitionsBuilder().setCount(count).setControlEpoch(1));
  }

  private void splitInFour() {
    apply(o ->
        o.getBeginSplitBuilder()
            .setCollectionId(ID)
            .setFirstChild(1)
            .addAllCuts(List.of(1, 2, 3))
            .setControlEpoch(1));
    assertThat(next()).isEmpty();
    apply(o -> o.getFinishSplitBuilder().setCollectionId(ID).setControlEpoch(1));
  }

  private Optional<WantShardIn> next() {
    return SpreadPlan.next(catalog, List.of());
  }

  private static WantShardIn want(int shard, int partition, PlacedBy by) {
    return WantShardIn.newBuilder()
        .setCollectionId(ID)
        .setShard(shard)
        .setPartition(partition)
        .setPlacedBy(by)
        .build();
  }

  private void move(WantShardIn want) {
    int shard = want.getShard();
    int epoch = catalog.requireShard(ID, shard).getEpoch() + 1;
    apply(o -> o.setWantShardIn(want));
    assertThat(next()).isEmpty();
    apply(o ->
        o.getRehomeShardBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setEpoch(epoch)
            .setControlEpoch(1));
    apply(o ->
        o.getSettleShardBuilder()
            .setCollectionId(ID)
            .setShard(shard)
            .setEpoch(epoch)
            .setControlEpoch(1));
  }

  /** The partitions of the shards after all moves. */
  private List<Integer> spread() {
    while (next().isPresent()) {
      move(next().orElseThrow());
    }
    return Lists.transform(
        ShardSplits.serving(catalog.requireCollection("c")), ShardPlacement::getPartition);
  }

  @Test
  void childrenSpreadAfterASplitAndWhenPartitionsAreAdded() {
    grow(2);
    splitInFour();
    assertThat(spread()).containsExactlyInAnyOrder(3, 3, 4, 4);
    grow(5);
    assertThat(spread()).containsExactlyInAnyOrder(3, 4, 5, 6);
  }

  @ParameterizedTest
  @EnumSource(names = {"HAND", "PLACED_BY_UNSPECIFIED"})
  void theChildrenOfAShardThatWasPlacedByHandStay(PlacedBy by) {
    grow(4);
    move(want(0, 5, by));
    splitInFour();

    assertThat(spread()).containsOnly(5);
  }

  @Test
  void aPlanFromBeforeAPlacementByHandIsRefused() {
    grow(4);
    splitInFour();
    WantShardIn planned = next().orElseThrow();
    apply(o -> o.setWantShardIn(want(planned.getShard(), 3, PlacedBy.HAND)));

    assertThatThrownBy(() -> move(planned)).hasMessageContaining("placed by hand");
    assertThat(spread()).containsExactly(3, 4, 5, 6);
  }

  @Test
  void childrenKeepTheirPoolAndTheirNumberOfReplicas() {
    grow(4);
    apply(o -> o.getWantPartitionInBuilder().setPartition(4).setPool("other").setReplicas(3));
    apply(o -> o.getWantPartitionInBuilder().setPartition(5).setReplicas(1));
    splitInFour();

    assertThat(spread()).containsExactlyInAnyOrder(3, 3, 6, 6);
  }

  @Test
  void nothingMovesWhileTheParentIsStillRead() {
    grow(2);
    splitInFour();
    var parent = Map.of(new PlacedShard(ID, 0), new ObservedReplica(true, true, Bytes.UNKNOWN));
    var node = new ObservedNode("a", "", Optional.empty(), Presence.HERE, Bytes.UNKNOWN, parent);

    assertThat(SpreadPlan.next(catalog, List.of(node))).isEmpty();
    assertThat(next()).isPresent();
  }
}
