package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.RestClient;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manage groups, whose members share grants. */
@Command(
    name = "group",
    mixinStandardHelpOptions = true,
    description = "Manage groups, whose members share grants.",
    subcommands = {
      GroupCommand.Create.class,
      GroupCommand.Change.class,
      GroupCommand.Add.class,
      GroupCommand.Remove.class,
      GroupCommand.ListAll.class,
      GroupCommand.Show.class,
      GroupCommand.Delete.class,
      CommandLine.HelpCommand.class
    })
public final class GroupCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  private static String memberPath(String group, String member) {
    return "/v1/groups/" + RestClient.encode(group) + "/members/" + RestClient.encode(member);
  }

  @Command(name = "create", description = "Create a group.")
  static final class Create extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "The group; ISSUER/NAME for one that the tokens of an issuer claim.")
    String name = "";

    @Option(
        names = "--grant",
        split = ",",
        paramLabel = "GRANT",
        description =
            "A role, alone or as ROLE:COLLECTION, ROLE:PREFIX* or ROLE:COLLECTION/TENANT.")
    List<String> grants = List.of();

    @Option(
        names = "--member",
        split = ",",
        paramLabel = "NAME",
        description = "A user, or ISSUER:SUBJECT.")
    List<String> members = List.of();

    @Option(
        names = "--owner",
        split = ",",
        paramLabel = "NAME",
        description = "A user who may change its members.")
    List<String> owners = List.of();

    @Override
    protected int run(RestClient api, Output out) {

      requireNew(api, identityPath(name), name);
      ObjectNode body = RestClient.object().put("kind", "group");
      putList(body, "grants", grants);
      putList(body, "members", members);
      putList(body, "owners", owners);
      return done(out, send(api, "PUT", identityPath(name), body), "Created " + name + ".");
    }
  }

  @Command(name = "set", description = "Replace the grants or the owners of a group.")
  static final class Change extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "The group; ISSUER/NAME for one that the tokens of an issuer claim.")
    String name = "";

    @Option(
        names = "--grant",
        split = ",",
        paramLabel = "GRANT",
        description =
            "A role, alone or as ROLE:COLLECTION, ROLE:PREFIX* or ROLE:COLLECTION/TENANT. Replaces all.")
    List<String> grants = List.of();

    @Option(names = "--no-grants", description = "Remove all grants.")
    boolean noGrants;

    @Option(
        names = "--owner",
        split = ",",
        paramLabel = "NAME",
        description = "A user who may change its members. Replaces all.")
    List<String> owners = List.of();

    @Option(names = "--no-owners", description = "Remove all owners.")
    boolean noOwners;

    @Override
    protected int run(RestClient api, Output out) {

      ObjectNode body = RestClient.object();
      putList(body, "grants", grants, noGrants);
      putList(body, "owners", owners, noOwners);
      requireChange(body);
      var unused = requireKind(api, name, true);
      return done(out, send(api, "PUT", identityPath(name), body), "Changed " + name + ".");
    }
  }

  @Command(name = "add", description = "Add a member to a group.")
  static final class Add extends AccessCall {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    String name = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "A user, or ISSUER:SUBJECT.")
    String member = "";

    @Override
    protected int run(RestClient api, Output out) {
      return done(
          out,
          send(api, "PUT", memberPath(name, member)),
          member + " is a member of " + name + ".");
    }
  }

  @Command(name = "remove", description = "Remove a member from a group.")
  static final class Remove extends AccessCall {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The group.")
    String name = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "A user, or ISSUER:SUBJECT.")
    String member = "";

    @Override
    protected int run(RestClient api, Output out) {
      return done(
          out,
          send(api, "DELETE", memberPath(name, member)),
          member + " is no member of " + name + ".");
    }
  }

  @Command(name = "list", description = "Show all groups.")
  static final class ListAll extends AccessCall {

    @Override
    protected int run(RestClient api, Output out) {
      return table(
          out,
          api.get("/v1/identities?kind=group"),
          "identities",
          "No groups.",
          "name",
          "grants",
          "members",
          "owners",
          "managed_by");
    }
  }

  @Command(name = "show", description = "Show a group.")
  static final class Show extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "The group; ISSUER/NAME for one that the tokens of an issuer claim.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {
      return fields(out, requireKind(api, name, true));
    }
  }

  @Command(name = "delete", description = "Delete a group; its members stay.")
  static final class Delete extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "The group; ISSUER/NAME for one that the tokens of an issuer claim.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {

      var unused = requireKind(api, name, true);
      return done(out, send(api, "DELETE", identityPath(name)), "Deleted " + name + ".");
    }
  }
}
