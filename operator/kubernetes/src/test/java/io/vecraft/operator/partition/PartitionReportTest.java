package io.vecraft.operator.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.crd.cluster.DataNodesSpec;
import io.vecraft.crd.cluster.JournalSpec;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.partition.JournalPartitionSpec;
import io.vecraft.crd.partition.PartitionRole;
import io.vecraft.crd.partition.PartitionStorageSpec;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionReportTest {
  private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

  private static JournalPartition resource(@Nullable PartitionStorageSpec storage) {
    var resource = new JournalPartition();
    resource.getMetadata().setName("main-partition-3");
    resource.getMetadata().setGeneration(1L);
    resource.setSpec(new JournalPartitionSpec("main", 3, PartitionRole.DATA, null, storage));
    return resource;
  }

  private static ConditionState placed(
      JournalPartition resource, String recorded, Optional<String> refused) throws IOException {
    JsonNode partitions =
        new ObjectMapper()
            .readTree(
                "[{\"id\":2},{\"id\":3,\"leader\":\"b\",\"replicas\":[\"b\",\"a\"]%s}]"
                    .formatted(recorded));
    return PartitionReport.of(resource, JournalSpec.DEFAULT, partitions, refused, CLOCK)
        .condition("Placed")
        .orElseThrow();
  }

  @Test
  void itIsPlacedWhereTheEngineHasItAndNowhereElse() throws IOException {
    JournalPartition own = resource(new PartitionStorageSpec(null, null, null));
    String there = ",\"pool\":\"partition-3\",\"replicas_wanted\":3,\"moving\":false";
    assertThat(placed(own, there, Optional.empty()).holds()).isTrue();
    assertThat(placed(own, there, Optional.empty()).message())
        .isEqualTo("the partition is on a, b");
    assertThat(placed(own, there.replace("false", "true"), Optional.empty()).reason())
        .isEqualTo("Moving");
    String elsewhere = ",\"pool\":\"shared\",\"replicas_wanted\":0,\"moving\":false";
    assertThat(placed(own, elsewhere, Optional.empty()).message())
        .isEqualTo("the partition moves to 3 nodes of pool partition-3 and is now on a, b");
    assertThat(placed(resource(null), elsewhere, Optional.empty()).holds()).isTrue();
    assertThat(placed(resource(null), there, Optional.empty()).message())
        .isEqualTo("the partition moves to all nodes of pool shared and is now on a, b");
    assertThat(placed(own, elsewhere, Optional.of("no control process has begun")).message())
        .isEqualTo("no control process has begun");
  }

  @Test
  void anImageThatIsTooOldIsTold() throws IOException {
    assertThat(placed(resource(null), "", Optional.empty()).holds()).isTrue();
    assertThat(
            placed(resource(new PartitionStorageSpec(null, null, null)), "", Optional.empty())
                .reason())
        .isEqualTo("Unsupported");
  }

  @Test
  void onlyDataPartitionsWithoutAPlacementGoToTheDataNodes() {
    var own = new PartitionStorageSpec(null, null, null);
    assertThat(withDataNodes(PartitionRole.DATA, null, null)).isEqualTo("3 nodes of pool data");
    assertThat(withDataNodes(PartitionRole.DATA, 3, null)).isEqualTo("3 nodes of pool shared");
    assertThat(withDataNodes(PartitionRole.DATA, null, own))
        .isEqualTo("3 nodes of pool partition-3");
    assertThat(withDataNodes(PartitionRole.TRANSACTION, null, null))
        .isEqualTo("all nodes of pool shared");
  }

  private static String withDataNodes(
      PartitionRole role, @Nullable Integer replicas, @Nullable PartitionStorageSpec storage) {
    var resource = new JournalPartition();
    resource.setSpec(new JournalPartitionSpec("main", 3, role, replicas, storage));
    var journal = new JournalSpec(3, 2, null, null, null, new DataNodesSpec(5, null, null, null));
    return PartitionReport.Placement.of(resource, journal).toString();
  }
}
