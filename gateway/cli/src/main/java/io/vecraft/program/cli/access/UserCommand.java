package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manage users, and subjects of issuers. */
@Command(
    name = "user",
    mixinStandardHelpOptions = true,
    description = "Manage users, and subjects of issuers.",
    subcommands = {
      UserCommand.Create.class,
      UserCommand.Change.class,
      UserCommand.Password.class,
      UserCommand.ListAll.class,
      UserCommand.Show.class,
      UserCommand.Delete.class,
      CommandLine.HelpCommand.class
    })
public final class UserCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(name = "create", description = "Create a user with a password, or a subject.")
  static final class Create extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "A login name, or ISSUER:SUBJECT for a subject of an issuer.")
    String name = "";

    @Option(
        names = "--grant",
        split = ",",
        paramLabel = "GRANT",
        description =
            "A role, alone or as ROLE:COLLECTION, ROLE:PREFIX* or ROLE:COLLECTION/TENANT.")
    List<String> grants = List.of();

    @Option(names = "--password-file", paramLabel = "FILE", description = PasswordInput.FILE_HELP)
    Optional<Path> passwordFile = Optional.empty();

    @Option(
        names = "--no-password",
        description = "Create a user that cannot log in, such as an owner of keys.")
    boolean noPassword;

    @Override
    protected int run(RestClient api, Output out) throws IOException {

      boolean subject = name.contains(":");
      if (passwordFile.isPresent() && (noPassword || subject)) {
        throw new UsageException("--password-file is for a user that logs in here");
      }
      requireNew(api, identityPath(name), name);
      ObjectNode body = RestClient.object().put("kind", subject ? "subject" : "user");
      putList(body, "grants", grants);
      if (!subject && !noPassword) {
        body.put("password", PasswordInput.readNew(passwordFile));
      }
      return done(out, send(api, "PUT", identityPath(name), body), "Created " + name + ".");
    }
  }

  @Command(name = "set", description = "Replace the grants of a user, or disable it.")
  static final class Change extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "A login name, or ISSUER:SUBJECT for a subject of an issuer.")
    String name = "";

    @Option(
        names = "--grant",
        split = ",",
        paramLabel = "GRANT",
        description =
            "A role, alone or as ROLE:COLLECTION, ROLE:PREFIX* or ROLE:COLLECTION/TENANT. Replaces all.")
    List<String> grants = List.of();

    @Option(names = "--no-grants", description = "Remove all of its own grants.")
    boolean noGrants;

    @Option(names = "--disable", description = "Refuse it, with its sessions, tokens and keys.")
    boolean disable;

    @Option(names = "--enable", description = "Accept it again.")
    boolean enable;

    @Override
    protected int run(RestClient api, Output out) {

      if (disable && enable) {
        throw new UsageException("--disable and --enable exclude each other");
      }
      ObjectNode body = RestClient.object();
      putList(body, "grants", grants, noGrants);
      if (disable || enable) {
        body.put("disabled", disable);
      }
      requireChange(body);
      var unused = requireKind(api, name, false);
      return done(out, send(api, "PUT", identityPath(name), body), "Changed " + name + ".");
    }
  }

  @Command(name = "password", description = "Set a password, which ends the user's sessions.")
  static final class Password extends AccessCall {
    @Parameters(paramLabel = "NAME", description = "The user.")
    String name = "";

    @Option(names = "--password-file", paramLabel = "FILE", description = PasswordInput.FILE_HELP)
    Optional<Path> passwordFile = Optional.empty();

    @Option(
        names = "--current-password-file",
        paramLabel = "FILE",
        description = "The same for the current password, which a user needs for the own one.")
    Optional<Path> currentFile = Optional.empty();

    @Override
    protected int run(RestClient api, Output out) throws IOException {

      String path = identityPath(name) + "/password";
      ObjectNode body = RestClient.object().put("password", PasswordInput.readNew(passwordFile));
      JsonNode answer;
      try {
        answer = send(api, "PUT", path, body);
      } catch (ApiException e) {
        if (!e.field().equals(Optional.of("current_password"))) {
          throw e;
        }
        body.put("current_password", PasswordInput.read(currentFile, "Current password"));
        answer = send(api, "PUT", path, body);
      }
      return done(out, answer, "Set the password of " + name + ", who has to log in again.");
    }
  }

  @Command(name = "list", description = "Show all users and subjects.")
  static final class ListAll extends AccessCall {

    @Override
    protected int run(RestClient api, Output out) {

      ObjectNode answer = RestClient.object();
      answer
          .putArray("identities")
          .addAll(
              api.get("/v1/identities")
                  .path("identities")
                  .valueStream()
                  .filter(identity -> !identity.path("kind").asText().equals("group"))
                  .toList());
      return table(
          out,
          answer,
          "identities",
          "No users.",
          "name",
          "principal",
          "grants",
          "groups",
          "disabled",
          "managed_by");
    }
  }

  @Command(name = "show", description = "Show a user or subject.")
  static final class Show extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "A login name, or ISSUER:SUBJECT for a subject of an issuer.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {
      return fields(out, requireKind(api, name, false));
    }
  }

  @Command(
      name = "delete",
      description = "Delete a user or subject, and revoke the keys that it owns.")
  static final class Delete extends AccessCall {
    @Parameters(
        paramLabel = "NAME",
        description = "A login name, or ISSUER:SUBJECT for a subject of an issuer.")
    String name = "";

    @Override
    protected int run(RestClient api, Output out) {

      var unused = requireKind(api, name, false);
      return done(out, send(api, "DELETE", identityPath(name)), "Deleted " + name + ".");
    }
  }
}
