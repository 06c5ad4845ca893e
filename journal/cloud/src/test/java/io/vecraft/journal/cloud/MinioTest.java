package io.vecraft.journal.cloud;

import static org.awaitility.Awaitility.await;

import io.vecraft.common.net.FreePorts;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.ObjectStoreContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("last_tier")
class MinioTest extends ObjectStoreContract {
  private static final int PORT = FreePorts.next();
  private static Emulator minio;
  private static Path secret;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    secret = Files.createDirectory(directory.resolve("secret"));
    Files.writeString(secret.resolve("accessKeyId"), S3Server.ACCESS_KEY);
    Files.writeString(secret.resolve("secretAccessKey"), S3Server.SECRET_KEY);
    Files.createDirectories(directory.resolve("data/backups"));
    Map<String, String> environment =
        Map.of(
            "MINIO_ROOT_USER",
            S3Server.ACCESS_KEY,
            "MINIO_ROOT_PASSWORD",
            S3Server.SECRET_KEY,
            "MINIO_UPDATE",
            "off",
            "MINIO_BROWSER",
            "off",
            "HOME",
            directory.toString());
    minio =
        Emulator.start(
            directory,
            "minio",
            PORT,
            environment,
            "server",
            "--address",
            "127.0.0.1:" + PORT,
            "data");
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> open().folders("").isEmpty());
  }

  @AfterAll
  static void stop() throws InterruptedException {
    minio.close();
  }

  private static ObjectStore open() {
    return BucketLocation.parse(
            "s3://backups/%s?endpoint=http://127.0.0.1:%d".formatted(UUID.randomUUID(), PORT))
        .open(Optional.of(secret));
  }

  @Override
  protected ObjectStore empty() {
    return open();
  }
}
