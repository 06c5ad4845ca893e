package io.vecraft.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
}
