package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.rest.FakeServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands show values that they do not know as the server wrote them. */
class NewerServerTest {
  private static final String COLLECTION =
      """
      "name": "a", "dimension": 1, "metric": "hamming", "schema": {"body": "text"}, "records": 0,
      "index": {"layout": "disk"}, "shard_states": [{"state": "splitting"}], "tenant": {"id": 1}
      """;

  /** One answer for all routes, so that each has many fields that its command does not expect. */
  private static final String ANSWER =
      """
      {%s, "collections": [{%s}],
       "results": [{"id": "a", "score": 1, "outcome": "written", "reasons": ["x"]}],
       "consistency_info": {"level_achieved": "regional", "as_of": "900000000000000001"},
       "search_info": {"strategy": "hybrid"},
       "versions": [{"kind": "expire", "version": "900000000000000001"}]}
      """
          .formatted(COLLECTION, COLLECTION);

  private static String run(FakeServer.Reply reply, int exitCode, String command)
      throws IOException {
    try (FakeServer server = new FakeServer()) {
      server.answer(request -> reply);
      StringWriter shown = new StringWriter();
      PrintWriter out = new PrintWriter(shown, true);
      String[] arguments = (command + " --endpoint " + server.endpoint()).split(" ");
      int code = Vecraft.commandLine().setOut(out).setErr(out).execute(arguments);
      assertThat(code).as(shown.toString()).isEqualTo(exitCode);
      return shown.toString();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "collection list, body=text",
    "status --ignore-archive, hamming",
    "collection describe a, splitting",
    "collection describe a --definition, disk",
    "search a --vector 1 --verbose, regional",
    "history a a, expire"
  })
  void unknownValuesAreShown(String command, String value) throws IOException {
    assertThat(run(FakeServer.ok(ANSWER), 0, command)).contains(value);
  }

  @Test
  void aFileIsImportedIntoAFieldOfAnUnknownType(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("a.csv"), "id,vector,body\na,[1],words\n");
    assertThat(run(FakeServer.ok(ANSWER), 0, "import " + file + " --collection a"))
        .contains("1 record");
  }

  @Test
  void anErrorKeepsItsCodeAndGetsTheExitCodeOfItsStatus() throws IOException {
    assertThat(run(FakeServer.error(404, "tenant_not_found"), 3, "collection list"))
        .contains("[tenant_not_found");
  }
}
