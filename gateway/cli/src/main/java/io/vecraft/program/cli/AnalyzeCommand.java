package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the terms of a text. */
@Command(
    name = "analyze",
    sortOptions = false,
    description = "Show the terms by which a text field of a collection indexes and finds a text.")
final class AnalyzeCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Whose analysis applies.")
  String collection = "";

  @Parameters(index = "1", paramLabel = "TEXT", description = "What to analyse.")
  String text = "";

  @Option(
      names = "--field",
      paramLabel = "FIELD",
      description = "The text field; needed if the fields differ in language.")
  Optional<String> field = Optional.empty();

  @Option(
      names = "--language",
      paramLabel = "LANGUAGE",
      description = "Try this language in place of that of a field.")
  Optional<String> language = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) {
    ObjectNode body = RestClient.object().put("text", text);
    field.ifPresent(name -> body.put("field", name));
    language.ifPresent(name -> body.put("language", name));
    JsonNode answer =
        api.send(RestClient.Call.of("POST", RestClient.path(collection) + "/analyze").body(body))
            .body();
    if (connection.json) {
      out.json(answer);
    } else if (answer.path("tokens").isEmpty()) {
      out.line("No terms.");
    } else {
      out.table(
          List.of("POSITION", "START", "END", "TERM"),
          answer.path("tokens").valueStream().map(AnalyzeCommand::row).toList());
      out.line("");
      List<String> terms = answer.path("query_terms").valueStream().map(JsonNode::asText).toList();
      out.line(
          TerminalText.printable(
              "language %s; a query ranks by: %s"
                  .formatted(answer.path("language").asText(), String.join(" ", terms))));
    }
    return ExitCodes.OK;
  }

  private static List<String> row(JsonNode token) {
    return List.of(
        token.path("position").asText(),
        token.path("start").asText(),
        token.path("end").asText(),
        TerminalText.printable(token.path("term").asText()));
  }
}
