package io.vecraft.control.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.BeginControl;
import io.vecraft.proto.journal.OpenDataPartitions;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.SetNodeLeaving;
import io.vecraft.proto.journal.WantDataPartitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionCountTest {
  private Catalog catalog = Catalog.empty(new Partitions(1));

  @ParameterizedTest
  @CsvSource({"5,3,0", "6,3,3", "9,3,4", "100,3,6", "6,1,2", "100,5,9"})
  void partitionsFollowTheNodesOneStepAtATime(int storageNodes, int journalNodes, int next) {
    assertThat(
            PartitionCount.next(catalog, nodes(storageNodes, Presence.HERE), journalNodes, 0)
                .orElse(0))
        .isEqualTo(next);
  }

  @Test
  void nodesThatAreAwayOrLeaveDoNotCount() {
    assertThat(PartitionCount.next(catalog, nodes(6, Presence.AWAY), 3, 0)).isEmpty();
    apply(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    apply(
        Operation.newBuilder()
            .setSetNodeLeaving(SetNodeLeaving.newBuilder().setNode("s0").setLeaving(true)));
    assertThat(PartitionCount.next(catalog, nodes(6, Presence.HERE), 3, 0)).isEmpty();
  }

  @Test
  void noneIsAddedWhileOthersAreCreatedOrOnceThereAreEnough() {
    apply(Operation.newBuilder().setBeginControl(BeginControl.newBuilder().setEpoch(1)));
    apply(
        Operation.newBuilder().setWantDataPartitions(WantDataPartitions.newBuilder().setCount(3)));
    assertThat(PartitionCount.next(catalog, nodes(8, Presence.HERE), 3, 0)).isEmpty();
    apply(
        Operation.newBuilder()
            .setOpenDataPartitions(OpenDataPartitions.newBuilder().setCount(3).setControlEpoch(1)));
    assertThat(PartitionCount.next(catalog, nodes(7, Presence.HERE), 3, 0)).isEmpty();
    assertThat(PartitionCount.next(catalog, nodes(8, Presence.HERE), 3, 0)).hasValue(4);
  }

  private void apply(Operation.Builder operation) {
    catalog =
        catalog.apply(
            Record.newBuilder().setStamp(catalog.stamp() + 1).addOperations(operation).build());
  }

  private static List<ObservedNode> nodes(int count, Presence presence) {
    return IntStream.range(0, count)
        .mapToObj(
            n -> new ObservedNode("s" + n, "", Optional.of(""), presence, Bytes.UNKNOWN, Map.of()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"3,3,3", "9,3,4", "3,7,7", "3,500,9"})
  void eachDataNodeGetsAPartition(int storageNodes, int dataNodes, int next) {
    assertThat(PartitionCount.next(catalog, nodes(storageNodes, Presence.HERE), 3, dataNodes))
        .hasValue(next);
    assertThat(PartitionCount.atLeast(storageNodes, 3, dataNodes))
        .isLessThanOrEqualTo(Partitions.MAX_DATA_PARTITIONS);
  }
}
