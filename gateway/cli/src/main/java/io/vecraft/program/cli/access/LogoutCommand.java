package io.vecraft.program.cli.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.connection.SavedLogin;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Ends the saved session. */
@Command(name = "logout", description = "End the session of login, and the tokens that it made.")
public final class LogoutCommand extends AccessCall {
  @Override
  protected RestClient open() {
    return connection.openWithLogin();
  }

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    Optional<SavedLogin> login = SavedLogin.of(api.endpoint());
    if (login.isPresent()) {
      try {
        var unused = send(api, "DELETE", "/v1/tokens/" + RestClient.encode(login.get().id()));
      } catch (ApiException e) {
        // A session that is refused has ended already. After another error it may still be valid.
        if (e.status() != 401) {
          throw e;
        }
      }
    }
    SavedLogin.forget(api.endpoint());
    ObjectNode answer = RestClient.object().put("outcome", login.isPresent() ? "revoked" : "none");
    return done(
        out,
        answer,
        login.isPresent() ? "Logged out." : "Not logged in at " + api.endpoint() + ".");
  }
}
