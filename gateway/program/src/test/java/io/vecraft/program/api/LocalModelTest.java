package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.vecraft.client.CollectionSpec;
import io.vecraft.client.VecraftClient;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.model.TinyModel;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.Record;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.UpsertRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Collections with the provider onnx, through a server. */
class LocalModelTest {
  private static final String C = "/v1/collections/";
  private static final String LONG = "dog ".repeat(20);

  @TempDir static Path directory;
  private static AllowedModels allowed;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() throws IOException {
    allowed = new AllowedModels(directory.resolve("data"));
    allow("maker/tiny", new TinyModel(1).pooled("mean_tokens", "Normalize"));
    open();
  }

  private static void open() {
    var models = new LocalModels(List.of(), Optional.of(allowed), 1, Map.of());
    server =
        Standalone.start(
            StandaloneConfig.builder(allowed.dataDirectory()).port(0).models(models).build());
    http = new RawHttp(server.port());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void allow(String name, TinyModel model) throws IOException {
    allowed.add(ModelSource.parse(name + "=" + model.writeTo(directory.resolve(name))));
  }

  private static RawHttp.Response create(String collection, String model, String more) {
    return http.send(
        "PUT",
        C + collection,
        "{\"embedding\":{\"provider\":\"onnx\",\"model\":\"%s\"%s}}".formatted(model, more));
  }

  private static JsonNode ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isBetween(200, 201);
    return json(response);
  }

  private static RawHttp.Response write(String collection, String... texts) {
    var records = new StringBuilder();
    for (String text : texts) {
      records.append(",{\"id\":\"%s\",\"text\":\"%s\"}".formatted(text.strip(), text));
    }
    return http.send(
        "POST", C + collection + "/vectors", "{\"vectors\":[" + records.substring(1) + "]}");
  }

  private static RawHttp.Response search(String collection, String fields) {
    return http.send(
        "POST", C + collection + "/search", "{\"consistency_level\":\"strong\"," + fields + "}");
  }

  @Test
  void theDefinitionHoldsAllThatDecidesAVectorAndCanBeSentAgain() {
    JsonNode made = ok(create("defined", "maker/tiny", ",\"query_prefix\":\"query \""));
    assertThat(made.path("dimension").asInt()).isEqualTo(TinyModel.TOKENS.size());
    assertThat(made.path("embedding").toString().replaceAll("sha256:\\p{XDigit}{64}", "D"))
        .isEqualTo(
            """
            {"provider":"onnx","model":"maker/tiny","dimension":8,"digest":"D","pooling":"mean",\
            "normalize":true,"max_tokens":16,"query_prefix":"query ","document_prefix":""}\
            """);
    assertThat(create("defined", "maker/tiny", "").status()).isEqualTo(200);
    assertThat(create("defined", "maker/tiny", ",\"pooling\":\"cls\"").status()).isEqualTo(409);
    String exported = "{\"embedding\":" + made.path("embedding") + "}";
    assertThat(ok(http.send("PUT", C + "copy", exported)).path("embedding"))
        .isEqualTo(made.path("embedding"));
  }

  @Test
  void aDescriptionSaysWhereTheSettingsAreNotThoseOfTheModel() {
    ok(create("alike", "maker/tiny", ""));
    assertThat(ok(http.send("GET", C + "alike", "")).has("warnings")).isFalse();
    ok(create("unlike", "maker/tiny", ",\"pooling\":\"cls\""));
    ok(write("unlike", "cat"));
    assertThat(ok(http.send("GET", C + "unlike", "")).at("/warnings/0/message").asText())
        .contains("the pooling mean, not cls");
  }

  @Test
  void aQueryGetsItsPrefixAndADocumentDoesNot() {
    ok(create("prefixed", "maker/tiny", ",\"query_prefix\":\"query \""));
    ok(write("prefixed", "cat", "query cat"));
    JsonNode hits = ok(search("prefixed", "\"text\":\"cat\"")).path("results");
    assertThat(hits)
        .filteredOn(hit -> hit.path("distance").asDouble() < 1e-6)
        .extracting(hit -> hit.path("id").asText())
        .containsExactly("query cat");
  }

  @Test
  void aCutTextIsStoredWholeWithAWarning() {
    try (var client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build()) {
      CollectionSpec spec = CollectionSpec.ofModel("maker/tiny");
      client.createCollection("cut", spec.passages(false));
      // The client's default applies to a new collection only.
      client.createCollection("cut", spec);
      assertThat(client.createCollection("split", spec).details().toString()).contains("passages");
    }
    assertThat(ok(write("cut", "cat")).has("warnings")).isFalse();
    JsonNode warning = ok(write("cut", "cat", LONG, LONG + "cat")).at("/warnings/0");
    assertThat(warning.path("code").asText()).isEqualTo("text_cut");
    assertThat(warning.path("field").asText()).isEqualTo("vectors[1].text");
    assertThat(warning.path("message").asText())
        .startsWith("2 records (first: id \"dog dog")
        .contains("maker/tiny reads 16 tokens");
    String shorter = "{\"id\":\"%scat\",\"metadata\":{\"text\":\"cat\"}}".formatted(LONG);
    assertThat(ok(http.send("POST", C + "cut/vectors/patch", shorter)).has("warnings")).isFalse();
    assertThat(ok(search("cut", "\"text\":\"dog\"")).findValuesAsText("text")).contains(LONG);

    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    try {
      var request =
          UpsertRequest.newBuilder()
              .setCollection("cut")
              .addRecords(Record.newBuilder().setId("other").setText(LONG));
      assertThat(RecordServiceGrpc.newBlockingStub(channel).upsert(request.build()).getWarnings(0))
          .matches(first -> first.getCode().equals("text_cut"));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aTextAsLongAsARecordIsEmbeddedByItsBeginning() {
    ok(create("book", "maker/tiny", ""));
    String book = " ".repeat(20_000) + "dog ".repeat(200_000) + "cat";
    String records = "{\"vectors\":[{\"id\":\"a\",\"text\":\"%s\"}]}".formatted(book);
    assertThat(ok(http.send("POST", C + "book/vectors", records)).at("/warnings/0/code").asText())
        .isEqualTo("text_cut");
    JsonNode byWords = ok(search("book", "\"text\":\"cat\",\"mode\":\"text\""));
    assertThat(byWords.findValuesAsText("text").contains(book)).isTrue();
    JsonNode hybrid = ok(search("book", "\"text\":\"%s\"".formatted(book)));
    assertThat(hybrid.path("results").size()).isEqualTo(1);
    assertThat(hybrid.path("warnings").findValuesAsText("code")).contains("text_cut");
    JsonNode byVector = ok(search("book", "\"vector\":[0,0,1,1,0,14,0,0]"));
    assertThat(byVector.at("/results/0/distance").asDouble(1)).isLessThan(1e-4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          maker/other    |                      | model      | is not allowed by the server
          maker/tiny@v2  |                      | model      | without @REVISION
          maker/tiny     | ,"pooling":"sum"     | pooling    | needs mean, cls
          maker/tiny     | ,"pooling":"model"   | pooling    | no output sentence_embedding
          maker/tiny     | ,"max_tokens":17     | max_tokens | takes 3 to 16
          maker/tiny     | ,"max_tokens":2      | max_tokens | takes 3 to 16
          maker/tiny     | ,"normalize":1       | normalize  | true or false
          maker/tiny     | ,"query_prefix":null | query_prefix | needs a text
          maker/tiny     | ,"dimension":9       | dimension  | has 8 dimensions, not 9
          maker/tiny     | ,"revision":"v2"     | revision   | --model NAME@REVISION
          maker/tiny     | ,"url":"x"           | url        | unknown field
          """)
  void aWrongSettingIsNamedAndNothingIsCreated(
      String model, String more, String field, String message) {
    RawHttp.Response refused = create("wrong", model, more == null ? "" : more);
    assertThat(refused.status()).isEqualTo(400);
    assertThat(json(refused).at("/error/field").asText()).isEqualTo("embedding." + field);
    assertThat(json(refused).at("/error/message").asText()).contains(message);
    assertThat(http.send("GET", C + "wrong", "").status()).isEqualTo(404);
  }

  @Test
  void aFolderOnTheServerIsNotReadUnlessItIsAllowed() throws IOException {
    Path folder = new TinyModel(1).writeTo(directory.resolve("bare"));
    assertThat(create("bare", folder.toString(), "").text()).contains("is not allowed");

    allowed.add(ModelSource.parse(folder.toString()));
    assertThat(ok(create("bare", folder.toString(), "")).at("/warnings/0/code").asText())
        .isEqualTo("pooling_guessed");
  }

  @Test
  void aLayerThatTheOnnxFileLacksIsRefused() throws IOException {
    allow("maker/dense", new TinyModel(1).pooled("mean_tokens", "Dense"));
    assertThat(create("dense", "maker/dense", "").text())
        .contains("the module Dense", "export it with all its layers");
  }

  @Test
  void aCollectionGetsTheMetricOfItsModelUnlessItNamesOne() throws IOException {
    allow(
        "maker/dot",
        new TinyModel(1)
            .pooled("mean_tokens")
            .with("config_sentence_transformers.json", "{\"similarity_fn_name\": \"dot\"}"));
    assertThat(ok(create("dot", "maker/dot", "")).path("metric").asText()).isEqualTo("dot");
    assertThat(create("dot", "maker/dot", "").status()).isEqualTo(200);
    String cosine =
        "{\"metric\":\"cosine\",\"embedding\":{\"provider\":\"onnx\",\"model\":\"maker/dot\"}}";
    ok(http.send("PUT", C + "cosine", cosine));
    assertThat(ok(create("cosine", "maker/dot", "")).path("metric").asText()).isEqualTo("cosine");
  }

  @Test
  void aModelThatLacksItsPrefixesWarnsUnlessTheCallerAddsThem() throws IOException {
    allow("maker/e5-small-v2", new TinyModel(1).pooled("mean_tokens"));
    assertThat(ok(create("e5", "maker/e5-small-v2", "")).at("/warnings/0/message").asText())
        .contains("\"query_prefix\": \"query: \" and \"document_prefix\": \"passage: \"");
    assertThat(ok(write("e5", "cat")).at("/warnings/0/code").asText()).isEqualTo("prefix_missing");
    assertThat(ok(search("e5", "\"text\":\"cat\"")).at("/warnings/0/code").asText())
        .isEqualTo("prefix_missing");
    assertThat(ok(write("e5", "passage: cat")).has("warnings")).isFalse();
  }

  @Test
  void aChangedModelIsRefusedByNameAndVectorsAreStillServed() throws IOException {
    allow("maker/changing", new TinyModel(3).pooled("mean_tokens"));
    ok(create("changing", "maker/changing", ""));
    ok(write("changing", "cat"));

    server.close();
    allow("maker/changing", new TinyModel(2).pooled("mean_tokens"));
    open();

    for (RawHttp.Response refused :
        List.of(
            write("changing", "dog"),
            search("changing", "\"text\":\"cat\""),
            create("changing", "maker/changing", ""))) {
      assertThat(refused.status()).isEqualTo(400);
      assertThat(refused.text()).contains("model maker/changing has other files");
    }
    assertThat(ok(search("changing", "\"vector\":[0,0,1,1,1,0,0,0]")).path("results")).hasSize(1);
  }
}
