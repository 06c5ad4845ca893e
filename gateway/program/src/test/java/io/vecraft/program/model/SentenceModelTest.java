package io.vecraft.program.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.inference.model.EmbeddingWork;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.inference.model.SentenceModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The vectors that models give. */
class SentenceModelTest {
  private final Deadline deadline = Deadline.afterMillis(600_000);
  private final List<LocalModels> opened = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void close() {
    opened.forEach(LocalModels::close);
  }

  private SentenceModel load(String model) {
    ModelSource source = ModelSource.parse(model);
    opened.add(new LocalModels(List.of(source), Optional.empty(), 2, System.getenv()));
    return opened.getLast().get(source.name(), deadline);
  }

  private SentenceModel load(TinyModel model) throws IOException {
    return load(model.writeTo(folder).toString());
  }

  private SentenceModel.Vectors embed(SentenceModel model, boolean query, String... texts) {
    return model.embed(List.of(texts), model.defaults(), query, deadline);
  }

  /** Downloads the model of the examples, unless Hugging Face's cache has it. */
  @Test
  @Tag("ci_tier")
  void theModelOfTheExamplesGivesTheVectorsOfSentenceTransformers() throws IOException {
    JsonNode cases =
        new ObjectMapper().readTree(getClass().getResourceAsStream("reference.json")).path("cases");
    String[] texts = cases.findValuesAsText("text").toArray(String[]::new);

    SentenceModel.Vectors made = embed(load(ModelSource.EXAMPLE), false, texts);

    assertThat(made.cut()).containsExactly(texts.length - 1);
    for (int i = 0; i < texts.length; i++) {
      JsonNode expected = cases.get(i).path("vector");
      float[] vector = made.vectors()[i];
      assertThat(vector).hasSize(expected.size());
      double cosine =
          IntStream.range(0, vector.length)
              .mapToDouble(at -> vector[at] * expected.get(at).asDouble())
              .sum();
      assertThat(cosine).as(texts[i]).isCloseTo(1, within(1e-4));
    }
  }

  @Test
  @Tag("ci_tier")
  void aCallWhoseTimeRunsOutContinuesWhenItIsRepeated() {
    SentenceModel model = load(ModelSource.EXAMPLE);
    List<String> texts = IntStream.range(0, 16).mapToObj(i -> i + " cat".repeat(250)).toList();
    var finished = new ArrayList<Integer>();
    var work = new EmbeddingWork(texts.size());
    float[][] vectors = null;
    // The time grows until a batch fits. No attempt may then report fewer texts than before.
    for (long ms = 1; vectors == null; ) {
      try {
        vectors =
            model.embed(texts, model.defaults(), false, work, Deadline.afterMillis(ms)).vectors();
      } catch (VecraftException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.EMBEDDING_UNAVAILABLE);
        int done = Integer.parseInt(e.reason().replaceAll(".* after (\\d+) of 16 texts.*", "$1"));
        ms += finished.contains(done) || done == 0 ? 1 + ms / 4 : 0;
        if (done > 0) {
          finished.add(done);
        }
      }
    }
    assertThat(finished).isSorted();
    assertThat(vectors[3])
        .containsExactly(embed(model, false, texts.get(3)).vectors()[0], within(1e-5f));
  }

  @ParameterizedTest
  @CsvSource({
    "mean_tokens, 0 0 1 1 2 1 0 0",
    "cls_token,   0 0 5 0 0 0 0 0",
    "max_tokens,  0 0 5 5 5 5 0 0",
    "lasttoken,   0 0 0 5 0 0 0 0"
  })
  void poolingComesFromTheFilesAndIgnoresPadding(String mode, String expected) throws IOException {
    SentenceModel model = load(new TinyModel(5).pooled(mode));
    float[] vector = embed(model, false, "dog dog dog dog", "cat dog cat").vectors()[1];
    assertThat(IntStream.range(0, vector.length).mapToObj(i -> "" + vector[i]))
        .containsExactly((expected.replace(" ", ".0 ") + ".0").split(" "));
  }

  @Test
  void queriesAndDocumentsGetTheirPrefixes() throws IOException {
    SentenceModel model =
        load(
            new TinyModel(1)
                .pooled("mean_tokens", "Normalize")
                .with(
                    "config_sentence_transformers.json",
                    "{\"prompts\": {\"query\": \"query \", \"passage\": \"passage \"}}"));
    assertThat(embed(model, true, "cat").vectors()[0])
        .containsExactly(0, 0, .5f, .5f, .5f, 0, .5f, 0);
    assertThat(embed(model, false, "cat").vectors()[0])
        .containsExactly(0, 0, .5f, .5f, .5f, 0, 0, .5f);
  }

  @Test
  void aLongTextLosesItsEndAndKeepsTheClosingToken() throws IOException {
    SentenceModel model = load(new TinyModel(16).pooled("mean_tokens"));
    String fits = "cat ".repeat(14);
    SentenceModel.Vectors made = embed(model, false, fits, fits + "dog");
    assertThat(made.cut()).containsExactly(1);
    assertThat(made.vectors()[1]).containsExactly(0, 0, 1, 1, 14, 0, 0, 0);
  }

  @Test
  void manyTextsOfAllLengthsKeepTheirOrder() throws IOException {
    SentenceModel model = load(new TinyModel(1).pooled("mean_tokens"));
    String[] texts =
        IntStream.range(0, 5_000).mapToObj(i -> "cat ".repeat(i % 15)).toArray(String[]::new);
    float[][] vectors = embed(model, false, texts).vectors();
    for (int i = 0; i < texts.length; i++) {
      assertThat(vectors[i][4]).isEqualTo((float) (i % 15) / (i % 15 + 2));
    }
  }

  @Test
  void halfASurrogatePairIsAnUnknownWord() throws IOException {
    SentenceModel model = load(new TinyModel(4).pooled("mean_tokens"));
    assertThat(embed(model, true, "cat \ud83d").vectors()[0])
        .containsExactly(0, 1, 1, 1, 1, 0, 0, 0);
  }

  @ParameterizedTest
  @CsvSource({
    "onnx/model.onnx, is not an ONNX model",
    "tokenizer.json,  is not a tokenizer",
    "config.json,     cannot be read as JSON"
  })
  void aDamagedFileIsNamed(String file, String problem) {
    assertThatThrownBy(() -> load(new TinyModel(1).with(file, "version https://git-lfs")))
        .hasMessageContaining(folder.resolve(file) + " " + problem);
  }
}
