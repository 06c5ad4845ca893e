package io.vecraft.program.cli.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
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

/** Manage custom roles, which are sets of permissions. */
@Command(
    name = "role",
    mixinStandardHelpOptions = true,
    description = "Manage custom roles, which are sets of permissions.",
    subcommands = {
      RoleCommand.Create.class,
      RoleCommand.Change.class,
      RoleCommand.ListAll.class,
      RoleCommand.Show.class,
      RoleCommand.Delete.class,
      CommandLine.HelpCommand.class
    })
public final class RoleCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  private static String path(String role) {
    return "/v1/roles/" + RestClient.encode(role);
  }

  private static JsonNode filter(String text) {
    try {
      return RestClient.JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UsageException("--read-filter is not JSON: " + e.getOriginalMessage());
    }
  }

  @Command(name = "create", description = "Create a role.")
  static final class Create extends AccessCall {
    @Parameters(paramLabel = "NAME", description = "The role.")
    String name = "";

    @Option(
        names = "--permission",
        split = ",",
        required = true,
        paramLabel = "PERMISSION",
        description = "Such as records.read; role show admin lists all.")
    List<String> permissions = List.of();

    @Option(
        names = "--read-filter",
        paramLabel = "JSON",
        description =
            "The only records that it may read; values may be $user, $groups and $tenant.")
    Optional<String> readFilter = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) {

      ObjectNode body = RestClient.object();
      putList(body, "permissions", permissions);
      readFilter.ifPresent(text -> body.set("read_filter", filter(text)));
      requireNew(api, path(name), "role " + name);
      return done(out, send(api, "PUT", path(name), body), "Created " + name + ".");
    }
  }

  @Command(name = "set", description = "Replace the permissions or the filter of a role.")
  static final class Change extends AccessCall {
    @Parameters(paramLabel = "NAME", description = "The role.")
    String name = "";

    @Option(
        names = "--permission",
        split = ",",
        paramLabel = "PERMISSION",
        description = "Such as records.read. Replaces all.")
    List<String> permissions = List.of();

    @Option(
        names = "--read-filter",
        paramLabel = "JSON",
        description = "The only records that it may read.")
    Optional<String> readFilter = Optional.empty();

    @Option(names = "--no-read-filter", description = "Let it read all records.")
    boolean noFilter;

    @Override
    protected int run(RestClient api, Output out) {

      if (noFilter && readFilter.isPresent()) {
        throw new UsageException("--read-filter and --no-read-filter exclude each other");
      }
      ObjectNode changes = RestClient.object();
      putList(changes, "permissions", permissions);
      readFilter.ifPresent(text -> changes.set("read_filter", filter(text)));
      if (!noFilter) {
        requireChange(changes);
      }
      // The route replaces a role, and a filter that is left out must not be lifted.
      ObjectNode body = api.get(path(name)).deepCopy();
      body.retain(noFilter ? List.of("permissions") : List.of("permissions", "read_filter"));
      body.setAll(changes);
      return done(out, send(api, "PUT", path(name), body), "Changed " + name + ".");
    }
  }

  @Command(name = "list", description = "Show the predefined and the custom roles.")
  static final class ListAll extends AccessCall {

    @Override
    protected int run(RestClient api, Output out) {
      return table(
          out,
          api.get("/v1/roles"),
          "roles",
          "No roles.",
          "name",
          "predefined",
          "read_filter",
          "managed_by",
          "permissions");
    }
  }

  @Command(name = "show", description = "Show a role.")
  static final class Show extends AccessCall {
    @Parameters(paramLabel = "NAME", description = "The role.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {
      return fields(out, api.get(path(name)));
    }
  }

  @Command(name = "delete", description = "Delete a role that is not granted.")
  static final class Delete extends AccessCall {
    @Parameters(paramLabel = "NAME", description = "The role.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {
      return done(out, send(api, "DELETE", path(name)), "Deleted " + name + ".");
    }
  }
}
