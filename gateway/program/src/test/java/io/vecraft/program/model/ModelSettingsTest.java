package io.vecraft.program.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.Warning;
import io.vecraft.inference.embedding.EmbeddingProvider.Purpose;
import io.vecraft.inference.embedding.EmbeddingProviders.Completed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each setting of sentence-transformers is applied, or its model is refused. */
class ModelSettingsTest {
  private static final Map<String, String> FILES =
      Map.of(
          "modules", "modules.json",
          "pooling", "1_Pooling/config.json",
          "bert", "sentence_bert_config.json",
          "roberta", "sentence_roberta_config.json",
          "model", "config_sentence_transformers.json",
          "tokenizer", "tokenizer_config.json");

  @TempDir Path folder;
  private ModelCollections server;
  private final TinyModel tiny = new TinyModel(12).pooled("mean_tokens");

  @BeforeEach
  void start() {
    server = new ModelCollections(Map.of(), folder);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void write(String file, String json) throws IOException {
    tiny.with(FILES.get(file), json.replace('\'', '"')).writeTo(folder);
  }

  private String vector(Completed made, Purpose purpose, String text) {
    float[] vector = server.embed(made.json(), purpose, text).vectors()[0];
    return IntStream.range(0, vector.length)
        .mapToObj(i -> ("" + vector[i]).replace(".0", ""))
        .collect(Collectors.joining(" "));
  }

  /** The places are those of PAD, UNK, CLS, SEP, cat, dog, query and passage. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          pooling   | {'pooling_mode': 'cls', 'pooling_mode_max_tokens': true} | cat | 0 0 12 0 0 0 0 0
          pooling   | {'pooling_mode': ['max']}                          | cat     | 0 0 12 12 12 0 0 0
          pooling   | {'pooling_mode_cls_token': false}                  | cat     | 0 0 4 4 4 0 0 0
          pooling   | {'pooling_mode': 'mean', 'include_prompt': false}  | cat     | 0 0 4 4 4 0 0 0
          modules   | [{'type': 'Pooling', 'path': '1_Pooling'}, {'type': 'Dropout'}] | cat | 0 0 4 4 4 0 0 0
          bert      | {'do_lower_case': true}                            | CAT     | 0 0 4 4 4 0 0 0
          roberta   | {'do_lower_case': true, 'max_seq_length': 3}       | CAT dog | 0 0 4 4 4 0 0 0
          bert      | {'max_seq_length': 9, 'tokenizer_args': {'model_max_length': 3}} | cat dog | 0 0 4 4 4 0 0 0
          bert      | {'processing_kwargs': {'text': {'max_length': 3}}} | cat dog | 0 0 4 4 4 0 0 0
          bert      | {'max_seq_length': 3, 'processor_kwargs': {'truncation_side': 'left'}} | cat dog | 0 0 4 4 0 4 0 0
          tokenizer | {'model_max_length': 3, 'truncation_side': 'left'} | cat dog | 0 0 4 4 0 4 0 0
          tokenizer | {'padding_side': 'left'}                           | cat     | 0 0 4 4 4 0 0 0
          model     | {'truncate_dim': 5}                                | cat     | 0 0 4 4 4
          model     | {'truncate_dim': 50}                               | cat     | 0 0 4 4 4 0 0 0
          model     | {'prompts': {'a': 'dog '}, 'default_prompt_name': 'a'} | cat | 0 0 3 3 3 3 0 0
          model     | {'prompts': {'query': 'query ', 'document': ''}, 'default_prompt_name': 'query'} | cat | 0 0 4 4 4 0 0 0
          """)
  void aSettingIsApplied(String file, String json, String text, String expected)
      throws IOException {
    write(file, json);
    Completed made = server.create(folder, "");
    assertThat(made.warnings()).isEmpty();
    assertThat(vector(made, Purpose.DOCUMENT, text)).isEqualTo(expected);
    assertThat(server.create(made.json(), Optional.empty())).isEqualTo(made);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          pooling   | {'pooling_mode_weightedmean_tokens': true}   | the pooling mode weightedmean_tokens
          pooling   | {'pooling_mode': ['cls', 'mean']}            | the pooling mode cls and mean
          modules   | [{'type': 'x.StaticEmbedding'}]              | the module StaticEmbedding
          modules   | [{'type': 'Pooling', 'path': '1_Pooling'}, {'type': 'LayerNorm'}] | the module LayerNorm
          modules   | [{'type': 'Pooling', 'path': '1_Pooling'}, {'type': 'Router'}]    | the module Router
          bert      | {'query_length': 8}                          | query_length
          bert      | {'transformer_task': 'fill-mask'}            | transformer_task
          bert      | {'modality_config': {'message': {}}}         | chat template
          bert      | {'tokenizer_args': {'add_prefix_space': true}} | add_prefix_space
          model     | {'model_type': 'SparseEncoder'}              | SparseEncoder
          tokenizer | {'add_eos_token': true, 'eos_token': '</s>'} | add_eos_token
          """)
  void aSettingThatIsNotAppliedIsNamed(String file, String json, String cause) throws IOException {
    write(file, json);
    assertThatThrownBy(() -> server.create(folder, "")).hasMessageContainingAll("" + folder, cause);

    Completed regardless = server.create(folder, ",'pooling':'mean'");
    assertThat(regardless.warnings().getFirst().message()).contains(cause);
    assertThat(server.embed(regardless.json(), Purpose.QUERY, "cat").warnings())
        .isEqualTo(regardless.warnings());
  }

  @Test
  void poolingCanLeaveOutThePrompt() throws IOException {
    write("pooling", "{'pooling_mode': 'mean', 'include_prompt': false}");
    write("model", "{'prompts': {'query': 'query dog '}}");
    Completed made = server.create(folder, "");
    assertThat(vector(made, Purpose.QUERY, "cat")).isEqualTo("0 0 0 6 6 0 0 0");
    assertThat(vector(made, Purpose.DOCUMENT, "cat")).isEqualTo("0 0 4 4 4 0 0 0");
  }

  @Test
  void aCallerWhoNamesTheFullDimensionGetsIt() throws IOException {
    write("model", "{'truncate_dim': 5}");
    assertThat(server.create(folder, ",'dimension':8").json()).doesNotContain("truncate_dim");
  }

  @Test
  void aPromptOfAnotherNameIsAdvised() throws IOException {
    write("model", "{'prompts': {'retrieval.query': 'q: ', 'retrieval.passage': 'p: '}}");
    assertThat(server.create(folder, "").warnings().getFirst().message())
        .contains("\"query_prefix\": \"q: \" and \"document_prefix\": \"p: \"");
  }

  @Test
  void aStoredCollectionKeepsItsSettingsWithAWarning() throws IOException {
    tiny.writeTo(folder);
    Completed stored = server.create(folder, "");
    server.close();
    write("pooling", "{'pooling_mode': 'cls'}");
    write("tokenizer", "{'truncation_side': 'left'}");
    write("model", "{'prompts': {'query': 'query '}, 'truncate_dim': 4}");
    start();

    assertThat(vector(stored, Purpose.QUERY, "cat")).isEqualTo("0 0 4 4 4 0 0 0");
    assertThat(server.embed(stored.json(), Purpose.QUERY, "cat").warnings())
        .extracting(Warning::message)
        .satisfiesExactly(
            first -> assertThat(first).contains("the pooling cls, not mean; truncation_side left"),
            second -> assertThat(second).contains("\"query_prefix\": \"query \""));
    String again = ModelCollections.request(folder, "");
    assertThat(server.create(again, Optional.of(stored.json())).json()).isEqualTo(stored.json());
    assertThat(server.create(stored.json(), Optional.empty()).json()).isEqualTo(stored.json());
  }
}
