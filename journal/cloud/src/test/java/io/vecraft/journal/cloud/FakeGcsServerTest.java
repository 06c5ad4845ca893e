package io.vecraft.journal.cloud;

import io.vecraft.common.net.FreePorts;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.ObjectStoreContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("last_tier")
class FakeGcsServerTest extends ObjectStoreContract {
  private static final int PORT = FreePorts.next();
  private static Stub tokens;
  private static Emulator google;
  private static Path secret;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    tokens = new Stub(directory);
    secret = tokens.googleSecret();
    Files.createDirectories(directory.resolve("data/backups"));
    google =
        Emulator.start(
            directory,
            "fake-gcs-server",
            PORT,
            Map.of(),
            "-backend=memory",
            "-scheme=http",
            "-host=127.0.0.1",
            "-port=" + PORT,
            "-data=data");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    tokens.close();
    google.close();
  }

  @Override
  protected ObjectStore empty() {
    return BucketLocation.parse(
            "gs://backups/%s?endpoint=http://127.0.0.1:%d".formatted(UUID.randomUUID(), PORT))
        .open(Optional.of(secret));
  }
}
