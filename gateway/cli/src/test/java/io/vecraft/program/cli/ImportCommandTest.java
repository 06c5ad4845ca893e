package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.control.plan.SplitPlan;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.imports.ExportCount;
import io.vecraft.program.rest.FakeServer;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Import and export against a server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImportCommandTest {
  private static final List<String> NAMES =
      List.of(
          "version", "id", "vector", "text", "metadata", "", "a.b", "$cost", "größe", "x\ny", " ");

  private final String home = System.getProperty("user.home");
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Optional<Standalone> server = Optional.empty();
  private Optional<RestClient> api = Optional.empty();

  @BeforeAll
  void start(@TempDir Path data) {
    // Imports keep their state below it.
    System.setProperty("user.home", data.toString());
    Standalone started =
        Standalone.start(StandaloneConfig.builder(data.resolve("data")).port(0).build());
    server = Optional.of(started);
    URI endpoint = URI.create("http://127.0.0.1:" + started.port());
    api =
        Optional.of(
            new RestClient(endpoint, Optional.empty(), Duration.ofMinutes(1), Duration.ZERO));
  }

  @AfterAll
  void stop() {
    api.ifPresent(RestClient::close);
    server.ifPresent(Standalone::close);
    System.setProperty("user.home", home);
  }

  private int call(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    String[] all = java.util.Arrays.copyOf(arguments, arguments.length + 1);
    all[arguments.length] = "--endpoint=" + api.orElseThrow().endpoint();
    return Vecraft.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all);
  }

  private JsonNode describe(String collection) {
    return api.orElseThrow().get("/v1/collections/" + collection);
  }

  private boolean exists(String collection) {
    return describe().contains(collection);
  }

  private List<String> describe() {
    return api.orElseThrow().get("/v1/collections").path("collections").findValuesAsText("name");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void anExportedCollectionIsImportedAsItWas(int seed, @TempDir Path directory) throws Exception {
    Random random = new Random(seed);
    String name = "trip-" + seed;
    int dimension = 1 + random.nextInt(5);
    api.orElseThrow()
        .send(
            RestClient.Call.of("PUT", "/v1/collections/" + name)
                .body(definition(random, dimension)));
    ObjectNode body = RestClient.object();
    ArrayNode vectors = body.putArray("vectors");
    int records = seed == 1 ? 0 : 1 + random.nextInt(60);
    IntStream.range(0, records).forEach(i -> vectors.add(record(random, dimension, i)));
    if (records > 0) {
      api.orElseThrow().post("/v1/collections/" + name + "/vectors", body);
    }

    Path file = directory.resolve("export.jsonl");
    assertThat(call("export", name, file.toString(), "--level=strong", "--page=7"))
        .as("%s", err)
        .isZero();
    assertThat(call("import", file.toString(), "--collection", name + "-copy"))
        .as("%s", err)
        .isZero();
    assertThat(call("import", file.toString(), "--collection", name + "-copy", "--verify"))
        .as("%s%s", out, err)
        .isZero();
    Path copy = directory.resolve("copy.jsonl");
    assertThat(call("export", name + "-copy", copy.toString(), "--level=strong")).isZero();

    assertThat(records(copy)).isEqualTo(records(file)).hasSize(records);
    assertThat(Files.readString(DefinitionFile.beside(copy)))
        .isEqualTo(Files.readString(DefinitionFile.beside(file)));

    String other =
        directory
            + "/export."
            + List.of("jsonl.gz", "parquet", "jsonl.zst", "PARQUET").get(seed % 4);
    assertThat(call("export", name, other)).as("%s", err).isZero();
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(Path.of(other)), 0, 2))
        .isEqualTo(List.of("1f8b", "5041", "28b5", "5041").get(seed % 4));
    assertThat(call("import", other, "--collection", name + "-other")).as("%s", err).isZero();
    assertThat(call("export", name + "-other", copy.toString())).isZero();
    assertThat(records(copy)).isEqualTo(records(file));
  }

  private static ObjectNode definition(Random random, int dimension) {
    ObjectNode definition = RestClient.object();
    if (random.nextBoolean()) {
      definition.putObject("embedding").put("provider", "hashing").put("dimension", dimension);
    } else {
      definition.put("dimension", dimension);
    }
    definition
        .put("metric", List.of("cosine", "dot", "l2").get(random.nextInt(3)))
        .put("shards", 1 + random.nextInt(3))
        .put("time_travel_window_s", 60 + random.nextInt(1_000));
    definition.putObject("schema").put("year", "integer").put("when", "datetime");
    definition
        .putObject("index")
        .put("m", 4 + random.nextInt(20))
        .put("ef_construction", 50 + random.nextInt(50))
        .put("quantization", random.nextBoolean() ? "none" : "lvq8");
    return definition;
  }

  private static ObjectNode record(Random random, int dimension, int number) {
    List<String> ids = List.of("..", ".", "count", "a/b", "x\n\u001b[31m", "ü 漢", "\"'", "007");
    ObjectNode record = RestClient.object();
    record.put("id", number < ids.size() ? ids.get(number) : "r" + number);
    ArrayNode vector = record.putArray("vector");
    for (int d = 0; d < dimension; d++) {
      vector.add((float) random.nextGaussian() + 0.001f);
    }
    ObjectNode metadata = record.putObject("metadata");
    for (String name : NAMES) {
      if (random.nextInt(3) == 0) {
        metadata.set(name, value(random, 2));
      }
    }
    metadata.put("year", random.nextInt(3_000)).put("when", "2024-03-02T00:30:00+02:00");
    return record;
  }

  private static JsonNode value(Random random, int depth) {
    var make = RestClient.JSON.getNodeFactory();
    return switch (random.nextInt(depth > 0 ? 10 : 8)) {
      case 0 -> make.textNode("a\n\"b\\ ü 🚀");
      case 1 -> make.textNode(Long.toString(940_000_000_000_000_000L + random.nextInt()));
      case 2 -> make.numberNode(new BigDecimal("1.10"));
      case 3 -> make.numberNode(BigInteger.TEN.pow(17).add(BigInteger.ONE));
      case 4 -> make.booleanNode(random.nextBoolean());
      case 5 -> make.nullNode();
      case 6 -> make.numberNode(new BigDecimal("-1.2345678901234567E-7"));
      case 7 -> make.textNode("NaN");
      case 8 -> make.arrayNode().add(value(random, 0)).add(value(random, 0));
      default -> make.objectNode().set("version", value(random, depth - 1));
    };
  }

  /** The lines by id, without the versions that each write makes. */
  private static Map<String, String> records(Path file) throws IOException {
    Map<String, String> records = new TreeMap<>();
    for (String line : Files.readAllLines(file)) {
      ObjectNode record = (ObjectNode) RestClient.JSON.readTree(line);
      assertThat(record.remove("version").asText()).matches("[0-9]{18,19}");
      records.put(record.path("id").textValue(), record.toString());
    }
    return records;
  }

  @Test
  void aVerificationListsEveryDifferenceAndWritesNothing(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("proof.jsonl");
    String line =
        "{'id':'%s','vector':[%s],'terms':{'indices':[%s],'values':[%s]},'text':'%s','n':%s}\n"
            .replace('\'', '"');
    String same = line.formatted("same", "0.1,-0.0", "7,2", "0.1,3", "a", "1.0");
    Files.writeString(
        file,
        same
            + Stream.of("v", "s", "t", "m", "more")
                .map(id -> line.formatted(id, "1,2", "1", "1", "a", 1))
                .collect(Collectors.joining()));
    assertThat(call("import", file.toString(), "--verify")).isEqualTo(ExitCodes.NOT_FOUND);
    assertThat(exists("proof")).isFalse();
    assertThat(call("import", file.toString(), "--vectors={\"terms\":{\"kind\":\"sparse\"}}"))
        .as("%s", err)
        .isZero();
    assertThat(call("import", file.toString(), "--verify", "--batch=2")).as("%s", out).isZero();
    assertThat(out.toString()).contains("6 equal, 0 missing, 0 different, 0 additional");

    Files.writeString(
        file,
        line.formatted("same", "9,9", "1", "1", "replaced", 1)
            + line.formatted("same", "0.1,0", "2,7", "3,0.1", "a", 1)
            + line.formatted("v", "1,2.0000002", "1", "1", "a", 1)
            + line.formatted("s", "1,2", "2", "1", "a", 1)
            + line.formatted("t", "1,2", "1", "1", "b", 1)
            + line.formatted("m", "1,2", "1", "1", "a", "\"1\"")
            + line.formatted("new", "1,2", "1", "1", "a", 1));
    for (int twice = 0; twice < 2; twice++) {
      assertThat(call("import", file.toString(), "--verify", "--schema=x=bool"))
          .isEqualTo(ExitCodes.FAILURE);
      assertThat(out.toString().lines())
          .containsExactlyInAnyOrder(
              "different   v (line 3): vector",
              "different   s (line 4): vectors",
              "different   t (line 5): text",
              "different   m (line 6): metadata",
              "missing     new (line 7)",
              "additional  more",
              "Duplicate ids: 1; the last record of an id was compared.");
      assertThat(err.toString()).contains("1 equal, 1 missing, 4 different, 1 additional");
    }
    assertThat(describe("proof").path("schema")).isEmpty();
    assertThat(call("import", file.toString(), "--verify", "--json")).isEqualTo(ExitCodes.FAILURE);
    JsonNode result = RestClient.JSON.readTree(out.toString());
    assertThat(result.path("different").asInt()).isEqualTo(4);
    assertThat(result.path("differences").findValuesAsText("id")).contains("more", "new", "v");
  }

  @Test
  void whatTheCollectionAddsToARecordIsNoDifference(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("added.csv"), "body,n\nred shoes,1.50\nhat,\n");
    assertThat(
            call(
                "collection",
                "create",
                "added",
                "--embedding=hashing",
                "--ttl=field=a.end,default_s=3600"))
        .isZero();
    assertThat(call("import", file.toString(), "--text-field=body")).as("%s", err).isZero();
    assertThat(call("import", file.toString(), "--text-field=body")).as("%s", err).isZero();
    assertThat(call("import", file.toString(), "--text-field=body", "--verify"))
        .as("%s", out)
        .isZero();
  }

  @Test
  void theRankingsOfAnotherSystemNeedNoLabels(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("old.csv"), "id,text,vector\n1,red,1 0\n2,red hat,1 1\n3,hat,0 1\n");
    assertThat(call("import", file.toString(), "--text-fields=text")).as("%s", err).isZero();
    Path queries =
        Files.writeString(directory.resolve("q.jsonl"), "{\"vector\":[1,0]}\n{\"text\":\"hat\"}\n");
    String old = "--variants={\"name\":\"old\",\"rankings\":[[2,1,3],[3,\"gone\"]]}";
    assertThat(call("evaluate", "old", queries.toString(), old, "-k=2", "--level=strong", "--json"))
        .as("%s", err)
        .isZero();
    JsonNode answer = RestClient.JSON.readTree(out.toString());
    assertThat(answer.at("/variants/1/values").valueStream().map(JsonNode::asDouble))
        .containsExactly(1.0, 0.5);
    assertThat(answer.at("/variants/1/worst/0/missed")).hasToString("[\"gone\"]");
    assertThat(
            call(
                "evaluate",
                "old",
                queries.toString(),
                old,
                "-k=2",
                "--level=strong",
                "--at-least=0.8"))
        .isEqualTo(ExitCodes.FAILURE);
    assertThat(out.toString()).contains("OVERLAP@2", "0.750");
    assertThat(err.toString()).contains("1 of the ranked ids have no record");
  }

  @Test
  void anEmptyRankingOverlapsWithNoHits(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("unranked.jsonl"), "{\"vector\":[1,0]}\n");
    assertThat(call("import", file.toString())).as("%s", err).isZero();
    String old = "--variants={\"name\":\"old\",\"rankings\":[[]]}";
    assertThat(
            call("evaluate", "unranked", file.toString(), old, "--level=strong", "--at-least=0.9"))
        .isEqualTo(ExitCodes.FAILURE);
    assertThat(out.toString()).contains("0.000");
  }

  @Test
  void anIdOfTwoFilesIsRefusedAndIsMissingInAVerification(@TempDir Path directory)
      throws Exception {
    Files.writeString(directory.resolve("1.csv"), "id,vector\na,1 0\nb,0 1\nb,0 2\n");
    Files.writeString(directory.resolve("2.jsonl"), "{\"id\":\"a\",\"vector\":[1,1]}\n");
    String files = directory + "/*";
    assertThat(call("import", files, "--collection=both")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString())
        .contains("several files: 1 (", "2.jsonl repeats line 2 of", "--duplicates last");
    assertThat(exists("both")).isFalse();
    assertThat(call("import", files, "--collection=both", "--duplicates=last")).isZero();
    assertThat(call("import", files, "--collection=both", "--duplicates=last", "--verify"))
        .isZero();
    assertThat(call("import", files, "--collection=both", "--verify")).isEqualTo(ExitCodes.FAILURE);
    assertThat(out.toString()).contains("missing     a (line 2 of").doesNotContain("missing     b");
  }

  @Test
  void theRowNumbersOfEachFileAreComparedWithTheStoredRecords(@TempDir Path directory)
      throws Exception {
    String rows =
        IntStream.range(0, 500).mapToObj("1 %d\n"::formatted).collect(Collectors.joining());
    String a = Files.writeString(directory.resolve("a.csv"), "vector\n" + rows).toString();
    String b = Files.writeString(directory.resolve("b.csv"), "vector\n2 1\n").toString();
    String c = Files.writeString(directory.resolve("c.csv"), "vector\n3 1\n").toString();
    assertThat(call("import", a, b, "--collection=each")).as("%s", err).isZero();
    assertThat(call("import", a, c, "--collection=each")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString()).contains("such as that with id 500");
    assertThat(call("import", b, a, "--collection=each")).as("%s", err).isZero();
    assertThat(err.toString()).doesNotContain("warning");
  }

  @Test
  void aCutExportIsRefusedAndAnotherEndingIsWarnedOf(@TempDir Path directory) throws Exception {
    Path source =
        Files.writeString(directory.resolve("whole.csv"), "id,vector\na,1 0\nb,0 1\nc,1 1\n");
    assertThat(call("import", source.toString())).as("%s", err).isZero();
    assertThat(call("export", "whole", source.toString())).isZero();
    assertThat(err.toString()).contains("warning: " + source + " gets JSON lines");
    assertThat(records(source)).hasSize(3);

    Path folder = Files.createDirectory(directory.resolve("cut"));
    Path file = folder.resolve("cut.jsonl");
    assertThat(call("export", "whole", file.toString())).isZero();
    assertThat(err.toString()).doesNotContain("warning");
    Files.write(file, Files.readAllLines(file).subList(0, 2));
    for (Path named : List.of(file, folder)) {
      assertThat(call("import", named.toString())).isEqualTo(ExitCodes.FAILURE);
      assertThat(err.toString())
          .contains("it has 2 of the 3 records", "delete " + ExportCount.beside(file));
    }
    assertThat(exists("cut")).isFalse();
    Files.delete(ExportCount.beside(file));
    assertThat(call("import", folder.toString())).as("%s", err).isZero();
  }

  @Test
  void aRefusalBeforeTheFirstRecordRemovesTheNewCollection(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("zero.jsonl");
    Files.writeString(file, "{\"id\":\"a\",\"vector\":[1,0]}\n\n{\"id\":\"b\",\"vector\":[0,0]}\n");
    assertThat(call("import", file.toString())).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString())
        .contains("zero.jsonl: line 3 (id b): ", "No record was stored; collection zero");
    assertThat(exists("zero")).isFalse();

    assertThat(call("import", file.toString(), "--batch=1")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString())
        .contains("zero.jsonl: line 3 (id b): ", "stored in zero: 1. Correct the file");
    // An import that fails does not wait until the replica has applied its records.
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(describe("zero").path("records").asInt()).isEqualTo(1));

    Files.writeString(file, "{\"id\":\"a\",\"vector\":[1,0]}\n{\"id\":\"b\",\"vector\":[0,1]}\n");
    assertThat(call("import", file.toString(), "--batch=1")).isZero();
    assertThat(out.toString()).contains("Imported 2 records into zero", "it holds 2.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--metric=l2        | --metric l2: collection asked exists with metric dot",
        "--dimension=7      | --dimension 7: collection asked exists with dimension 2",
        "--shards=2         | --shards 2: collection asked exists with shards 1",
        "--schema=y=float   | --schema y=float: collection asked exists with schema y=integer",
        "--embedding=hashing| --embedding hashing: collection asked exists with embedding none",
      })
  void anOptionThatTheCollectionContradictsIsRefused(
      String option, String message, @TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(directory.resolve("asked.jsonl"), "{\"id\":\"a\",\"vector\":[1,0]}");
    String[] same = {"import", file.toString(), "--metric=dot", "--schema=y=integer"};
    assertThat(call(same)).as("%s", err).isZero();
    assertThat(call(same)).as("what it is already is no contradiction").isZero();
    assertThat(call("import", file.toString(), option)).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains(message);
  }

  @Test
  void aFieldKeepsTheTypeThatItHasInTheCollection(@TempDir Path directory) throws Exception {
    Path first = directory.resolve("zips.jsonl");
    Files.writeString(first, "{\"id\":\"a\",\"vector\":[1,0],\"zip\":\"02108\"}\n");
    assertThat(call("import", first.toString())).isZero();
    Path second =
        Files.writeString(directory.resolve("more.csv"), "id,vector,zip\nb,\"[0,1]\",10001\n");
    assertThat(call("import", second.toString(), "--collection=zips")).as("%s", err).isZero();
    assertThat(call("search", "zips", "--vector=1,1", "--filter=zip = '10001'")).isZero();
    assertThat(out.toString()).contains("b   10001", "1 result,");
  }

  @Test
  void aTypeThatRecordsDoNotHaveIsNotDeclaredInAnExistingCollection(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("typed.jsonl");
    Files.writeString(
        file,
        """
        {"id":"a","vector":[1,0],"n":1,"code":"x"}
        {"id":"b","vector":[0,1],"n":2,"code":7}
        """);
    assertThat(call("import", file.toString(), "--limit=1")).as("%s", err).isZero();

    assertThat(call("import", file.toString(), "--schema=n=keyword")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("--schema n=keyword: records of typed have numbers in n");
    assertThat(call("import", file.toString(), "--schema=code=keyword"))
        .isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString()).contains("typed.jsonl: line 2 (id b): field code is declared");
    assertThat(describe("typed").path("schema")).isEmpty();

    assertThat(call("import", file.toString(), "--schema=n=integer")).as("%s", err).isZero();
    assertThat(describe("typed").path("schema").toString()).isEqualTo("{\"n\":\"integer\"}");
    assertThat(describe("typed").path("records").asInt()).isEqualTo(2);
  }

  @Test
  void equalIdsAreCountedOrRefused(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("twice.csv");
    Files.writeString(file, "id,vector,n\na,\"[1,0]\",1\nb,\"[1,0]\",2\na,\"[1,0]\",3\n");
    assertThat(call("import", file.toString(), "--duplicates=refuse")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString()).contains("duplicate ids: 1 (line 4 repeats line 2)");
    assertThat(exists("twice")).isFalse();
    assertThat(call("import", file.toString(), "--batch=1")).isZero();
    assertThat(out.toString()).contains("Duplicate ids: 1 (line 4 repeats line 2)", "it holds 2.");
    assertThat(call("get", "twice", "a", "--json", "--level=strong")).isZero();
    assertThat(RestClient.JSON.readTree(out.toString()).at("/metadata/n").asInt()).isEqualTo(3);
  }

  @Test
  void aKeyThatMayNotCreateTheCollectionIsToldWhoCan(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("new.jsonl"), "{\"id\":\"a\",\"vector\":[1]}");
    try (FakeServer guarded = new FakeServer()) {
      guarded.answer(request ->
          request.method().equals("PUT")
              ? FakeServer.error(403, "permission_denied")
              : FakeServer.error(404, "collection_not_found"));
      StringWriter errors = new StringWriter();
      int code =
          Vecraft.commandLine()
              .setErr(new PrintWriter(errors, true))
              .execute("import", file.toString(), "--endpoint=" + guarded.endpoint());
      assertThat(code).isEqualTo(ExitCodes.FAILURE);
      assertThat(errors.toString()).contains("With a key that may: vecraft collection create new");
    }
  }

  @Test
  void anExportToAPlaceThatDoesNotExistIsRefusedClearly(@TempDir Path directory) {
    assertThat(call("export", "any", directory.toString())).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains(directory + " is a folder; name a file in it");
    assertThat(call("export", "any", directory + "/no/x.jsonl")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("no such folder: " + directory.resolve("no"));
  }

  @Test
  void recordsThatExistAreShownThoughOthersAreMissing(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("few.jsonl"), "{\"id\":\"a\",\"vector\":[1]}");
    assertThat(call("import", file.toString())).as("%s", err).isZero();
    assertThat(call("get", "few", "x", "a", "y", "--level=strong")).isEqualTo(ExitCodes.NOT_FOUND);
    assertThat(out.toString()).contains("id        a");
    assertThat(err.toString()).contains("no record x", "no record y");
  }

  @Test
  void rowNumbersThatReplaceOtherRecordsAreRefused(@TempDir Path directory) throws Exception {
    Path one = Files.writeString(directory.resolve("one.csv"), "sku,vector\nA,1 0\nB,0 1\n");
    Path two = Files.writeString(directory.resolve("two.csv"), "sku,vector\nC,1 1\n");
    assertThat(call("import", one.toString(), "--collection=parts")).as("%s", err).isZero();
    assertThat(err.toString()).contains("The ids are row numbers", "--id-field");
    assertThat(call("import", one.toString(), "--collection=parts")).as("repeated").isZero();
    assertThat(call("import", two.toString(), "--collection=parts")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString())
        .contains("replace other records of parts", "--id-field sku", "--id-prefix");
    assertThat(call("get", "parts", "0", "--json", "--level=strong")).isZero();
    assertThat(RestClient.JSON.readTree(out.toString()).at("/metadata/sku").asText())
        .isEqualTo("A");
    assertThat(call("import", two.toString(), "--collection=parts", "--duplicates=last")).isZero();
    assertThat(out.toString()).contains("it holds 2.");
    assertThat(call("import", one.toString(), "--collection=parts"))
        .as("half of it is stored")
        .isZero();
    assertThat(err.toString()).contains("warning: row numbers replace other records of parts");
    assertThat(call("import", two.toString(), "--collection=parts", "--id-prefix=two-")).isZero();
    assertThat(err.toString()).doesNotContain("replace other");
    assertThat(out.toString()).contains("it holds 3.");
    assertThat(call("import", one.toString(), "--collection=named", "--id-field=sku")).isZero();
    assertThat(err.toString()).doesNotContain("row numbers");
  }

  @Test
  void suggestsShardsForRowsThatCauseASplit(@TempDir Path directory) throws Exception {
    // The file is a hole, and the server refuses its zeros with the first request.
    String file = directory.resolve("zeros.npy").toString();
    long rows = SplitPlan.DEFAULT_RECORDS;
    String header = "{'descr': '<f4', 'fortran_order': False, 'shape': (" + rows + ", 2), }\n";
    try (var zeros = new RandomAccessFile(file, "rw")) {
      zeros.writeBytes("\223NUMPY\1\0" + (char) header.length() + "\0" + header);
      zeros.setLength(zeros.length() + rows * 2 * Float.BYTES);
    }
    assertThat(call("import", file)).isNotZero();
    assertThat(err.toString())
        .containsSubsequence("may reach 10,000,000 records", "--shards 2 ", "Created collection");
    for (String enough : List.of("--shards=2", "--limit=" + (rows - 1))) {
      assertThat(call("import", file, enough)).isNotZero();
      assertThat(err.toString()).contains("Created collection").doesNotContain("--shards");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "empty.csv   | id,text;a,one;b,;c,' ';d,NaN;e,two | line 3 has no text in column text",
        "empty.jsonl | {'id':'a','text':'one'};{'id':'b','text':null};{'id':'c','text':'"
            + " '};{'id':'d'};{'id':'e','text':'two'} | line 2 has no vector in field vector and no"
            + " text",
      })
  void recordsWithoutAVectorOrTextAreLeftOutOnRequest(
      String name, String lines, String message, @TempDir Path directory) throws Exception {
    String text = lines.replace(';', '\n').replace('\'', '"');
    Path file = Files.writeString(directory.resolve(name), text);
    assertThat(call("import", file.toString())).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString()).contains(message, "--skip-empty leaves such records out");
    assertThat(exists("empty")).isFalse();

    assertThat(call("import", file.toString(), "--skip-empty")).as("%s", err).isZero();
    assertThat(out.toString())
        .contains("Imported 2 records", "Left out, without a vector or text: 3 (line ");
    assertThat(call("get", "empty", "a", "e", "--level=strong")).isZero();
    api.orElseThrow().send(RestClient.Call.of("DELETE", "/v1/collections/empty"));
  }

  @Test
  void whatIsNoFileOfRecordsIsRefusedClearly(@TempDir Path directory) throws Exception {
    assertThat(call("import", directory.toString())).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains(directory + " is a folder");
    Path empty = Files.writeString(directory.resolve("empty.jsonl"), "\n");
    assertThat(call("import", empty.toString())).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("empty.jsonl holds no records");
    assertThat(exists("empty")).isFalse();
  }
}
