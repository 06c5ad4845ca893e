package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.client.CollectionSpec;
import io.vecraft.client.Search;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches by words and query trees on the command line. */
class SearchCommandTest {
  @TempDir static Path directory;
  private static Standalone server;
  private static String endpoint;

  @BeforeAll
  static void start() {
    server = Standalone.start(StandaloneConfig.builder(directory.resolve("data")).port(0).build());
    endpoint = "http://127.0.0.1:" + server.port();
    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint).build()) {
      client.createCollection("shop", CollectionSpec.ofDimension(2).textField("text"));
      client.upsert(
          "shop",
          Upsert.of("a", 1f, 0f).with("text", "😀 red shoes").with("price", 90),
          Upsert.of("b", 0f, 1f).with("text", "a red coat for rain").with("price", 120));
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** The exit code, a line end, and what the search prints. */
  private static String search(String... arguments) {
    return run("search", arguments);
  }

  private static String run(String command, String... arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    Stream<String> base = Stream.of(command, "shop", "--level=strong", "--endpoint=" + endpoint);
    String[] all = Stream.concat(base, Stream.of(arguments)).toArray(String[]::new);
    int code = Vecraft.commandLine().setOut(out).setErr(out).execute(all);
    return code + "\n" + printed;
  }

  @Test
  void wordsHavePassagesFacetsAndAnOrder() {
    assertThat(search("red", "--highlight", "--facets=price", "--order-by=price:desc"))
        .containsSubsequence(
            "b, text: a **red** coat for rain",
            "a, text: 😀 **red** shoes",
            "price (matches): 90 [1], 120 [1]");
    assertThat(search("red", "--order-by=-price", "--offset=1")).contains("shoes", "1 result,");
  }

  @Test
  void wordsAreForgivenHereAndInTheJavaClient() {
    assertThat(search("shoos")).contains("1 result,", "corrected: shoos -> shoes");
    assertThat(search("shoos", "--typos=false")).contains("No results.");
    assertThat(search("sh", "--prefix")).contains("1 result,");
    assertThat(search("parka", "--synonyms=[[\"parka\",\"coat\"]]")).contains("1 result,");
    assertThat(search("parka", "--synonyms=parka,coat")).startsWith("2").contains("a JSON list");
    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint).build()) {
      assertThat(client.search("shop", Search.text("shoos")).corrections())
          .containsEntry("shoos", "shoes");
      assertThat(client.searchMany("shop", Search.texts(List.of("red", "caot"))).corrections(1))
          .containsEntry("caot", "coat");
    }
  }

  @Test
  void aBoostChangesTheOrder() {
    assertThat(search("red", "--boost={\"filters\": \"price > 100\"}"))
        .containsSubsequence("coat", "shoes");
  }

  @Test
  void aModeChoosesBetweenWordsAndAVector() {
    assertThat(search("coat", "--like=a", "-k=1")).contains("coat");
    assertThat(search("coat", "--like=a", "-k=1", "--mode=vector")).contains("shoes");
  }

  @Test
  void aTreeComesAsJsonOrFromAFileAndOptionsReplaceItsFields() throws IOException {
    assertThat(search("--query={\"text\": \"red\"}")).contains("2 results");
    Path one = Files.writeString(directory.resolve("one.json"), "{\"k\": 1}");
    assertThat(search("--query=" + one)).contains("1 result,").containsPattern("-  a ");
    assertThat(search("--query=" + one, "-k=2")).contains("2 results");
    assertThat(search("--query={\"queries\": [{\"k\": 1}, {\"k\": 0, \"facets\": [\"price\"]}]}"))
        .containsSubsequence("Query 1", "shoes", "Query 2", "90 [1]");
  }

  @Test
  void aBadTreeIsNamed() {
    assertThat(search("--query={\"text\": \"a\"} x")).startsWith("2\n").contains("is not JSON");
    assertThat(search("red", "--query={}")).startsWith("2\n").contains("--query excludes TEXT");
    assertThat(search("--query=" + directory.resolve("none.json"))).contains("none.json");
    assertThat(search("--query={\"fuse\": [{}]}")).contains("query.fuse[0]");
  }

  @Test
  void anEvaluationFailsBelowItsThreshold() throws IOException {
    assertThat(run("evaluate", "--at-least=1"))
        .startsWith("0\n")
        .contains("RECALL@10", "2 queries");
    String lines =
        "\uFEFF{\"id\": 1, \"text\": \"coat\", \"relevant\": [\"b\"]}\r\n\r\n{\"text\": \"größe\", \"relevant\": [7]}";
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      String file = Files.writeString(directory.resolve("labels.jsonl"), lines, charset).toString();
      assertThat(run("evaluate", file, "--at-least=0.5"))
          .startsWith("0\n")
          .contains("0.500", "größe", "1 of the relevant ids");
      assertThat(
              run(
                  "evaluate",
                  file,
                  "--at-least=0.5",
                  "--variants=[{}, {\"name\": \"cheap\", \"filters\": \"price < 100\"}]"))
          .startsWith("1\n")
          .contains("variant cheap has a mean of 0.0");
    }
    Path broken = Files.writeString(directory.resolve("broken.jsonl"), lines + "\nboots");
    assertThat(run("evaluate", broken.toString()))
        .doesNotStartWith("0")
        .contains("broken.jsonl, line 4");
  }

  @Test
  void anEvaluationReadsTheFormOfBeir(@TempDir Path set) throws IOException {
    Files.writeString(
        set.resolve("queries.jsonl"),
        "{\"_id\": \"1\", \"text\": \"red\", \"metadata\": {}}\n{\"_id\": \"2\", \"text\": \"x\"}");
    Files.writeString(set.resolve("qrels.tsv"), "query-id\tcorpus-id\tscore\n1\tb\t1\n2\ta\t0\n");
    assertThat(run("evaluate", set.toString())).contains("0.631", "1 query");
    Files.writeString(set.resolve("qrels.tsv"), "3\tb\t1\n");
    assertThat(run("evaluate", set.toString())).doesNotStartWith("0").contains("names the query 3");
  }
}
