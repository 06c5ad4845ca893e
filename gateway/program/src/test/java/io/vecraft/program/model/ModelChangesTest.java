package io.vecraft.program.model;

import static io.vecraft.program.model.ModelCollections.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.vecraft.inference.embedding.EmbeddingProvider.Embedded;
import io.vecraft.inference.embedding.EmbeddingProvider.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A collection's texts get the vectors of its model or none, whatever happens to the files. */
class ModelChangesTest {
  private static final String DATA = "model.onnx_data_1";
  private static final float[] CAT = {0, 0, 1, 1, 1, 0, 0, 0};

  @TempDir Path root;

  private static ModelCollections server(Object... allowed) {
    return new ModelCollections(Map.of(), allowed);
  }

  private static TinyModel external(float scale) {
    return new TinyModel(1).pooled("mean_tokens").withExternalData(DATA, scale);
  }

  private static String stored(Path folder) {
    try (var server = server(folder)) {
      return server.create(folder, "").json();
    }
  }

  @Test
  void everyFileOfWeightsIsInTheDigest() throws IOException {
    String stored = stored(external(3).writeTo(root));
    external(6).writeTo(root);
    try (var server = server(root)) {
      assertThatThrownBy(() -> server.vector(stored, "cat"))
          .hasMessageContaining("has other files");
    }
  }

  @Test
  void aDigestOfAnEarlierReleaseIsServedWithAWarning() throws IOException {
    external(3).writeTo(root);
    Hasher earlier = Hashing.sha256().newHasher().putBoolean(false);
    for (String file : List.of("tokenizer.json", "onnx/model.onnx")) {
      earlier
          .putLong(Files.size(root.resolve(file)))
          .putBytes(Files.readAllBytes(root.resolve(file)));
    }
    String stored = stored(root).replaceAll("\\p{XDigit}{64}", earlier.hash().toString());
    try (var server = server(root)) {
      Embedded made = server.embed(stored, Purpose.DOCUMENT, "cat");
      assertThat(made.vectors()[0]).isEqualTo(CAT);
      assertThat(made.warnings().getFirst().message()).contains("does not cover " + DATA);
      assertThat(server.create(request(root, ""), Optional.of(stored)).json()).isEqualTo(stored);
    }
  }

  @Test
  void weightsThatAreOverwrittenUnderARunningServerAreNoticed() throws IOException {
    try (var server = server(external(3).writeTo(root))) {
      String stored = server.create(root, "").json();
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);
      Files.write(root.resolve("onnx", DATA), external(6).files().get("onnx/" + DATA));
      assertThatThrownBy(() -> server.vector(stored, "cat"))
          .hasMessageContaining("has other files");

      external(3).writeTo(root);
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);
    }
  }

  @Test
  void aNewCollectionGetsTheFilesAsTheyAreNow() throws IOException {
    try (var server = server(new TinyModel(3).pooled("mean_tokens").writeTo(root))) {
      String stored = server.create(root, "").json();
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);
      new TinyModel(6).pooled("mean_tokens").writeTo(root);
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);

      assertThat(server.vector(server.create(root, "").json(), "cat")[4]).isEqualTo(2);
      assertThatThrownBy(() -> server.vector(stored, "cat"))
          .hasMessageContaining("has other files");
    }
  }

  @Test
  void aFolderCanMove() throws IOException {
    Path old = external(3).writeTo(root.resolve("old"));
    Path other = external(6).writeTo(root.resolve("other"));
    Path moved = root.resolve("lr=0.1");
    String stored;
    try (var server = server(old)) {
      stored = server.create(old, "").json();
      Files.move(old, moved);
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);
    }
    for (ModelCollections server : List.of(server(old), server(other))) {
      try (server) {
        assertThatThrownBy(() -> server.vector(stored, "cat"))
            .hasMessageContainingAll("" + old, "if they have moved", "vecraft model allow");
      }
    }
    try (var server = server(old, other, moved)) {
      assertThat(server.vector(stored, "cat")).isEqualTo(CAT);
      assertThat(server.create(request(moved, ""), Optional.of(stored)).json()).isEqualTo(stored);
      assertThat(server.create(request(other, ""), Optional.of(stored)).json())
          .isNotEqualTo(stored);
      assertThat(server.create(stored, Optional.empty()).json()).isEqualTo(stored);
    }
    try (var server = server(old + "=" + moved)) {
      assertThat(server.create(old, "").json()).isEqualTo(stored);
    }
  }

  @Test
  void theSameWeightsWithOtherSettingsAreAnotherModel() throws IOException {
    Path mean = new TinyModel(3).pooled("mean_tokens").writeTo(root.resolve("mean"));
    Path cls = new TinyModel(3).pooled("cls_token").writeTo(root.resolve("cls"));
    String stored = stored(mean);
    try (var server = server(cls, mean)) {
      assertThat(server.create(request(cls, ""), Optional.of(stored)).json()).isNotEqualTo(stored);
      assertThat(server.embed(stored, Purpose.QUERY, "cat").warnings()).isEmpty();
    }
  }
}
