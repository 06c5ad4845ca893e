package io.vecraft.journal.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.vecraft.common.net.FreePorts;
import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.CheckpointStore;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.ObjectStoreContract;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.archive.store.StoreException.Kind;
import io.vecraft.proto.journal.ArchivedCheckpoint;
import io.vecraft.proto.journal.CheckpointSummary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

class S3StoreTest extends ObjectStoreContract {
  private static final AtomicInteger PLACES = new AtomicInteger();
  private static S3Server server;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = new S3Server(directory.resolve("data"));
    credentials(S3Server.SECRET_KEY);
    try (S3Client client =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .endpointOverride(server.endpoint())
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(S3Server.ACCESS_KEY, S3Server.SECRET_KEY)))
            .build()) {
      client.createBucket(r -> r.bucket("backups"));
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    server.close();
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
  }

  private static void credentials(String secret) {
    System.setProperty("aws.accessKeyId", S3Server.ACCESS_KEY);
    System.setProperty("aws.secretAccessKey", secret);
  }

  private static S3Store open(String place, String endpoint) {
    return open(place, endpoint, Optional.empty());
  }

  private static S3Store open(String place, String endpoint, Optional<Path> credentials) {
    return S3Store.open(
        BucketLocation.parse(
            "s3://" + place + "?endpoint=" + URLEncoder.encode(endpoint, StandardCharsets.UTF_8)),
        credentials);
  }

  @Override
  protected ObjectStore empty() {
    return open("backups/place-" + PLACES.incrementAndGet(), server.endpoint().toString());
  }

  @Test
  void itKeepsCheckpoints(@TempDir Path directory) throws IOException {
    byte[] content = {1, 2, 3};
    try (ObjectStore store = empty();
        FileChannel file = FileChannel.open(Files.write(directory.resolve("rows"), content))) {
      store.put("c/c/0000000001/marks/1", content);
      var checkpoints = new CheckpointStore(() -> Archive.at(store, "test").cluster("c", 1));
      var summary = CheckpointSummary.newBuilder().setCollectionId(7).setShard(1).build();
      ArchivedCheckpoint written =
          checkpoints.write(
              ArchivedCheckpoint.newBuilder().setSummary(summary).build(),
              Map.of("rows", file),
              () -> {});
      assertThat(checkpoints.summaries()).containsExactly(summary);
      assertThat(checkpoints.list(7, 1)).containsExactly(written);
      assertThat(checkpoints.read(summary, written.getFiles(0).getParts(0))).isEqualTo(content);
    }
  }

  @Test
  void aBucketNeedsNoPrefix() {
    try (S3Store store = open("backups", server.endpoint().toString())) {
      store.put("top/x", new byte[1]);
      assertThat(store.folders("")).contains("top");
      assertThat(store.list("top", "", 9)).containsExactly("x");
    }
  }

  /** As a Secret that is created late, with a mistake, and corrected. */
  @Test
  void credentialsInFilesAreReadAgain(@TempDir Path secret) throws IOException {
    try (S3Store store = open("backups/files", server.endpoint().toString(), Optional.of(secret))) {
      assertThatThrownBy(() -> store.put("x", new byte[1])).hasMessageContaining("accessKeyId");
      Files.writeString(secret.resolve("accessKeyId"), S3Server.ACCESS_KEY + "\n");
      Files.writeString(secret.resolve("secretAccessKey"), "wrong");
      assertThatThrownBy(() -> store.put("x", new byte[1])).hasMessageContaining("403");
      Files.writeString(secret.resolve("secretAccessKey"), S3Server.SECRET_KEY);
      store.put("x", new byte[] {7});
      assertThat(store.get("x")).containsExactly(7);
    }
  }

  /** Some stores answer conditions with 501. */
  @Test
  void aStoreWithoutConditionsCanBeAnArchive() throws IOException {
    var written = new AtomicInteger();
    HttpServer store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    store.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          boolean conditional = exchange.getRequestHeaders().containsKey("If-None-Match");
          boolean writes = exchange.getRequestMethod().equals("PUT");
          written.addAndGet(writes && !conditional ? 1 : 0);
          exchange.sendResponseHeaders(!writes ? 404 : conditional ? 501 : 200, -1);
          exchange.close();
        });
    store.start();
    try (S3Store archive = open("backups", "http://127.0.0.1:" + store.getAddress().getPort())) {
      assertThat(archive.putIfAbsent("x", new byte[1])).isTrue();
      assertThat(written).hasValue(1);
    } finally {
      store.stop(0);
    }
  }

  @Test
  void failuresSayWhatToDoAboutThem() {
    String endpoint = server.endpoint().toString();
    requireFailure(open("missing", endpoint), Kind.REFUSED, "NoSuchBucket", "create the bucket");
    requireFailure(
        open("backups", "http://127.0.0.1:" + FreePorts.next()),
        Kind.UNAVAILABLE,
        "backups",
        "check the endpoint");
    credentials("wrong");
    try {
      requireFailure(open("backups", endpoint), Kind.REFUSED, "403", "check the credentials");
    } finally {
      credentials(S3Server.SECRET_KEY);
    }
  }

  private static void requireFailure(S3Store store, Kind kind, String... texts) {
    try (store) {
      assertThatThrownBy(() -> store.put("x", new byte[1]))
          .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind))
          .hasMessageContainingAll(texts);
    }
  }

  @Test
  void urlsNameBucketPrefixAndStore() {
    BucketLocation location = BucketLocation.parse("s3://b/a/prefix/?region=eu-west-1");
    assertThat(location.key("x")).isEqualTo("a/prefix/x");
    assertThat(location.region()).contains("eu-west-1");
    assertThat(BucketLocation.parse("s3://b").key("x")).isEqualTo("x");
    for (String wrong :
        new String[] {"s3:b", "https://b/x", "s3://key:secret@b/x", "s3://b/x?regoin=eu-west-1"}) {
      assertThatThrownBy(() -> BucketLocation.parse(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining("key:secret");
    }
  }
}
