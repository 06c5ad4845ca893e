package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The caller and its rights. */
@Command(name = "whoami", description = "Show who your key or token is, and what it may do.")
public final class WhoamiCommand extends ClientCommand {
  @Override
  protected int run(RestClient api, Output out) {
    JsonNode caller = api.get("/v1/whoami");
    if (connection.json) {
      out.json(caller);
      return ExitCodes.OK;
    }
    for (String field : List.of("principal", "user", "tenant", "groups")) {
      String value = text(caller.path(field));
      if (!value.isEmpty()) {
        out.line("%-10s %s", field, value);
      }
    }
    if (caller.path("rights").isEmpty()) {
      out.line("No permissions.");
    }
    for (JsonNode right : caller.path("rights")) {
      out.line("");
      out.line("%-10s %s", "grant", text(right.path("grant")));
      out.line("%-10s %s", "on", place(right));
      out.line("%-10s %s", "allows", text(right.path("permissions")));
      if (right.has("filter")) {
        out.line("%-10s %s", "filter", TerminalText.flat(right.path("filter").toString()));
      }
    }
    return ExitCodes.OK;
  }

  private static String place(JsonNode right) {
    if (right.path("cluster").asBoolean()) {
      return "the cluster";
    }
    String collections = text(right.path("collections"));
    if (!right.has("tenant")) {
      return collections;
    }
    String tenant = text(right.path("tenant"));
    return collections + (tenant.isEmpty() ? " without tenancy" : ", tenant " + tenant);
  }

  private static String text(JsonNode value) {
    var parts = new ArrayList<String>();
    value.forEach(part -> parts.add(part.asText()));
    return TerminalText.flat(value.isArray() ? String.join(", ", parts) : value.asText());
  }
}
