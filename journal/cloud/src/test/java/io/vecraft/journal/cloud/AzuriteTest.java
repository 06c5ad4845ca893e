package io.vecraft.journal.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("last_tier")
class AzuriteTest extends ObjectStoreContract {
  private static final int PORT = FreePorts.next();
  private static final String ENDPOINT = "https://127.0.0.1:" + PORT + "/account";
  private static final String KEY = "a2V5LW9mLXRoZS10ZXN0";
  private static Stub tokens;
  private static Emulator azurite;
  private static Path secret;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    tokens = new Stub(directory);
    secret = tokens.secret();
    azurite =
        Emulator.start(
            directory,
            "azurite",
            PORT,
            Map.of("AZURITE_ACCOUNTS", "account:" + KEY),
            "--blobPort=" + PORT,
            "--inMemoryPersistence",
            "--disableTelemetry",
            "--silent",
            "--oauth=basic",
            "--cert=" + tokens.keyStore(),
            "--pwd=" + Stub.PASSWORD);
    new BlobServiceClientBuilder()
        .endpoint(ENDPOINT)
        .serviceVersion(AzureStore.VERSION)
        .httpClient(new AzureTransport(new HttpConnections(Optional.of(secret))))
        .credential(new StorageSharedKeyCredential("account", KEY))
        .buildClient()
        .createBlobContainer("backups");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    tokens.close();
    azurite.close();
  }

  private static ObjectStore open(Path credentials) {
    return new AzureStore(
        BucketLocation.parse(
            "az://account/backups/%s?endpoint=%s".formatted(UUID.randomUUID(), ENDPOINT)),
        Optional.of(credentials),
        tokens.azureIdentity());
  }

  @Override
  protected ObjectStore empty() {
    return open(secret);
  }

  @Test
  void theKeyOfTheAccountSignsRequests() throws Exception {
    Path withKey = tokens.secret();
    ObjectStore store = open(withKey);
    Files.writeString(withKey.resolve("accountKey"), "d3Jvbmc=");
    assertThatThrownBy(() -> store.put("a/x", new byte[0])).hasMessageContaining("Authentication");
    Files.writeString(withKey.resolve("accountKey"), KEY);
    store.put("a/x", new byte[0]);
    assertThat(store.list("a", "w", 1)).containsExactly("x");
    assertThat(store.get("a/x")).isEmpty();
    assertThat(store.earlierVersions("a")).isEmpty();
  }
}
