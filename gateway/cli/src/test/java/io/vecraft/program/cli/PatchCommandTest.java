package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flags of {@code vecraft patch} against a server. JSON is written with single quotes. */
@Tag("ci_tier")
class PatchCommandTest {
  private static final String BEFORE = "{'a':{'b':1,'c':2},'l':[{'p':1},{'p':2}]}";
  private static final String DOCS = RestClient.path("docs");

  private static Standalone server;
  private static RestClient api;

  @BeforeAll
  static void start(@TempDir Path data) {
    server = Standalone.start(StandaloneConfig.builder(data).port(0).build());
    URI endpoint = URI.create("http://127.0.0.1:" + server.port());
    api = new RestClient(endpoint, Optional.empty(), Duration.ofMinutes(1), Duration.ofMinutes(5));
    api.send(RestClient.Call.of("PUT", DOCS).body(RestClient.object().put("dimension", 1)));
  }

  @AfterAll
  static void stop() {
    api.close();
    server.close();
  }

  @BeforeEach
  void write() throws IOException {
    String body = "{'vectors':[{'id':'x','vector':[1],'metadata':%s}]}".formatted(BEFORE);
    api.post(DOCS + "/vectors", RestClient.JSON.readTree(body.replace('\'', '"')));
  }

  private static String patch(int exitCode, String arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    String line = "patch docs %s --endpoint=%s".formatted(arguments, api.endpoint());
    String[] words = line.replace('\'', '"').split(" ");
    int exit = Vecraft.commandLine().setOut(out).setErr(out).execute(words);
    assertThat(exit).as(printed.toString()).isEqualTo(exitCode);
    return printed.toString();
  }

  private static String metadata() {
    var read =
        RestClient.Call.of("GET", DOCS + "/vectors/x").header("X-Consistency-Level", "strong");
    return api.send(read).body().path("metadata").toString().replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          --metadata {'a':{'b':5},'l':null} | {'a':{'b':5}}
          --metadata {'n':null} --replace | {'n':null}
          --metadata {'b':5} --at a --remove l | {'a':{'b':5,'c':2}}
          --metadata {'b':5} --at a --replace --remove l[] | {'a':{'b':5},'l':[]}
          --metadata {'q':0} --at l[] --remove a | {'l':[{'p':1,'q':0},{'p':2,'q':0}]}
          --metadata {'p':0} --at l[1] --remove a | {'l':[{'p':1},{'p':0}]}
          --remove a.b --remove l[].p | {'a':{'c':2},'l':[{},{}]}
          """)
  void changesARecordByItsIdAndByAFilter(String flags, String after) throws IOException {
    assertThat(patch(ExitCodes.OK, "x " + flags)).contains("Patched: x");
    assertThat(metadata()).isEqualTo(after);
    write();
    assertThat(patch(ExitCodes.OK, "--filter a.b=1 " + flags)).contains("Patched 1 record;");
    assertThat(metadata()).isEqualTo(after);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          x | 2 | give --metadata
          x --replace --remove a | 2 | or --remove alone
          x --at a --remove b | 2 | or --remove alone
          x --remove l[0] | 1 | one element cannot be removed
          x --at a..b --metadata {} | 1 | empty key
          x --remove a --if-version 1 | 4 | does not hold
          y --remove a | 3 | does not exist
          """)
  void aMistakeChangesNothing(String arguments, int exitCode, String message) {
    assertThat(patch(exitCode, arguments)).contains(message);
    assertThat(metadata()).isEqualTo(BEFORE);
  }
}
