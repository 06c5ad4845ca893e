package io.vecraft.program.api;

import static io.vecraft.program.api.PassageServer.HASHING;
import static io.vecraft.program.api.PassageServer.paragraph;
import static io.vecraft.program.api.PassageServer.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.client.Search;
import io.vecraft.client.VecraftClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The passages of all records as one list, and passages without a model. */
class BestPassagesTest {
  @TempDir static Path directory;
  private static PassageServer server;

  @BeforeAll
  static void start() throws IOException {
    server = new PassageServer(directory, Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonNode best(String name, String words, String more) {
    return server
        .post(name + "/search", "{'text':'%s','by_passage':true%s}", words, more)
        .get("results");
  }

  @Test
  void theBestPassagesOfAllRecordsComeWithoutTheirTexts() {
    server.ok("PUT", "all", "{'embedding':%s,'shards':2}".formatted(HASHING));
    server.upsert(
        "all",
        "{'id':'a','text':'%s','metadata':{'a':1,'z':[2]}}"
            .formatted(text("apple", "berry", "apple pear")));
    server.write("all", "b", text("cedar", "apple fig plum"));
    JsonNode hits = best("all", "apple", ",'k':3");
    assertThat(hits.findValuesAsText("id")).containsExactly("a", "a", "b");
    assertThat(hits.valueStream().map(hit -> hit.at("/passages/0/text").asText()))
        .hasSize(3)
        .allMatch(text -> text.contains("apple"));
    assertThat(hits.at("/0/metadata")).hasToString("{\"a\":1,\"z\":[2]}");
    assertThat(best("all", "apple", ",'k':1,'offset':1")).containsExactly(hits.get(1));
    assertThat(best("all", "apple", ",'passages':1").findValuesAsText("id"))
        .containsExactly("a", "b");
    assertThat(best("all", paragraph("apple"), ",'score_threshold':0.99")).hasSize(1);
    assertThat(best("all", "apple car wheel", ",'score_threshold':0.99")).isEmpty();
    assertThat(
            server
                .send("POST", "all/search", "{'text':'a','by_passage':true,'order_by':'a'}")
                .at("/error/field")
                .asText())
        .isEqualTo("by_passage");
  }

  @Test
  void withoutAModelOnlyPassagesWithTheWordsCount() {
    server.ok("PUT", "words", "{}");
    String filler = "Other words stand here.\\n".repeat(200);
    server.upsert(
        "words",
        "{'id':'a','text':'%s# Leave\\nparental leave\\n%<s\\f%<sleave','metadata':{'text_format':'markdown'}}"
            .formatted(filler));
    assertThat(best("words", "parental leave", "").findValuesAsText("page"))
        .containsExactly("1", "2");
    try (VecraftClient client =
        VecraftClient.builder().endpoint("http://127.0.0.1:" + server.port()).build()) {
      assertThat(
              client
                  .search("words", Search.text("parental"))
                  .hits()
                  .getFirst()
                  .passages()
                  .getFirst()
                  .heading())
          .contains("Leave");
    }
  }

  @Test
  void recordsWithoutATextTakeNoPlace() {
    server.ok("PUT", "titles", "{'text_fields':{'title':{},'text':{}},'shards':2}");
    server.upsert(
        "titles",
        IntStream.range(0, 158)
            .mapToObj(n ->
                (n < 8 ? "{'text':'a heron %d'}" : "{'metadata':{'title':'heron weir'}}")
                    .formatted(n))
            .collect(Collectors.joining(",")));
    assertThat(best("titles", "heron weir", ",'k':3")).hasSize(3);
    assertThat(best("titles", "heron weir", ",'k':9")).hasSize(8);
  }

  @Test
  void aTextFieldReachesIntoArrays() {
    server.ok("PUT", "threads", "{'text_fields':{'comments[].body':{}}}");
    server.upsert(
        "threads",
        "{'id':'a','metadata':{'comments':[{'body':'fine'},{'body':'zipper'}]}},{'id':'literal','metadata':{'comments[]':{'body':'zipper'}}}");
    JsonNode found =
        server.post("threads/search", "{'text':'zipper','highlight':true,'include':[]}");
    assertThat(found.findValues("highlights").stream().map(one -> one.findValue("text").asText()))
        .containsExactly("zipper", "zipper");
    assertThat(found.path("warnings")).isEmpty();
  }
}
