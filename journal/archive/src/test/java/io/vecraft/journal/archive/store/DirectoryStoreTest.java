package io.vecraft.journal.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.vecraft.hooks.CrashingFiles;
import io.vecraft.hooks.DiskImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  void objectsAreWholeOrAbsentAndStayAsTheyWereLeftWhenThePowerIsCut() throws IOException {
    var disk = new CrashingFiles(directory);
    byte[] content = "content".repeat(40).getBytes(StandardCharsets.UTF_8);
    try (var store = new DirectoryStore(disk.root().resolve("made/later"))) {
      Runnable write =
          () -> {
            store.put("a/b/1", content);
            store.putIfAbsent("a/b/2", content);
          };
      for (DiskImage image : disk.imagesDuring(new Random(1), 5, write)) {
        image.files().keySet().removeIf(name -> name.contains("/."));
        assertThat(image.files().values()).allMatch(ByteBuffer.wrap(content)::equals);
      }
      assertThat(disk.synced().files()).containsOnlyKeys("made/later/a/b/1", "made/later/a/b/2");
      store.delete("a/b/1");
      store.delete("missing/1");
      assertThat(disk.synced().files()).containsOnlyKeys("made/later/a/b/2");
    }
  }

  /** A caller that finds a change done relies on it, in the same process or in the next. */
  @ParameterizedTest
  @ValueSource(strings = {"repeats", "lists", "restarts"})
  void whatIsFoundAfterAFailedChangeIsDurable(String caller) throws IOException {
    Files.createDirectory(directory.resolve("a"));
    var disk = new CrashingFiles(directory);
    boolean failed = true;
    for (int step = 1; failed; step++) {
      var store = new DirectoryStore(disk.root());
      String added = "a/added-" + step;
      String erased = "a/erased-" + step;
      store.put(erased, new byte[1]);
      store.list("a", "", 99);
      Runnable change =
          () -> {
            store.putIfAbsent(added, new byte[1]);
            store.delete(erased);
          };
      disk.failAt(step);
      failed = catchThrowable(change::run) != null;
      disk.failAt(1_000_000);
      switch (caller) {
        case "repeats" -> change.run();
        case "lists" -> store.list("a", "", 99);
        default -> new DirectoryStore(disk.root()).list("a", "", 99);
      }
      for (String name : List.of(added, erased)) {
        assertThat(disk.synced().files().containsKey(name))
            .as(name)
            .isEqualTo(Files.exists(directory.resolve(name)));
      }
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
