package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.client.RestRequest;
import io.vecraft.client.VecraftClient;
import io.vecraft.edge.audit.AuditLevel;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditCommandTest {
  private static final String ID = "=1+1\u001b[2J\u009b\"";

  @TempDir static Path directory;
  private static Standalone server;

  private record Result(int exit, String text) {}

  @BeforeAll
  static void start() {
    var audit =
        new AuditSettings(
            Optional.of(AuditLevel.RESULTS),
            AuditSettings.Mode.BUFFERED,
            false,
            Optional.of(directory.resolve("heads")));
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data")).port(0).audit(audit).build());
    try (VecraftClient client = VecraftClient.connect(endpoint())) {
      client.call(RestRequest.of("PUT", "/v1/collections/docs").json(Map.of("dimension", 1)));
      Map<String, ?> record = Map.of("id", ID, "vector", List.of(1));
      client.call(
          RestRequest.of("POST", "/v1/collections/docs/vectors")
              .json(Map.of("vectors", List.of(record), "ack", "applied")));
      for (String request : List.of("-2-3", "second", "third")) {
        client.call(
            RestRequest.of("POST", "/v1/collections/docs/search")
                .json(Map.of("vector", List.of(1)))
                .requestId(request));
      }
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  private static Result run(Object... arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(
                Stream.of(arguments).map(Object::toString), Stream.of("--endpoint=" + endpoint()))
            .toArray(String[]::new);
    int exit = Vecraft.commandLine().setOut(out).setErr(out).execute(line);
    return new Result(exit, printed.toString());
  }

  private static String ok(Object... arguments) {
    Result result = run(arguments);
    assertThat(result.exit()).as(result.text()).isZero();
    return result.text();
  }

  @Test
  void aQuerySaysWhenItIsCutAndContinues() {
    String first = ok("audit", "query", "--kind=read", "--limit=2");
    assertThat(first).contains("-2-3", "second", "--cursor").doesNotContain("third");
    String cursor = first.substring(first.lastIndexOf(' ')).strip();
    assertThat(ok("audit", "query", "--kind=read", "--cursor", cursor))
        .contains("third")
        .doesNotContain("second", "--cursor");
  }

  @Test
  void anIdThatNoUrlCanCarryIsRefusedRatherThanNotFound() {
    Result result = run("audit", "query", "--record", ID);
    assertThat(result.exit()).isEqualTo(1);
    assertThat(result.text()).contains("control characters").doesNotContain("No events");
  }

  @Test
  void textsOfCallersStayText() throws IOException {
    for (String printed :
        List.of(
            ok("journal", "operation", "second"),
            ok("journal", "operation", "second", "--json"),
            ok("audit", "query", "--kind=read", "--json"),
            ok("audit", "tail", "--kind=read", "--limit=1"),
            ok("audit", "export", "-"))) {
      assertThat(printed).contains("=1+1\\u001").doesNotContain("\u001b", "\u009b");
    }
    Path csv = directory.resolve("reads.CSV");
    ok("audit", "export", csv, "--kind=read");
    assertThat(Files.readAllLines(csv))
        .hasSize(4)
        .anyMatch(row -> row.contains(",\"'-2-3\","))
        .noneMatch(row -> row.contains("\u001b") || row.contains("\u009b"));
  }

  @Test
  void anEventThatIsCutFromAnExportIsFound() throws IOException {
    Path copy = directory.resolve("copy.jsonl");
    Path heads = directory.resolve("heads");
    ok("audit", "export", copy);
    assertThat(ok("audit", "verify", "--heads", heads)).contains("Verified", "with 1 heads");
    List<String> lines = Files.readAllLines(copy);
    Files.writeString(copy, "\uFEFF" + String.join("\r\n", lines), StandardCharsets.UTF_16LE);
    ok("audit", "verify", copy, "--heads", heads);

    Files.write(copy, lines.stream().filter(l -> !l.contains("\"number\":3,")).toList());
    Result cut = run("audit", "verify", copy);
    assertThat(cut.exit()).isEqualTo(1);
    assertThat(cut.text()).containsPattern("event 3 of gateway \\w+ is missing").contains("NOT");
    assertThat(run("audit", "verify", directory.resolve("none")).exit()).isEqualTo(2);
  }
}
