package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.RealCluster.strong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.admin.FillShards;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.coordinator.admin.FillWriter;
import io.vecraft.coordinator.read.CountRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.rpc.WireBytes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CapacityLimitTest {
  private static final long GIB = 1L << 30;

  @TempDir Path directory;
  private RealCluster cluster;

  @BeforeEach
  void start() {
    cluster = new RealCluster(directory, 2);
    create("docs");
    write("first", "a");
    write("second", "b");
    // A node's use counts for shards of which it has a replica, and a read waits for one node only.
    cluster.awaitReplicas();
    assertThat(count()).isEqualTo(2);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private CollectionAdmin.Created create(String name) {
    return cluster.admin.create(
        request("create-" + name),
        CollectionDefinition.newBuilder().setName(name).setDimension(2).setShards(2).build());
  }

  private WriteAnswer write(String request, String id) {
    return cluster.writes.upsert(request(request), "docs", List.of(upsert(id)), Ack.JOURNAL);
  }

  private static WriteItem.Upsert upsert(String id) {
    return new WriteItem.Upsert(
        id, new float[] {1, 2}, "{}".getBytes(StandardCharsets.UTF_8), "", Condition.NONE);
  }

  private long count() {
    return cluster.query.read(new CountRequestSpec("docs", Optional.empty(), strong())).count();
  }

  private static void refused(ErrorCode code, String figures, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> {
              assertThat(e.code()).isEqualTo(code);
              assertThat(e.reason()).contains("node-0").contains(figures);
            });
  }

  @Test
  void writesAreRefusedBeforeMemoryEndsWhileReadsAndDeletesContinue() {
    WriteAnswer last = write("third", "c");
    cluster.resources = List.of(new ResourceUse(Resource.MEMORY, 15 * GIB / 2, 7 * GIB, 8 * GIB));
    String figures = "7.5 GiB of 8.0 GiB memory";
    refused(ErrorCode.BACK_PRESSURE, figures, () -> write("fourth", "d"));
    var patch =
        new WriteItem.Patch("a", "{\"n\":1}".getBytes(StandardCharsets.UTF_8), Condition.NONE);
    refused(
        ErrorCode.BACK_PRESSURE,
        figures,
        () -> cluster.writes.patch(request("patch"), "docs", patch, Ack.JOURNAL));
    refused(
        ErrorCode.BACK_PRESSURE,
        figures,
        () ->
            cluster.writes.transaction(
                request("both"),
                List.of(new TransactionOperation("docs", upsert("d"))),
                Ack.JOURNAL));
    refused(ErrorCode.LIMIT_EXCEEDED, "collection more is not created", () -> create("more"));

    assertThat(write("third", "c")).isEqualTo(last);
    assertThat(count()).isEqualTo(3);
    var delete = new WriteItem.Delete("a", Condition.NONE);
    cluster.writes.delete(request("delete"), "docs", List.of(delete), Ack.JOURNAL);
    assertThat(count()).isEqualTo(2);

    cluster.resources = List.of(new ResourceUse(Resource.MEMORY, 6 * GIB, 7 * GIB, 8 * GIB));
    write("fourth", "d");
    assertThat(count()).isEqualTo(3);
  }

  @Test
  void writesAreRefusedWhenNoReplicaHasRoomOnItsDisk() {
    cluster.resources = List.of(new ResourceUse(Resource.DISK, 39 * GIB, 39 * GIB, 40 * GIB));
    cluster.resourcesOf.put("node-1", List.of());
    write("again", "b");
    cluster.resourcesOf.clear();
    refused(ErrorCode.BACK_PRESSURE, "39.0 GiB of 40.0 GiB disk", () -> write("third", "c"));
    var delete = new WriteItem.Delete("a", Condition.NONE);
    cluster.writes.delete(request("delete"), "docs", List.of(delete), Ack.JOURNAL);
    assertThat(count()).isOne();

    // Without a reserve the journal on the same disk decides.
    cluster.resources = List.of(new ResourceUse(Resource.DISK, 40 * GIB, 40 * GIB, 40 * GIB));
    write("third", "c");
    assertThat(count()).isEqualTo(2);
  }

  @Test
  void aCollectionIsRefusedBeforeMemoryMapsEndWhileWritesContinue() {
    cluster.resources = List.of(new ResourceUse(Resource.MEMORY_MAPS, 81, 80, 100));
    refused(ErrorCode.LIMIT_EXCEEDED, "81 of 100 memory maps", () -> create("more"));
    refused(ErrorCode.LIMIT_EXCEEDED, "vm.max_map_count", () -> create("more"));
    create("docs");
    write("third", "c");
    assertThat(count()).isEqualTo(3);
  }

  @Test
  void newDataIsRefusedWhileAStartCanStillMapAllFiles() {
    cluster.resources = List.of(new ResourceUse(Resource.MEMORY_MAPS, 90, 80, 100));
    refused(ErrorCode.BACK_PRESSURE, "90 of 100 memory maps", () -> write("third", "c"));
    assertThat(count()).isEqualTo(2);
    cluster.resources = List.of(new ResourceUse(Resource.MEMORY_MAPS, 89, 80, 100));
    write("third", "c");
    assertThat(count()).isEqualTo(3);
  }

  @Test
  void theFillingOfAStandbyEmbeddingWaitsForMemory() {
    cluster.admin.create(
        request("create"),
        CollectionDefinition.newBuilder()
            .setName("texts")
            .setDimension(2)
            .setEmbeddingJson("{}")
            .build());
    cluster.writes.upsert(
        request("text"),
        "texts",
        List.of(
            new WriteItem.Upsert("a", new float[] {1, 2}, new byte[0], "apple", Condition.NONE)),
        Ack.JOURNAL);
    var change = CollectionDefinition.newBuilder();
    change
        .getStandbyBuilder()
        .setJson("{\"model\":\"b\"}")
        .getColumnBuilder()
        .setDimension(1)
        .setMetric("dot");
    CollectionState texts =
        cluster
            .admin
            .alter(
                request("prepare"),
                Optional.empty(),
                "texts",
                CollectionAdmin.Alteration.of(change.build()))
            .state();
    var values =
        Map.of(
            "a",
            new FillShards.Filled(
                "apple",
                Standby.of(texts.getDefinition())
                    .orElseThrow()
                    .own(WireBytes.of(new float[] {1}))));
    FillWriter writer = cluster.admin.standby();
    cluster.awaitReplicas();

    cluster.resources = List.of(new ResourceUse(Resource.MEMORY, 8 * GIB, 7 * GIB, 8 * GIB));
    refused(
        ErrorCode.BACK_PRESSURE,
        "memory",
        () -> writer.attach(FillTarget.of(texts).getLast(), 0, values));
    assertThat(writer.countMissing(FillTarget.of(texts).getLast(), 0)).isOne();
    cluster.resources = List.of();
    writer.attach(FillTarget.of(texts).getLast(), 0, values);
    assertThat(writer.countMissing(FillTarget.of(texts).getLast(), 0)).isZero();
  }
}
