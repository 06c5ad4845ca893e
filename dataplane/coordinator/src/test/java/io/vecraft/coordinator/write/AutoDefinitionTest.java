package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.coordinator.admin.CollectionAdmin.Created;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.coordinator.write.LossyJournal.Fate;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layout auto as a default and as a choice, and the feature level that it needs. */
class AutoDefinitionTest {
  private static final String OLD_NODE = "storage node s2 supports level 1";
  private static final Alteration TO_AUTO =
      Alteration.of(CollectionDefinition.newBuilder().setLayout("auto").build());

  @TempDir Path directory;
  private volatile Predicate<AppendBatchRequest> refused = request -> false;
  private RealCluster cluster;

  @BeforeEach
  void start() {
    cluster =
        new RealCluster(
            directory,
            1,
            node -> ReplayGate.OPEN,
            journal ->
                new LossyJournal(journal, r -> refused.test(r) ? Fate.REFUSED : Fate.ARRIVES));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static CollectionDefinition.Builder plain(String name) {
    return CollectionDefinition.newBuilder().setName(name).setDimension(2);
  }

  private static Set<FieldDescriptor> named(String field) {
    return Set.of(CollectionDefinition.getDescriptor().findFieldByName(field));
  }

  private Created create(String id, CollectionDefinition.Builder definition) {
    return cluster.admin.create(request(id), definition.build());
  }

  private static String layout(Created created) {
    return created.state().getDefinition().getLayout();
  }

  private List<Integer> levels() {
    return cluster.journal.status().getPartitionsList().stream()
        .map(PartitionStatus::getFeatureLevel)
        .toList();
  }

  private long records() {
    return cluster.journal.status().getPartitionsList().stream()
        .mapToLong(PartitionStatus::getLastOffset)
        .sum();
  }

  private static void assertRefused(ErrorCode code, String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(VecraftException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  @Test
  void onlyADefinitionWithoutAChoiceGetsAuto() {
    assertThat(layout(create("1", plain("compact").setLayout("compact")))).isEmpty();
    assertThat(layout(create("2", plain("fast").setLayout("fast")))).isEqualTo("fast");
    assertThat(layout(create("3", plain("lvq8").setQuantization("lvq8")))).isEmpty();
    assertThat(
            layout(
                cluster.admin.create(request("4"), plain("none").build(), named("quantization"))))
        .isEmpty();
    assertThat(levels()).containsOnly(1);

    var first = new WriteItem.Upsert("a", new float[] {1}, new byte[0], "", Condition.NONE);
    cluster.writes.upsert(request("5"), "default", List.of(first), Ack.APPLIED);
    assertThat(layout(create("6", plain("default").setDimension(1)))).isEqualTo("auto");
    assertThat(levels()).containsExactly(2, 2, 2, 2);
    assertThat(layout(create("7", plain("plain")))).isEqualTo("auto");
  }

  @Test
  void anOldNodeKeepsTheFormerDefaultAndPreventsTheChoice() {
    cluster.levels = (level, catalog) -> List.of(OLD_NODE);
    assertThat(layout(create("old", plain("old")))).isEmpty();
    assertRefused(ErrorCode.CONFLICT, OLD_NODE, () -> create("1", plain("new").setLayout("auto")));
    assertRefused(
        ErrorCode.CONFLICT,
        OLD_NODE,
        () -> cluster.admin.alter(request("2"), Optional.empty(), "old", TO_AUTO));

    cluster.levels = NodeLevels.ONE_PROCESS;
    assertThat(create("old", plain("old")).created()).as("a retry after the upgrade").isTrue();
    assertThat(layout(create("3", plain("old")))).isEmpty();
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        "index.layout",
        () -> create("4", plain("old").setLayout("auto")));
    assertThat(levels()).containsOnly(1);

    cluster.admin.alter(request("5"), Optional.empty(), "old", TO_AUTO);
    assertThat(levels()).containsOnly(2);
    assertThat(layout(create("6", plain("old").setLayout("auto")))).isEqualTo("auto");
    assertThat(create("old", plain("old")).created()).as("a retry at the new level").isTrue();
  }

  @Test
  void levelsThatCannotBeFoundOutFailNoCreationWithoutAChoice() {
    cluster.levels =
        (level, catalog) -> {
          throw new IllegalStateException("no connection");
        };
    assertThat(layout(create("1", plain("a")))).isEmpty();
    assertRefused(
        ErrorCode.CONFLICT, "no connection", () -> create("2", plain("b").setLayout("auto")));
  }

  @Test
  void theNextUseRaisesAPartitionThatWasLeftBehind() {
    refused =
        request ->
            request.getPartition() == Partitions.FIRST_DATA
                && request.getAppends(0).getOperations(0).hasRaiseFeatureLevel();
    assertThat(layout(create("1", plain("a")))).isEqualTo("auto");
    assertThat(levels()).containsExactly(2, 2, 1, 2);

    refused = request -> false;
    long before = records();
    // Another gateway knows nothing of the first, and SYSTEM has decided whatever the nodes report.
    var restarted = new LevelRaiser(cluster.access, (level, catalog) -> List.of(OLD_NODE));
    assertThat(restarted.raise(request("2"), 2)).isEmpty();
    assertThat(levels()).containsOnly(2);
    assertThat(records()).isEqualTo(before + 1);
  }

  @Test
  void whatARepeatedCreationOmitsMatchesWhateverExists() {
    create("1", plain("c").setMetric("l2").putSchema("a", "bool").putSchema("b", "float"));
    assertThat(create("2", plain("c")).created()).isFalse();
    assertThat(create("3", plain("c").putSchema("a", "bool")).created()).isFalse();
    assertThat(create("4", plain("c").setLayout("compact").setQuantization("none")).created())
        .as("the former defaults, written out")
        .isFalse();
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        "it differs in metric",
        () -> cluster.admin.create(request("5"), plain("c").build(), named("metric")));
    assertRefused(
        ErrorCode.COLLECTION_EXISTS,
        "it differs in schema, index.quantization, index.layout",
        () ->
            create(
                "6", plain("c").putSchema("a", "float").setLayout("fast").setQuantization("lvq8")));
  }
}
