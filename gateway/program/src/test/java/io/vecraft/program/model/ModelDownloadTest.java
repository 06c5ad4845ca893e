package io.vecraft.program.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.edge.model.LocalModels;
import io.vecraft.edge.model.ModelOptions;
import io.vecraft.edge.model.ModelSource;
import io.vecraft.edge.model.Pooling;
import io.vecraft.edge.model.SentenceModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Models of Hugging Face: its protocol, its cache and its variables. */
class ModelDownloadTest {
  private static final String NAME = "maker/tiny";

  @TempDir Path home;
  private MockHub hub;
  private final TinyModel tiny = new TinyModel(1).pooled("mean_tokens");
  private final Map<String, String> environment = new HashMap<>();
  private final List<Long> progress = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    hub = new MockHub();
    hub.models.put(NAME, tiny.files());
    environment.put("HF_HOME", home.toString());
    environment.put("HF_ENDPOINT", hub.endpoint() + "/");
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private Path download(String model) {
    return LocalModels.download(
        ModelSource.parse(model),
        environment,
        (url, bytes, total) -> {
          if (url.endsWith(".onnx")) {
            progress.add(bytes);
          }
        });
  }

  private LocalModels allowing() {
    return new LocalModels(List.of(ModelSource.parse(NAME)), Optional.empty(), 1, environment);
  }

  private byte[] weights() {
    return tiny.files().get("onnx/model.onnx");
  }

  @Test
  void aModelIsStoredAsHuggingFaceStoresItAndNeedsTheNetworkOnce() throws IOException {
    Path root = home.resolve("hub/models--maker--tiny");
    Path snapshot = download(NAME);

    assertThat(snapshot).isEqualTo(root.resolve("snapshots", MockHub.COMMIT));
    assertThat(root.resolve("refs/main")).hasContent(MockHub.COMMIT);
    assertThat(snapshot.resolve("onnx/model.onnx")).hasBinaryContent(weights());
    assertThat(Files.readSymbolicLink(snapshot.resolve("onnx/model.onnx")).getParent())
        .hasToString("../../../blobs");
    assertThat(progress).startsWith(0L).endsWith((long) weights().length);

    hub.requests.clear();
    assertThat(download(NAME)).isEqualTo(snapshot);
    assertThat(download(NAME + "@" + MockHub.COMMIT)).isEqualTo(snapshot);
    assertThat(hub.requests).isEmpty();
  }

  @Test
  void offlineNothingIsAsked() {
    environment.put("HF_HUB_OFFLINE", "true");
    assertThatThrownBy(() -> download(NAME)).hasMessageContainingAll(NAME, "HF_HUB_OFFLINE");
    assertThat(hub.requests).isEmpty();
  }

  @Test
  void aRequestDownloadsNoModelThatIsNotAllowed() {
    hub.models.put("maker/other", tiny.files());
    try (LocalModels models = allowing()) {
      assertThatThrownBy(() -> models.get("maker/other", Deadline.afterMillis(60_000)))
          .hasMessageContainingAll("not allowed", "--model maker/other", "it allows " + NAME);
    }
    assertThat(hub.requests).isEmpty();
  }

  @Test
  void theTokenGoesToTheHubAndNotToTheStorageBehindIt() throws IOException {
    hub.token = "hf_test";
    assertThatThrownBy(() -> download(NAME)).hasMessageContainingAll("401", "HF_TOKEN");

    Files.writeString(home.resolve("token"), "hf_test\n");
    download(NAME);
    assertThat(hub.requests)
        .filteredOn(MockHub.Request::toStorage)
        .isNotEmpty()
        .allMatch(request -> request.authorization() == null);
  }

  @Test
  void theProxyOfTheEnvironmentIsUsed() {
    environment.put("HF_ENDPOINT", "http://hub.invalid");
    environment.put("HTTP_PROXY", hub.endpoint());
    assertThat(download(NAME).resolve("tokenizer.json")).exists();
    assertThat(hub.requests.getFirst().uri()).startsWith("http://hub.invalid/maker/tiny/");
  }

  @Test
  void anInterruptedDownloadContinuesWhereItStopped() throws IOException {
    hub.sending = _ -> new byte[0];
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining("download");
    Path blobs = home.resolve("hub/models--maker--tiny/blobs");
    try (var files = Files.list(blobs)) {
      Path part = files.filter(f -> f.toString().endsWith(".incomplete")).findAny().orElseThrow();
      Files.write(part, Arrays.copyOf(weights(), 100));
    }

    var first = new AtomicBoolean(true);
    hub.sending = bytes -> first.getAndSet(false) ? Arrays.copyOf(bytes, 50) : bytes;
    hub.requests.clear();
    assertThat(download(NAME).resolve("onnx/model.onnx")).hasBinaryContent(weights());
    assertThat(hub.requests.stream().filter(MockHub.Request::toStorage).map(r -> r.range()))
        .hasSize(2)
        .startsWith("bytes=100-");
  }

  @Test
  void aDamagedDownloadIsNotKept() {
    hub.sending = bytes -> new byte[bytes.length];
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining("arrived damaged");
    hub.sending = bytes -> bytes;
    assertThat(download(NAME).resolve("onnx/model.onnx")).hasBinaryContent(weights());
  }

  @Test
  void aRequestThatCannotWaitForTheDownloadMayBeRepeated() {
    var released = new CountDownLatch(1);
    hub.sending =
        bytes -> {
          released.await();
          return bytes;
        };
    try (LocalModels models = allowing()) {
      assertThatThrownBy(() -> models.get(NAME, Deadline.afterMillis(1)))
          .asString()
          .startsWith("embedding_unavailable")
          .endsWith("try again");
      released.countDown();
      assertThat(models.get(NAME, Deadline.afterMillis(60_000)).revision())
          .contains(MockHub.COMMIT);
    }
  }

  @Test
  void aModelWithoutOnnxFilesIsRefusedWithAnAlternative() {
    tiny.files().remove("onnx/model.onnx");
    assertThatThrownBy(() -> download(NAME))
        .hasMessageContainingAll("has no onnx/model.onnx", ModelSource.EXAMPLE);
  }

  @Test
  void aConversionGetsTheSettingsOfItsOriginalAndMayHaveExternalWeights() {
    hub.models.put(
        "maker/original",
        new TinyModel(1)
            .pooled("cls_token")
            .with("sentence_bert_config.json", "{\"max_seq_length\": 9}")
            .files());
    hub.models.put(
        NAME,
        new TinyModel(1)
            .withExternalData(3)
            .with("config.json", "{\"_name_or_path\": \"maker/original\"}")
            .files());
    try (LocalModels models = allowing()) {
      Deadline deadline = Deadline.afterMillis(60_000);
      SentenceModel model = models.get(NAME, deadline);
      assertThat(model.defaults()).isEqualTo(new ModelOptions(Pooling.CLS, false, 9, "", ""));
      assertThat(model.embed(List.of("cat"), model.defaults(), true, deadline).vectors()[0])
          .containsExactly(0, 0, 3, 0, 0, 0, 0, 0);
    }
  }
}
