package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.SavedLogin;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a session, and saves it for later commands. */
@Command(name = "login", description = "Log in with a password; later commands use the session.")
public final class LoginCommand extends AccessCall {
  @Parameters(paramLabel = "NAME", description = "The user.")
  String name = "";

  @Option(names = "--password-file", paramLabel = "FILE", description = PasswordInput.FILE_HELP)
  Optional<Path> passwordFile = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "How long the session lasts, from 1m to 12h. Default: 12h.")
  Optional<String> ttl = Optional.empty();

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    ObjectNode body = RestClient.object().put("name", name);
    ttl.ifPresent(text -> body.put("ttl_s", seconds("--ttl", text)));
    body.put("password", PasswordInput.read(passwordFile, "Password"));
    JsonNode session;
    try {
      session = api.post("/v1/sessions", body);
    } catch (ApiException e) {
      // The usual message of this status asks for an API key.
      throw e.status() == 401
          ? new ApiException(401, e.code(), "the name or the password is wrong", "", e.requestId())
          : e;
    }
    Instant expires = Instant.parse(session.path("expires").asText());
    new SavedLogin(session.path("id").asText(), session.path("token").asText(), expires)
        .save(api.endpoint());
    if (connection.hasCredential()) {
      commandLine()
          .getErr()
          .println("warning: a key or token is set, and counts before this login");
    }
    return done(
        out,
        session,
        "Logged in as %s until %s.".formatted(name, expires.truncatedTo(ChronoUnit.SECONDS)));
  }
}
