package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.hooks.CrashingFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadFileTest {
  @TempDir Path directory;

  @Test
  void aHeadSurvivesALossOfPowerAlsoInANewFile() throws IOException {
    var disk = new CrashingFiles(directory);
    HeadFile file = HeadFile.open(disk.root().resolve("heads"));
    Files.move(file.path(), disk.root().resolve("rotated"));
    file.append("head\n".getBytes(UTF_8));
    assertThat(disk.synced().files()).containsEntry("heads", UTF_8.encode("head\n"));
  }

  @Test
  void aTornLineDoesNotSpoilTheNext() throws IOException {
    Path path = Files.writeString(directory.resolve("heads"), "first\nsec\0\0");
    HeadFile.open(path).append("third\n".getBytes(UTF_8));
    HeadFile.open(path).append("fourth\n".getBytes(UTF_8));
    assertThat(Files.readAllLines(path)).containsExactly("first", "sec\0\0", "third", "fourth");
  }
}
