package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The warnings of a patch of a text that its client or the server repeats. */
class RepeatedPatchTest {
  @TempDir static Path directory;
  private static EmbeddingService service;
  private static Standalone server;
  private static RawHttp http;

  @BeforeAll
  static void start() throws IOException {
    service = new EmbeddingService();
    server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .embeddingUrls(List.of(service.url()))
                .build());
    http = new RawHttp(server.port());
    String definition = "{'embedding':{'provider':'hashing','dimension':8,'passages':%s}}";
    send("PUT", "whole", definition.formatted("false"));
    send("PUT", "split", definition.formatted("{'tokens':8}"));
  }

  @AfterAll
  static void stop() {
    server.close();
    service.close();
  }

  private static JsonNode send(String method, String path, String body, String... headers) {
    var response = http.send(method, "/v1/collections/" + path, body.replace('\'', '"'), headers);
    assertThat(response.status()).as(response.text()).isBetween(200, 201);
    return json(response);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'text':'old'               | 'metadata':{'text':'new'}    | ""
          'text':'old'               | 'remove':['text']            | vector_mismatch
          'text':'old'               | 'metadata':{},'replace':true | vector_mismatch
          'vector':[1,2,3,4,5,6,7,8] | 'metadata':{'text':'new'}    | vector_mismatch
          'vector':[1,2,3,4,5,6,7,8] | 'metadata':{'text':null}     | vector_mismatch
          'vector':[1,2,3,4,5,6,7,8] | 'metadata':{'other':1}       | ""
          'vectors':{}               | 'metadata':{'text':'new'}    | no_vector
          'vectors':{}               | 'remove':['text']            | no_vector
          'text':'old' | 'metadata':{'text':'new'},'vector':[1,2,3,4,5,6,7,8] | ""
          'text':'old' | 'remove':['text'],'vector':[1,2,3,4,5,6,7,8]         | ""
          """)
  void bothAnswersHaveTheWarning(String record, String change, String warning) {
    for (boolean conditional : List.of(false, true)) {
      assertThat(repeatedWarning("whole", record, change, conditional)).isEqualTo(warning);
      // Passages go with their text.
      boolean removes = record.startsWith("'text'") && warning.equals("vector_mismatch");
      assertThat(repeatedWarning("split", record, change, conditional))
          .isEqualTo(removes ? "no_vector" : warning);
    }
  }

  @Test
  void aRecordThatIsReplacedDuringThePatchLosesItsWarning() {
    send("PUT", "raced", service.definition());
    String upsert = "{'vectors':[{'id':'%s','metadata':{'text':'old'},'vector':%s}]}";
    send("POST", "raced/vectors", upsert.formatted("a", "[0,1]"));
    send("POST", "raced/vectors", upsert.formatted("b", "[0,1]"));
    // The patches have read both records when they ask for the embedding of the stored text.
    service.answers =
        _ -> {
          service.answers = _ -> true;
          send("POST", "raced/vectors", upsert.formatted("a", "[3,1]"));
          return true;
        };
    String both =
        """
        {"operations":[{"collection":"raced","patch":{"id":"a","metadata":{"text":"newer"}}},
                       {"collection":"raced","patch":{"id":"b","metadata":{"text":"newer"}}}]}\
        """;
    assertThat(json(http.send("POST", "/v1/transactions", both)).findValuesAsText("message"))
        .singleElement()
        .asString()
        .startsWith("1 record (id \"b\"): the vector stays");
    JsonNode read = send("POST", "raced/vectors/get", "{'id':'a','consistency_level':'strong'}");
    assertThat(read.at("/vector/0").asInt()).isEqualTo("newer".length());
  }

  @Test
  void aLaterPatchOfAnotherFieldKeepsTheWarning() {
    String batch =
        """
        {'operations':[{'upsert':[{'id':'a','text':'old'}]},
                       {'patch':[{'id':'a','remove':['text']}]},
                       {'patch':[{'id':'a','metadata':{'other':1}}]}]}\
        """;
    assertThat(send("POST", "split/vectors/batch", batch).findValuesAsText("code"))
        .containsExactly("no_vector");
  }

  private static String repeatedWarning(
      String collection, String record, String change, boolean conditional) {
    UUID id = UUID.randomUUID();
    String upsert = "{'vectors':[{'id':'%s','metadata':{'text':'old'},%s}]}".formatted(id, record);
    JsonNode version = send("POST", collection + "/vectors", upsert).at("/results/0/version");
    String condition = conditional ? ",'if_version':" + version : "";
    String patch = "{'id':'%s',%s%s}".formatted(id, change, condition);
    JsonNode first = send("POST", collection + "/vectors/patch", patch, "X-Request-Id: " + id);
    JsonNode again = send("POST", collection + "/vectors/patch", patch, "X-Request-Id: " + id);
    assertThat(again).as("%s in %s", patch, collection).isEqualTo(first);
    return first.at("/warnings/0/code").asText();
  }
}
