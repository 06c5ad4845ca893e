package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Make, show and revoke short-lived tokens. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = "Make, show and revoke short-lived tokens.",
    subcommands = {
      TokenCommand.Create.class,
      TokenCommand.ListAll.class,
      TokenCommand.Revoke.class,
      CommandLine.HelpCommand.class
    })
public final class TokenCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(
      name = "create",
      description = "Make a token with grants that you have; it is shown once.")
  static final class Create extends AccessCall {

    @Option(
        names = "--grant",
        split = ",",
        paramLabel = "GRANT",
        description =
            "A role, alone or as ROLE:COLLECTION, ROLE:PREFIX* or ROLE:COLLECTION/TENANT. Default: all of yours.")
    List<String> grants = List.of();

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        description = "How long it lasts, from 1m to 12h. Default: 1h.")
    Optional<String> ttl = Optional.empty();

    @Option(names = "--name", paramLabel = "TEXT", description = "What it is for.")
    Optional<String> name = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) {

      ObjectNode body = RestClient.object();
      putList(body, "grants", grants);
      ttl.ifPresent(text -> body.put("ttl_s", seconds("--ttl", text)));
      name.ifPresent(text -> body.put("name", text));
      JsonNode answer = api.post("/v1/tokens", body);
      return secret(out, answer, "token", "Valid until " + answer.path("expires").asText() + ".");
    }
  }

  @Command(name = "list", description = "Show your valid sessions and tokens.")
  static final class ListAll extends AccessCall {

    @Option(names = "--all", description = "Also those of others.")
    boolean all;

    @Override
    protected int run(RestClient api, Output out) {
      return table(
          out,
          api.get("/v1/tokens" + (all ? "?all=true" : "")),
          "tokens",
          "No tokens.",
          "id",
          "kind",
          "owner",
          "name",
          "grants",
          "expires");
    }
  }

  @Command(name = "revoke", description = "End a session or token.")
  static final class Revoke extends AccessCall {
    @Parameters(paramLabel = "ID", description = "Its id, as in the list.")
    String id = "";

    @Override
    protected int run(RestClient api, Output out) {
      return done(out, send(api, "DELETE", "/v1/tokens/" + idSegment(id)), "Revoked " + id + ".");
    }
  }
}
