package io.vecraft.program.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import io.vecraft.inference.embedding.EmbeddingProvider.Purpose;
import io.vecraft.inference.embedding.EmbeddingProviders.Completed;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelOptions;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.inference.model.Pooling;
import io.vecraft.inference.model.SentenceModel;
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
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void everyFileThatTheGraphNamesIsDownloaded() {
    tiny.withExternalDataEverywhere();
    Path snapshot = download(NAME);
    assertThat(tiny.files()).hasSize(15);
    tiny.files()
        .forEach((path, bytes) -> assertThat(snapshot.resolve(path)).hasBinaryContent(bytes));
  }

  @Test
  void weightsThatAreMissingOrOutsideTheFolderFailTheDownload() {
    tiny.withExternalData("model.onnx_data_1", 1).files().remove("onnx/model.onnx_data_1");
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining("no onnx/model.onnx_data_1");
    hub.models.put("maker/out", new TinyModel(1).withExternalData("../../weights", 1).files());
    assertThatThrownBy(() -> download("maker/out")).hasMessageContaining("outside its folder");
  }

  private void conversion() {
    hub.models.put(
        "maker/original",
        new TinyModel(1)
            .pooled("cls_token")
            .with("sentence_bert_config.json", "{\"max_seq_length\": 9, \"do_lower_case\": true}")
            .with("config_sentence_transformers.json", "{\"prompts\": {\"query\": \"query \"}}")
            .files());
    hub.models.put(
        NAME,
        new TinyModel(1)
            .withExternalData("weights.bin", 2)
            .with("config.json", "{\"_name_or_path\": \"maker/original\"}")
            .files());
  }

  private Completed create(String more) {
    try (var server = new ModelCollections(environment, NAME)) {
      return server.create(NAME, more);
    }
  }

  private float[] embed(String definition) {
    try (var server = new ModelCollections(environment, NAME)) {
      return server.vector(definition, "cat");
    }
  }

  @Test
  void aCopyOfThePrintedFolderGivesTheSameDefinition(@TempDir Path copy) throws IOException {
    conversion();
    Path printed = download(NAME);
    try (var files = Files.walk(printed)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path to = copy.resolve(printed.relativize(file));
        Files.createDirectories(to.getParent());
        Files.copy(file, to);
      }
    }
    String byName = create("").json().replaceAll("\"revision\":\"c+\",", "");
    assertThat(byName).contains("\"cls\"", ":9,", "\"query \"", "\"do_lower_case\":true");
    for (Path folder : List.of(copy, printed)) {
      try (var server = new ModelCollections(Map.of(), NAME + "=" + folder)) {
        assertThat(server.create(NAME, "").json()).isEqualTo(byName);
        assertThat(server.create(NAME, "").warnings()).isEmpty();
      }
    }
  }

  @Test
  void aCachedCommitWithoutTheOnnxFileGivesWayToThePresentOne() throws IOException {
    byte[] weights = tiny.files().remove("onnx/model.onnx");
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining("has no onnx/model.onnx");
    Path reference = home.resolve("hub/models--maker--tiny/refs/main");
    assertThat(reference).doesNotExist();
    point(reference, MockHub.COMMIT);

    hub.commit = "d".repeat(40);
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining("has no onnx/model.onnx");
    assertThat(reference).hasContent(MockHub.COMMIT);

    tiny.files().put("onnx/model.onnx", weights);
    Path snapshot = download(NAME + "@main");
    assertThat(snapshot).hasFileName(hub.commit);
    assertThat(snapshot.resolve("modules.json")).exists();
    assertThat(reference).hasContent(hub.commit);
  }

  private static void point(Path reference, String commit) throws IOException {
    Files.createDirectories(reference.getParent());
    Files.writeString(reference, commit);
  }

  @Test
  void aBranchThatMovesInTheCacheLeavesACollectionItsCommit() throws IOException {
    String stored = create("").json();
    hub.requests.clear();
    float[] before = embed(stored);
    assertThat(hub.requests).isEmpty();
    hub.commit = "d".repeat(40);
    hub.models.put(NAME, new TinyModel(2).pooled("mean_tokens").files());
    point(home.resolve("hub/models--maker--tiny/refs/main"), hub.commit);

    assertThat(embed(stored)).isEqualTo(before);
    assertThat(embed(create("").json())[4]).isEqualTo(2 * before[4]);

    environment.put("HF_HOME", home.resolve("of another gateway").toString());
    assertThatThrownBy(() -> embed(stored))
        .hasMessageContainingAll("has other files", NAME + "@" + MockHub.COMMIT);
  }

  @ParameterizedTest
  @CsvSource({
    "200, /maker/original/", "403, /maker/original/", "404, /maker/original/",
    "407, /maker/original/", "429, /maker/original/", "404, /config_sentence_",
    "403, /tiny/resolve/c+/modules", "404, /tiny/resolve/c+/modules", "502, /sentence_bert_"
  })
  void anAnswerThatIsNotTheHubsFixesNoGuess(int status, String path) {
    conversion();
    hub.proxy = uri -> Pattern.compile(path).matcher(uri).find() ? status : 0;
    assertThatThrownBy(() -> download(NAME)).hasMessageContaining(NAME);
    try (var server = new ModelCollections(environment, NAME)) {
      assertThatThrownBy(() -> server.create(NAME, "")).hasMessageContaining(hub.endpoint());
      hub.proxy = _ -> 0;
      assertThat(server.create(NAME, "").json()).contains("\"cls\"", ":9,", "\"query \"");
    }
  }

  @Test
  void aStoredCollectionIsServedWhileTheSettingsAreOutOfReach() throws IOException {
    conversion();
    String stored = create("").json();
    Files.move(home.resolve("hub/models--maker--original"), home.resolve("removed"));
    hub.proxy = _ -> 403;
    assertThat(embed(stored)).containsExactly(0, 0, 2, 0, 0, 0, 0, 0);

    environment.put("HF_HUB_OFFLINE", "1");
    assertThatThrownBy(() -> create(""))
        .hasMessageContainingAll("maker/original", "HF_HUB_OFFLINE", "embedding.pooling");
    assertThat(create(",\"pooling\":\"cls\"").warnings().getFirst().code())
        .isEqualTo("settings_guessed");
  }

  @Test
  void aGuessThatWasStoredIsNamedOnceTheHubAnswers() {
    conversion();
    hub.proxy = uri -> uri.contains("/original/") ? 403 : 0;
    String guessed = create(",'pooling':'mean'").json();
    hub.proxy = _ -> 0;
    try (var server = new ModelCollections(environment, NAME)) {
      assertThat(server.embed(guessed, Purpose.QUERY, "cat").warnings().getFirst().message())
          .contains("the pooling cls, not mean; max_tokens 9, not 512; do_lower_case");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOriginalThatDoesNotExistLeavesAGuessWithAWarning(boolean mirror) {
    conversion();
    hub.mirror = mirror;
    hub.models.remove("maker/original");
    assertThat(create("").warnings().getFirst().message())
        .contains("the pooling is mean, max_tokens is 512, and texts get no prefix");
  }

  @Test
  void the404OfAMirrorCountsWithoutANetworkButIsNotShared() {
    hub.mirror = true;
    Completed first = create("");
    assertThat(first.warnings().getFirst().message()).contains("config_sentence_transformers.json");
    assertThat(home.resolve("hub/models--maker--tiny/.no_exist")).doesNotExist();

    hub.proxy = _ -> 403;
    assertThat(create("")).isEqualTo(first);

    hub.proxy = _ -> 0;
    tiny.with("config_sentence_transformers.json", "{\"prompts\": {\"query\": \"query \"}}");
    assertThat(create("").json()).contains("\"query \"");
  }

  @Test
  void aPullRequestIsDownloadedAfterThePauseThatTheHubAsksFor() {
    hub.limitedUntil = Deadline.afterMillis(1_900);
    assertThat(download(NAME + "@refs/pr/4").resolve("onnx/model.onnx"))
        .hasBinaryContent(weights());
    assertThat(home.resolve("hub/models--maker--tiny/refs/refs/pr/4")).hasContent(MockHub.COMMIT);
  }
}
