package io.vecraft.inference.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.hooks.CrashingFiles;
import io.vecraft.hooks.DiskImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AllowedModelsTest {
  @TempDir Path directory;

  @Test
  void aModelIsAllowedWhollyOrNotAtAllWhenThePowerIsCut() throws IOException {
    var disk = new CrashingFiles(Files.createDirectory(directory.resolve("disk")));
    ModelSource model = ModelSource.parse("acme/long=/" + "folder/".repeat(30) + "model");
    Runnable allow =
        () -> {
          try {
            new AllowedModels(disk.root().resolve("data")).add(model);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    int copies = 0;
    for (DiskImage image : disk.imagesDuring(new Random(1), 20, allow)) {
      var after =
          new AllowedModels(image.writeTo(directory.resolve("" + copies++)).resolve("data"));
      assertThat(after.all()).isIn(List.of(), List.of(model));
      after.add(model);
      assertThat(after.all()).containsExactly(model);
    }
    assertThat(disk.synced().files()).containsKey("data/models.txt");
  }
}
