package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Decides a call without making it. */
@Command(
    name = "check",
    description = "Show whether an operation is allowed, and by which grant. Exits with 1 if not.")
final class AccessCheckCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "OPERATION",
      description = "A permission such as records.read, or a REST operation such as search.")
  String operation = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "COLLECTION",
      description = "Without it the question is about the cluster.")
  Optional<String> collection = Optional.empty();

  @Option(
      names = "--principal",
      paramLabel = "NAME",
      description = "Ask about a key's id, a user, a group or a subject; needs access.read.")
  Optional<String> principal = Optional.empty();

  @Option(names = "--tenant", paramLabel = "NAME", description = "The tenant of the call.")
  Optional<String> tenant = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) {
    ObjectNode body = RestClient.object().put("operation", operation);
    collection.ifPresent(name -> body.put("collection", name));
    principal.ifPresent(name -> body.put("principal", name));
    tenant.ifPresent(name -> body.put("tenant", name));
    JsonNode answer = api.post("/v1/access/check", body);
    boolean allowed = answer.path("allowed").asBoolean();
    if (connection.json) {
      out.json(answer);
    } else if (allowed) {
      out.line(
          answer.has("grant")
              ? "Allowed by the grant " + TerminalText.flat(answer.path("grant").asText()) + "."
              : "Allowed for every caller; the answer shows only what it may see.");
      if (answer.has("tenant")) {
        out.line("Tenant: %s", answer.path("tenant").asText());
      }
      if (answer.has("filter")) {
        out.line("Filter: %s", TerminalText.flat(answer.path("filter").toString()));
      }
    } else {
      out.line("Denied: %s", TerminalText.flat(answer.path("reason").asText()));
    }
    return allowed ? ExitCodes.OK : ExitCodes.FAILURE;
  }
}
