package io.vecraft.program.cli.serve;

import io.vecraft.common.Deadline;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.standalone.Lingering;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and ends the servers that scripts have started for their folders. */
@Command(
    name = "folder",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "List and stop the servers that vecraft.connect(FOLDER) has started.",
    subcommands = CommandLine.HelpCommand.class)
public final class FolderCommand implements Runnable {
  private static final long END_LIMIT_MS = 30_000;
  private static final long LOOK_MS = 20;

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List your servers of folders on this machine: in use, or lingering.")
  void list() {
    List<List<String>> rows =
        Lingering.servers().stream()
            .map(s ->
                List.of(
                    "" + s.process().pid(), s.lingers() ? "lingering" : "in use", "" + s.folder()))
            .toList();
    new Output(spec.commandLine().getOut()).table(List.of("PID", "STATE", "FOLDER"), rows);
  }

  @Command(
      name = "stop",
      mixinStandardHelpOptions = true,
      description = "End servers that linger. One that is in use stays, with exit code 4.")
  int stop(
      @Parameters(paramLabel = "FOLDER", arity = "0..*", description = "Default: all.")
          @Nullable List<Path> folders)
      throws IOException, InterruptedException {
    List<Path> named = new ArrayList<>();
    for (Path folder : Objects.requireNonNullElse(folders, List.<Path>of())) {
      named.add(folder.toRealPath());
    }
    var out = new Output(spec.commandLine().getOut());
    int code = ExitCodes.OK;
    for (Lingering.Server server : Lingering.servers()) {
      if (!named.isEmpty() && !named.contains(server.folder())) {
        continue;
      }
      if (server.lingers()) {
        server.process().destroy();
        awaitEnd(server.process());
        out.line("Stopped the server of %s.", server.folder());
      } else {
        spec.commandLine()
            .getErr()
            .printf(
                "error: the server of %s is in use; close the programs that are connected to it%n",
                server.folder());
        code = ExitCodes.CONFLICT;
      }
    }
    return code;
  }

  /** A process that has ended loses its arguments, also where no parent collects it. */
  private static void awaitEnd(ProcessHandle process) throws IOException, InterruptedException {
    Deadline limit = Deadline.afterMillis(END_LIMIT_MS);
    while (process.info().arguments().isPresent()) {
      if (limit.remainingNanos() <= 0) {
        throw new IOException(
            "process %d has not ended after %d s; end it with kill -9"
                .formatted(process.pid(), END_LIMIT_MS / 1_000));
      }
      Thread.sleep(LOOK_MS);
    }
  }
}
