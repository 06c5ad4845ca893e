package io.vecraft.program.cli;

import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.inference.model.Precision;
import io.vecraft.program.cli.arguments.ModelArgument;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.ModelDownloads;
import io.vecraft.program.cli.output.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prepares local models on this machine. It needs no server. */
@Command(
    name = "model",
    mixinStandardHelpOptions = true,
    description = "Download a model that embeds texts, or allow it for a data directory.",
    subcommands = {
      ModelCommand.Download.class,
      ModelCommand.Allow.class,
      CommandLine.HelpCommand.class
    })
final class ModelCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  /** What is done with one model. */
  abstract static class Action implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Parameters(
        paramLabel = "MODEL",
        converter = ModelArgument.class,
        description = ModelArgument.FORMS + ".")
    ModelSource model = ModelSource.parse(ModelSource.EXAMPLE);

    @Option(
        names = "--precision",
        paramLabel = "PRECISION",
        description =
            "Choose the weights for float32 or int8, as that setting of a collection does.")
    Optional<String> precision = Optional.empty();

    ModelSource weights() {
      return precision
          .map(text ->
              Precision.of(text)
                  .orElseThrow(() ->
                      new ParameterException(
                          spec.commandLine(), "--precision needs float32 or int8")))
          .map(model::in)
          .orElse(model);
    }
  }

  @Command(
      name = "download",
      mixinStandardHelpOptions = true,
      description = "Download a model into Hugging Face's cache, and print its folder.")
  static final class Download extends Action {
    @Override
    public Integer call() {
      new Output(spec.commandLine().getOut()).line("%s", ModelDownloads.download(weights()));
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "allow",
      mixinStandardHelpOptions = true,
      description =
          "Download a model, and allow it for the single-node server of a data directory, also"
              + " while that runs.")
  static final class Allow extends Action {
    @Option(
        names = "--data",
        paramLabel = "DIR",
        required = true,
        description = "The server's data directory.")
    Path data = Path.of("");

    @Override
    public Integer call() throws IOException {
      ModelDownloads.prepare(weights());
      new AllowedModels(data).add(model);
      new Output(spec.commandLine().getOut()).line("Allowed model %s for %s.", model.name(), data);
      return ExitCodes.OK;
    }
  }
}
