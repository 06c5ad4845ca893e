package io.vecraft.program.cli.connection;

import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that is a client of a server: has its options, and a place to print to. */
@Command(mixinStandardHelpOptions = true)
public abstract class ClientCommand implements Callable<Integer> {
  @Mixin protected Connection connection = new Connection();
  @Spec protected CommandSpec spec = CommandSpec.create();

  /** Does the work; the caller closes the client. */
  protected abstract int run(RestClient api, Output out) throws Exception;

  /** The client to use. */
  protected RestClient open() {
    return connection.open();
  }

  /** The client that {@link #run} gets. */
  RestClient scoped(RestClient api) {
    return api;
  }

  @Override
  public final Integer call() throws Exception {
    try (RestClient api = open()) {
      api.onWarning(
          warning -> commandLine().getErr().println("warning: " + TerminalText.printable(warning)));
      return run(scoped(api), new Output(commandLine().getOut()));
    }
  }

  protected final CommandLine commandLine() {
    return spec.commandLine();
  }
}
