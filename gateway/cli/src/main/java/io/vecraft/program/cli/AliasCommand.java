package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Aliases of collections. */
@Command(
    name = "alias",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Give collections further names, which can move to another collection.",
    subcommands = {
      AliasCommand.SetAlias.class,
      AliasCommand.ListAll.class,
      AliasCommand.Remove.class,
      CommandLine.HelpCommand.class
    })
final class AliasCommand implements Runnable {
  private static final String PATH = "/v1/aliases";

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(
      name = "set",
      description =
          "Create an alias, or move it to another collection at one moment for all clients.")
  static final class SetAlias extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ALIAS", description = "The name that clients use.")
    String alias = "";

    @Parameters(index = "1", paramLabel = "COLLECTION", description = "What it stands for.")
    String collection = "";

    @Override
    protected int run(RestClient api, Output out) {
      ObjectNode body = RestClient.object();
      body.putArray("actions").addObject().put("set", alias).put("collection", collection);
      JsonNode answer = api.post(PATH, body);
      if (connection.json) {
        out.json(answer);
      } else {
        out.line("Alias %s stands for collection %s.", alias, collection);
      }
      return ExitCodes.OK;
    }
  }

  @Command(name = "list", description = "List the aliases with their collections.")
  static final class ListAll extends ClientCommand {
    @Override
    protected int run(RestClient api, Output out) {
      JsonNode answer = api.get(PATH);
      if (connection.json) {
        out.json(answer);
      } else if (answer.path("aliases").isEmpty()) {
        out.line("No aliases.");
      } else {
        out.objects(answer.path("aliases"));
      }
      return ExitCodes.OK;
    }
  }

  @Command(name = "remove", description = "Remove aliases; their collections stay.")
  static final class Remove extends ClientCommand {
    @Parameters(arity = "1..*", paramLabel = "ALIAS", description = "Their names.")
    List<String> aliases = List.of();

    @Override
    protected int run(RestClient api, Output out) {
      ObjectNode body = RestClient.object();
      ArrayNode actions = body.putArray("actions");
      aliases.forEach(alias -> actions.addObject().put("remove", alias));
      JsonNode answer = api.post(PATH, body);
      if (connection.json) {
        out.json(answer);
      } else {
        out.line("Removed: %s", String.join(", ", aliases));
      }
      return ExitCodes.OK;
    }
  }
}
