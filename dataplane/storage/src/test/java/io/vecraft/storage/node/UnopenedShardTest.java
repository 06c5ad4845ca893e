package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.ResourceUse;
import io.vecraft.storage.read.ResourceUse.Resource;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards whose files are whole and that a process cannot open: the node starts with the others. */
class UnopenedShardTest {
  private static final int MAPS_MAX = 1_000;

  @TempDir Path directory;
  private final List<Throwable> failures = new ArrayList<>();
  private TestJournal journal;
  private CollectionState first;
  private CollectionState second;

  @BeforeEach
  void start() {
    journal = new TestJournal(directory.resolve("journal"));
    first = journal.create("first", 2, 1, Map.of());
    second = journal.create("second", 2, 1, Map.of());
    for (CollectionState collection : List.of(first, second)) {
      journal.write(
          collection, journal.upsert(collection, "a", "{}", TestJournal.always(), 1, 2), "a");
    }
    try (StorageNode node = open(List::of)) {
      long now = journal.barrier();
      assertThat(count(node, first, now) + count(node, second, now)).isEqualTo(2);
      node.checkpoint();
    }
  }

  @AfterEach
  void stop() {
    journal.close();
    assertThat(failures).isEmpty();
  }

  private StorageNode open(Supplier<List<ResourceUse>> resources) {
    return StorageNode.open(
        StorageConfig.of("node", directory.resolve("node"), journal.partitions, failures::add)
            .withResources(resources),
        journal.api(),
        journal.clock);
  }

  private static ShardReader reader(StorageNode node, CollectionState collection) {
    return node.reader(new ShardId(collection.getId(), 0)).orElseThrow();
  }

  private static long count(StorageNode node, CollectionState collection, long at) {
    ShardReader reader = reader(node, collection);
    reader.awaitFrontier(at, Deadline.afterMillis(60_000));
    return reader.count(Optional.empty(), at);
  }

  private void isUnavailable(StorageNode node, CollectionState collection, String why) {
    long now = journal.barrier();
    assertThatThrownBy(() -> count(node, collection, now))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE);
              assertThat(e.reason()).contains(why);
            });
    assertThat(reader(node, collection).stats().damage())
        .hasValueSatisfying(problem -> assertThat(problem).contains(why));
  }

  @Test
  void aNodeStartsWithTheShardsThatItsMemoryMapsAllow() {
    // Of those after the first look none is left.
    var used = new ArrayList<>(List.of(100L));
    try (StorageNode node =
        open(() ->
            List.of(
                new ResourceUse(
                    Resource.MEMORY_MAPS,
                    used.isEmpty() ? MAPS_MAX : used.removeFirst(),
                    MAPS_MAX * 8 / 10,
                    MAPS_MAX)))) {
      assertThat(count(node, first, journal.barrier())).isEqualTo(1);
      isUnavailable(node, second, "vm.max_map_count");
      node.checkpoint();
    }
    try (StorageNode node = open(List::of)) {
      long now = journal.barrier();
      assertThat(count(node, first, now) + count(node, second, now)).isEqualTo(2);
    }
  }

  @Test
  void aCheckpointOfANewerProgramIsLeftAlone() throws IOException {
    Path manifest =
        directory.resolve("node/collection-" + second.getId() + "/shard-0").resolve("MANIFEST");
    String written = Files.readString(manifest);
    String body = written.substring(0, written.lastIndexOf("crc32c ")) + "part blobs 1 required\n";
    CRC32C crc = new CRC32C();
    crc.update(body.getBytes(StandardCharsets.UTF_8));
    String newer = body + "crc32c %08x\n".formatted(crc.getValue());
    Files.writeString(manifest, newer);
    try (StorageNode node = open(List::of)) {
      assertThat(count(node, first, journal.barrier())).isEqualTo(1);
      isUnavailable(node, second, "part blobs, version 1");
      node.checkpoint();
      node.scrub();
    }
    assertThat(manifest).hasContent(newer);
    Files.writeString(manifest, written);
    try (StorageNode node = open(List::of)) {
      assertThat(count(node, second, journal.barrier())).isEqualTo(1);
    }
  }
}
