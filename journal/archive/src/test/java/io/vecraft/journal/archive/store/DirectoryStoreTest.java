package io.vecraft.journal.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends ObjectStoreContract {
  @TempDir private Path directory;

  @Override
  protected ObjectStore empty() {
    return new DirectoryStore(directory.resolve("made/later"));
  }

  @Test
  void whatIsNotFinishedIsNotListed() throws IOException {
    try (var store = new DirectoryStore(directory)) {
      Files.createDirectory(directory.resolve("a"));
      Files.writeString(directory.resolve("a/.unfinished"), "half");
      assertThat(store.list("a", "", 9)).isEmpty();
    }
  }

  /** Linux refuses to sync /proc/self, and its entry root leads to the real file system. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aDirectoryThatCannotBeSyncedDoesNotFailAWrite() {
    try (var store = new DirectoryStore(Path.of("/proc/self"))) {
      store.put("root" + directory + "/a/1", new byte[] {7});
      assertThat(directory.resolve("a/1")).hasBinaryContent(new byte[] {7});
    }
  }

  @Test
  void failuresNameTheFileAndTheCause() throws IOException {
    try (var store = new DirectoryStore(directory)) {
      Files.writeString(directory.resolve("file"), "");
      assertThatThrownBy(() -> store.put("file/1", new byte[1]))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("file");
      assertThatThrownBy(() -> store.get("../elsewhere"))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
