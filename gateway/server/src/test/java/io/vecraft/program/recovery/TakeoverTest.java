package io.vecraft.program.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.Descent;
import io.vecraft.journal.archive.Succession;
import io.vecraft.journal.archive.format.Claim.Writer;
import io.vecraft.journal.archive.store.DirectoryStore;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.journal.RestorePoint;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster leaves its record only where no other database may take changes. */
class TakeoverTest {
  private static final Writer WRITER = new Writer("machine", "data", "", "place");

  @TempDir Path directory;
  private ArchiveSettings settings;
  private RestorePoint restored;

  @BeforeEach
  void archiveADatabase() throws IOException {
    settings = new ArchiveSettings(directory.resolve("archive").toString());
    runSource("first");
    restored = DatabaseRestore.of(new Past(settings, "latest", Optional.empty())).chosen();
  }

  /** The server uploads when it stops. */
  private void runSource(String collection) throws IOException {
    try (Standalone server =
            Standalone.start(
                StandaloneConfig.builder(directory.resolve("data"))
                    .port(0)
                    .archive(Optional.of(settings))
                    .build());
        var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + server.port() + "/v1/collections/" + collection))
              .header("Content-Type", "application/json")
              .PUT(HttpRequest.BodyPublishers.ofString("{\"dimension\":2}"));
      assertThat(
              http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                  .join()
                  .statusCode())
          .isEqualTo(201);
    }
  }

  private void takeOver(Archive place, String id) {
    new Takeover(place, id, restored, WRITER).run(Duration.ZERO);
  }

  private Succession of(String id) {
    return Succession.of(settings.open().newest(id));
  }

  @Test
  void aLaterAttemptSupersedesOneThatNeverArchived() {
    takeOver(settings.open(), "one");
    takeOver(settings.open(), "one");
    takeOver(settings.open(), "two");

    assertThat(of(restored.getClusterId()).rivals()).containsExactly("one", "two");
    assertThat(of("one").successors()).containsExactly("two");
    assertThatThrownBy(() -> takeOver(settings.open(), "one"))
        .hasMessageContaining("two has superseded this cluster");
    assertThat(of("two").rivals()).isEmpty();
  }

  @Test
  void aSourceThatHasRunSinceItWasChosenGetsNoRecord() throws IOException {
    runSource("second");
    assertThatThrownBy(() -> takeOver(settings.open(), "one"))
        .hasMessageContaining("has run since");
    assertThat(of(restored.getClusterId()).rivals()).isEmpty();
  }

  @Test
  void aMarkOfAReleaseThatIgnoresTheRecordIsAFork() throws IOException {
    takeOver(settings.open(), "one");
    Path record;
    try (Stream<Path> files = Files.walk(directory.resolve("archive"))) {
      record =
          files.filter(file -> file.toString().endsWith(".superseded")).findFirst().orElseThrow();
    }
    Path hidden = Files.move(record, directory.resolve("hidden"));
    runSource("second");
    Files.move(hidden, record);

    assertThatThrownBy(() -> takeOver(settings.open(), "one"))
        .hasMessageContaining("is still running");
    assertThatThrownBy(() ->
            NewestDescendant.choose(
                settings.databases().stream().map(Descent::of).toList(), Optional.empty()))
        .hasMessageContaining("has kept running");
  }

  @Test
  void withoutTheRightToWriteTheClusterIsACopy() {
    var store = new DirectoryStore(directory.resolve("archive"));
    var readOnly =
        (ObjectStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (_, method, arguments) -> {
                  if (method.getName().startsWith("put")) {
                    throw new StoreException(StoreException.Kind.REFUSED, "read-only");
                  }
                  try {
                    return method.invoke(store, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });

    takeOver(Archive.open(readOnly, "test"), "one");

    assertThat(of(restored.getClusterId()).rivals()).isEmpty();
  }
}
