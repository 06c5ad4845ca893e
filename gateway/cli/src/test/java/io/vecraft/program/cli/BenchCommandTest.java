package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.rest.RestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** That every part of the command works and says what it should; not how fast anything is. */
class BenchCommandTest {
  @TempDir Path directory;

  @Test
  @Tag("last_tier")
  void measuresEachPartAndLeavesNothingBehind() throws Exception {
    Path json = directory.resolve("report.json");
    Path work = directory.resolve("work");
    int code =
        Vecraft.run(
            "bench",
            "--quick",
            "--only",
            "journal,replication,ingest,search,protocol,filters,consistency",
            "--json",
            json.toString(),
            "--work",
            work.toString());
    assertThat(code).isZero();
    JsonNode report = RestClient.JSON.readTree(Files.readAllBytes(json));
    assertThat(report.path("machine").path("cpu").asText()).isNotEmpty();
    assertThat(report.path("machine").path("cores").asInt()).isPositive();
    assertThat(report.path("journal")).hasSize(1);
    for (JsonNode row : report.path("journal")) {
      assertThat(row.path("journal/s").asDouble()).isPositive();
      assertThat(row.path("plain/s").asDouble()).isPositive();
    }
    assertThat(report.path("ratis")).hasSize(1);
    for (JsonNode row : report.path("ratis")) {
      assertThat(row.path("journal/s").asDouble()).isPositive();
      assertThat(row.path("ratis/s").asDouble()).isPositive();
    }
    assertThat(report.path("clock").findValuesAsText("clock"))
        .containsExactly("group of three", "one local");
    for (JsonNode row : report.path("clock")) {
      assertThat(row.path("P50 ms").asDouble()).isPositive();
      assertThat(row.path("cpu ms an append").asDouble()).isPositive();
    }
    assertThat(report.path("ingest").findValuesAsText("vectors")).containsExactly("1500");
    assertThat(report.path("search").findValuesAsText("codes")).contains("none", "lvq8");
    assertThat(report.path("search").get(0).path("layout").asText()).isEqualTo("fast");
    assertThat(report.path("search").findValues("recall no ef"))
        .isNotEmpty()
        .allMatch(recall -> recall.asDouble() >= 0.995);
    assertThat(report.path("protocol").findValuesAsText("protocol"))
        .containsExactly("REST", "gRPC");
    for (JsonNode row : report.path("protocol")) {
      assertThat(row.path("recall").asDouble()).isGreaterThanOrEqualTo(0.9);
      assertThat(row.path("cpu ms").asDouble()).isPositive();
    }
    assertThat(report.path("filters").findValues("recall"))
        .hasSize(15)
        .allMatch(recall -> recall.asDouble() >= 0.95);
    assertThat(report.path("mixed").findValuesAsText("inserts/s")).containsExactly("0", "500");
    assertThat(report.path("consistency").findValuesAsText("level"))
        .containsExactlyElementsOf(
            Stream.of("0", "100")
                .flatMap(lag -> Stream.of("eventual", "bounded", "read_your_writes", "strong"))
                .toList());
    try (Stream<Path> left = Files.list(work)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  @Tag("last_tier")
  void measuresEachCredentialAndAuditLevel() throws Exception {
    Path json = directory.resolve("report.json");
    Path work = directory.resolve("work");
    assertThat(
            Vecraft.run(
                "bench",
                "access",
                "--vectors=100",
                "--dimension=8",
                "--seconds=1",
                "--json=" + json,
                "--work=" + work))
        .isZero();
    JsonNode report = RestClient.JSON.readTree(Files.readAllBytes(json));
    assertThat(report.path("access").findValuesAsText("case"))
        .contains("no credential", "key", "session token", "signed token", "key, audit results");
    assertThat(report.path("access").findValues("cpu us"))
        .allMatch(micros -> micros.asDouble() > 0);
    assertThat(report.path("audited_searches").asLong()).isPositive();
    assertThat(work).isEmptyDirectory();
  }

  @Test
  @Tag("last_tier")
  void measuresQdrantsApiAgainstTheNativeOne() throws Exception {
    Path json = directory.resolve("report.json");
    Path work = directory.resolve("work");
    assertThat(
            Vecraft.run(
                "bench",
                "qdrant",
                "--vectors=100",
                "--dimension=8",
                "--seconds=1",
                "--json=" + json,
                "--work=" + work))
        .isZero();
    JsonNode cases = RestClient.JSON.readTree(Files.readAllBytes(json)).path("qdrant");
    assertThat(cases.findValuesAsText("case"))
        .contains("native REST", "Qdrant REST query", "native gRPC", "Qdrant gRPC Query");
    assertThat(cases.findValues("cpu us")).allMatch(micros -> micros.asDouble() > 0);
    assertThat(work).isEmptyDirectory();
  }

  @Test
  @Tag("last_tier")
  void countsTheRecordsOfALargeLoadAfterEachFault() throws Exception {
    Path json = directory.resolve("report.json");
    Path work = directory.resolve("work");
    assertThat(
            Vecraft.run(
                "bench",
                "million",
                "--faults",
                "--vectors=10000",
                "--dimension=8",
                "--server=default-timeout-ms=10000",
                "--server=max-timeout-ms=10000",
                "--server=checkpoint-interval-ms=2000",
                "--server=warm-up-s=0",
                "--json=" + json,
                "--work=" + work))
        .isZero();
    JsonNode rows = RestClient.JSON.readTree(Files.readAllBytes(json)).path("vecraft");
    assertThat(rows.findValuesAsText("what"))
        .containsSubsequence("step", "indexed", "search of 1%", "kill -9 at rest", "compaction");
    assertThat(rows.findValues("recall")).hasSize(5).allMatch(r -> r.asDouble() >= 0.95);
    List<JsonNode> counted = rows.findParents("wanted");
    assertThat(counted.getFirst().path("records").asInt()).isGreaterThan(10_000);
    assertThat(counted.getLast().path("records").asInt()).isBetween(9_000, 9_999);
    assertThat(work).isDirectoryNotContaining("glob:**/run-*");
  }

  @Test
  @Tag("last_tier")
  void measuresAGrowingCollection() throws Exception {
    Path json = directory.resolve("report.json");
    assertThat(
            Vecraft.run(
                "bench",
                "million",
                "--growth",
                "--vectors=10000",
                "--dimension=8",
                "--json=" + json,
                "--work=" + directory))
        .isZero();
    JsonNode report = RestClient.JSON.readTree(Files.readAllBytes(json));
    assertThat(report.path("sizes").findValuesAsText("vectors"))
        .containsExactly("100", "1000", "10000");
    assertThat(report.path("searches").findValues("recall"))
        .hasSize(6)
        .allMatch(recall -> recall.asDouble() >= 0.95);
    assertThat(report.path("starts").findValuesAsText("vectors")).containsExactly("0", "10000");
  }

  @Test
  @Tag("last_tier")
  void comparesWithOtherLibraries() throws Exception {
    Path json = directory.resolve("report.json");
    int code =
        Vecraft.run(
            "bench",
            "--quick",
            "--only",
            "hnswlib",
            "--rounds",
            "1",
            "--vectors",
            "1000",
            "--json",
            json.toString(),
            "--work",
            directory.resolve("work").toString());
    assertThat(code).isZero();
    JsonNode rows = RestClient.JSON.readTree(Files.readAllBytes(json)).path("hnswlib");
    assertThat(rows.findValuesAsText("engine"))
        .contains("vecraft float32", "vecraft lvq8")
        .as("libraries that this platform can install")
        .hasSizeGreaterThan(2);
    for (JsonNode row : rows) {
      assertThat(row.path("build cpu s").asDouble()).as("%s", row).isPositive();
      if (row.path("engine").asText().startsWith("vecraft")) {
        assertThat(row.path("qps@0.95").asDouble()).as("%s", row).isPositive();
        assertThat(row.path("recall no ef").asDouble()).as("%s", row).isGreaterThan(0.99);
        assertThat(row.path("bytes/vector").asLong()).as("%s", row).isPositive();
      }
    }
  }

  @Test
  @Tag("last_tier")
  void measuresTheCellsOfTheMatrix() throws Exception {
    Path json = directory.resolve("matrix.json");
    String work = directory.resolve("matrix").toString();
    assertThat(Vecraft.run("bench", "matrix", "--quick", "--json", json.toString(), "--work", work))
        .isZero();
    JsonNode report = RestClient.JSON.readTree(Files.readAllBytes(json));
    assertThat(report.path("matrix").findValuesAsText("lag")).containsExactly("0", "100");
    for (JsonNode row : report.path("matrix")) {
      assertThat(row.path("own writes").asDouble()).isPositive();
      assertThat(row.path("strong").asDouble()).isPositive();
    }
    assertThat(report.path("shards").findValuesAsText("shards")).containsExactly("1", "5");
    assertThat(Vecraft.run("bench", "matrix", "--divisor", "0")).isEqualTo(ExitCodes.USAGE);
  }

  @Test
  @Tag("last_tier")
  void measuresTheMatrixAtItsRatesAndOnKeptCollections() throws Exception {
    Path json = directory.resolve("rates.json");
    Path kept = directory.resolve("kept");
    for (int run = 0; run < 2; run++) {
      assertThat(
              Vecraft.run(
                  "bench",
                  "matrix",
                  "--quick",
                  "--seed=1",
                  "--seconds=1",
                  "--keep=" + kept,
                  "--json=" + json,
                  "--work=" + directory.resolve("rates")))
          .isZero();
      JsonNode rows = RestClient.JSON.readTree(Files.readAllBytes(json)).path("matrix");
      assertThat(rows.findValuesAsText("reads/s")).containsExactly("100", "100");
      assertThat(rows.findValuesAsText("samples")).containsExactly("25", "25");
      assertThat(kept.resolve("1000x128-shards-3-seed-1")).isNotEmptyDirectory();
    }
  }

  @Test
  @Tag("last_tier")
  void comparesTextQueriesWithLucene() throws Exception {
    Path json = directory.resolve("report.json");
    assertThat(
            Vecraft.run(
                "bench",
                "text",
                "--documents=1000",
                "--queries=20",
                "--json=" + json,
                "--work=" + directory))
        .isZero();
    JsonNode report = RestClient.JSON.readTree(Files.readAllBytes(json));
    assertThat(report.path("text_writes")).hasSize(3);
    assertThat(report.path("text_memory")).hasSize(3);
    JsonNode memory = report.path("text_memory").get(0);
    assertThat(memory.path("vecraft MB").asDouble())
        .isPositive()
        .isLessThan(memory.path("formula MB").asDouble());
    assertThat(report.path("text_queries").findValues("vecraft : lucene"))
        .hasSize(12)
        .allMatch(ratio -> ratio.asDouble() > 0);
    assertThat(report.path("text_queries").findValuesAsText("same scores %"))
        .startsWith("100", "100", "100", "100");
    assertThat(Vecraft.run("bench", "text", "--documents=10")).isEqualTo(ExitCodes.USAGE);
  }

  @Test
  void refusesAComparisonOfAMillionBeforeItMeasures() throws Exception {
    String embeddings = "--embeddings=" + Files.createFile(directory.resolve("rows.npy"));
    Path work = directory.resolve("work");
    for (List<String> options :
        List.of(
            List.of("--peers=hnswlib"),
            List.of("--growth", "--cluster"),
            List.of(embeddings, "--faults"),
            List.of("--embeddings=missing.npy"),
            List.of(embeddings, "--peers=nobody"),
            List.of(embeddings, "--peers=none,hnswlib"),
            List.of(embeddings, "--peers=" + directory),
            List.of(embeddings, "--dimension=128"),
            List.of(embeddings, "--growth"),
            List.of(embeddings, "--restore"))) {
      var command = Stream.of("bench", "million", "--vectors=10000", "--work=" + work);
      String[] arguments = Stream.concat(command, options.stream()).toArray(String[]::new);
      assertThat(Vecraft.run(arguments)).as("%s", options).isEqualTo(ExitCodes.USAGE);
      assertThat(work).as("%s", options).doesNotExist();
    }
  }

  @Test
  void refusesWhatMakesNoSense() {
    for (List<String> options :
        List.of(
            List.of("--dimensions", "1"),
            List.of("--vectors", "10"),
            List.of("--rounds", "0"),
            List.of("--peers", "nobody"),
            List.of("--once", "nobody"),
            List.of("--sentences", "10"),
            List.of("--embeddings", "missing.npy"),
            List.of("--only", "nothing"))) {
      String[] arguments =
          Stream.concat(Stream.of("bench", "--quick"), options.stream()).toArray(String[]::new);
      assertThat(Vecraft.run(arguments)).as("%s", options).isEqualTo(ExitCodes.USAGE);
    }
  }
}
