package io.vecraft.program.cli.access;

import io.vecraft.program.cli.connection.ClientCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Opens the console, signed in by a code that is valid once. */
@Command(
    name = "console",
    description = "Open the console in a browser, signed in with your rights, and print its link.")
public final class ConsoleCommand extends ClientCommand {
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  @Option(
      names = "--no-browser",
      description = "Only print the link. Environment BROWSER names the program that opens it.")
  boolean noBrowser;

  @Override
  protected int run(RestClient api, Output out) throws IOException {
    boolean hasCredential = api.get("/v1/whoami").has("credential_id");
    if (api.probe("/console/about.json") == NOT_FOUND) {
      note(
          "error: %s has no console: it runs with --no-console, or is of an earlier release"
              .formatted(api.endpoint()));
      return ExitCodes.NOT_FOUND;
    }
    Optional<String> code = hasCredential ? code(api) : Optional.empty();
    String link = api.endpoint() + "/" + code.map("#code="::concat).orElse("");
    if (connection.json) {
      out.json(RestClient.object().put("url", link));
    } else {
      out.line("%s", link);
    }
    code.ifPresent(_ -> note("The link signs in once, within 5 minutes."));
    if (!noBrowser) {
      browse(link);
    }
    return ExitCodes.OK;
  }

  private Optional<String> code(RestClient api) {
    try {
      return Optional.of(
          api.send(RestClient.Call.of("POST", "/v1/codes")).body().path("code").asText());
    } catch (ApiException e) {
      if (e.status() != FORBIDDEN) {
        throw e;
      }
      note("A token cannot sign a browser in: paste it into the page.");
      return Optional.empty();
    }
  }

  private void browse(String link) {
    String program =
        Optional.ofNullable(System.getenv("BROWSER"))
            .filter(name -> !name.isBlank())
            .orElse(System.getProperty("os.name").startsWith("Mac") ? "open" : "xdg-open");
    try {
      // It is not awaited, because a browser that was not running stays in the foreground.
      new ProcessBuilder(program, link)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      note("No browser was started, because " + program + " cannot be run: open the link.");
    }
  }

  private void note(String text) {
    commandLine().getErr().println(text);
  }
}
