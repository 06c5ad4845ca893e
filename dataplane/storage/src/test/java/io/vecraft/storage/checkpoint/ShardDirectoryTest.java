package io.vecraft.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.StoredFile;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.replay.PartitionMerge;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardDirectoryTest {
  @TempDir Path data;

  @Test
  void shardsShareTheDirectoryOfTheirCollection() throws IOException {
    new ShardDirectory(data, new ShardId(1, 0)).create();
    new ShardDirectory(data, new ShardId(1, 1)).create();
    assertThat(data.resolve("collection-1/shard-0")).isDirectory();
    assertThat(data.resolve("collection-1/shard-1")).isDirectory();
  }

  @Test
  void aNodeDirectoryThatIsGoneIsNotRecreated() {
    var shard = new ShardDirectory(data.resolve("moved/node"), new ShardId(1, 0));
    assertThatThrownBy(shard::create).isInstanceOf(NoSuchFileException.class);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void aCopyLeavesOutADamagedTextIndexButNoOtherPart() throws IOException {
    var shard = new ShardDirectory(data, new ShardId(1, 0));
    Files.write(data.resolve("damaged.1"), new byte[8]);

    Manifest taken = shard.take(data, withDamaged("text"));
    assertThat(taken.contents().all()).isEmpty();
    assertThat(shard.load()).contains(taken);
    assertThat(shard.path().resolve("damaged.1")).doesNotExist();
    assertThatThrownBy(() -> shard.take(data, withDamaged("other")))
        .isInstanceOf(DamagedBlockException.class);
  }

  private static Manifest withDamaged(String kind) {
    var parts =
        new ArrayList<>(ShardContents.of(Compacted.NOTHING, 0, 0, 256, 0, 0, Map.of()).parts());
    parts.add(new Part(kind, "", 1, true, Map.of(), List.of(new StoredFile("damaged.1", 8, 1))));
    return new Manifest(
        "",
        1,
        new ShardId(1, 0),
        1,
        9,
        8,
        7,
        4,
        new PartitionMerge.Offsets(6, 2, 2),
        new ShardContents(Compacted.NOTHING, parts));
  }
}
