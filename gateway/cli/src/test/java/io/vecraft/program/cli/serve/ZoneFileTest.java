package io.vecraft.program.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZoneFileTest {
  @TempDir Path directory;

  @Test
  void aZoneThatComesLateReplacesTheFallbackForGood() throws IOException {
    Path file = Files.createFile(directory.resolve("zone"));
    ZoneFile zone = ZoneFile.await(file, "machine-7", Duration.ZERO);
    assertThat(zone.get()).isEqualTo("machine-7");

    Files.writeString(file, "west\n");
    assertThat(zone.get()).isEqualTo("west");

    Files.delete(file);
    assertThat(zone.get()).isEqualTo("west");
  }

  @Test
  void aMissingFileRefusesTheStart() {
    assertThatThrownBy(() -> ZoneFile.await(directory.resolve("none"), "", Duration.ZERO))
        .hasMessageContaining("--zone-file cannot be read");
  }
}
