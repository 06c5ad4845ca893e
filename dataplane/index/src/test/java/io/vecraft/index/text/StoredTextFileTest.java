package io.vecraft.index.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("disk")
class StoredTextFileTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"100001, false", "1048576, true", "3000001, true"})
  void aLargeFileLeavesItsMemoryToTheCheckpoint(int length, boolean isLarge) throws IOException {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    MemorySegment written = MemorySegment.ofArray(bytes);
    TextFile file = TextFile.of(length, data -> data.copyFrom(written));
    MemorySegment ofReader = file.data();

    Files.delete(directory.resolve(file.store(directory, 1, "_0.doc").name()));

    assertMapped(isLarge);
    assertThat(ofReader.mismatch(written)).isNegative();
    file.release();
    assertMapped(false);
  }

  private void assertMapped(boolean expected) throws IOException {
    if (OS.LINUX.isCurrentOs()) {
      assertThat(
              Files.readString(Path.of("/proc/self/maps")).contains(directory.toRealPath() + "/"))
          .isEqualTo(expected);
    }
  }
}
