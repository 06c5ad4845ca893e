package io.vecraft.program.cli.archive;

import io.vecraft.program.assembly.ArchiveClaim;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.DataDirectory;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.serve.KeyFileOption;
import io.vecraft.program.failure.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The commands for the keys and the writer of an archive. */
@Command(
    name = "archive",
    mixinStandardHelpOptions = true,
    description = "Manage the keys of an archive, and which data directory writes to it.",
    subcommands = {
      ArchiveCommand.Claim.class,
      ArchiveCommand.NewIdentity.class,
      ArchiveKeyCommands.Keygen.class,
      ArchiveKeyCommands.Rekey.class,
      CommandLine.HelpCommand.class
    })
public final class ArchiveCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  @Command(
      name = "claim",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Make a data directory the one that is archived at a place.",
        "Use it for a directory that was mistaken for a copy, to settle a fork, or to begin a new"
            + " archive where one has vanished. It deletes nothing, and the server may run."
      })
  static final class Claim implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Option(
        names = "--data",
        required = true,
        paramLabel = "DIR",
        description = "Data directory of a single node, or of any journal node of a cluster.")
    Path data = Path.of("");

    @Option(
        names = "--archive",
        required = true,
        paramLabel = "PLACE",
        description = "The archive, as the server is given it.")
    String place = "";

    @Option(
        names = "--archive-credentials",
        paramLabel = "DIR",
        description = "As for the server. Default: environment, profile or workload identity.")
    Optional<Path> credentials = Optional.empty();

    @Mixin KeyFileOption keys = new KeyFileOption();

    @Option(
        names = "--supersede",
        paramLabel = "ID",
        description =
            "Stop the database ID for good, which has superseded this one or was superseded by it. Its later writes are not merged.")
    Optional<String> rival = Optional.empty();

    @Override
    public Integer call() {
      DataDirectory directory = DataDirectory.of(data);
      var claim = new ArchiveClaim(settings(), directory);
      var out = new Output(spec.commandLine().getOut());
      if (rival.isPresent()) {
        for (String other : claim.supersede(rival.get())) {
          out.line("Database %s takes no more changes once it has reached the archive.", other);
        }
      } else {
        claim.requireNoRival();
      }
      ArchiveClaim.Taken taken = claim.take();
      if (taken.isNew()) {
        out.line("%s had nothing of this database: a new archive begins there.", place);
      }
      taken.previous().ifPresent(other -> out.line("%s is no longer archived there.", other));
      if (taken.fork().isPresent()) {
        out.line("The fork is settled, unless this directory has other records than the archive.");
      }
      out.line(
          "Database %s in %s is archived to %s from its next upload on; see 'vecraft status'.",
          directory.identity().clusterId(), data, place);
      return ExitCodes.OK;
    }

    private ArchiveSettings settings() {
      try {
        return new ArchiveSettings(place, ArchiveSettings.INTERVAL_DEFAULT, credentials)
            .withKeys(keys.file);
      } catch (IllegalArgumentException e) {
        throw new UsageException(String.valueOf(e.getMessage()));
      }
    }
  }

  @Command(
      name = "new-identity",
      mixinStandardHelpOptions = true,
      description = {
        "Make a copy of a data directory a database of its own.",
        "It keeps all data, versions and API keys, and is archived under a new id. Earlier moments"
            + " and snapshots stay with the old id."
      })
  static final class NewIdentity implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Option(
        names = "--data",
        required = true,
        paramLabel = "DIR",
        description = "Data directory of a single node whose server is stopped.")
    Path data = Path.of("");

    @Override
    public Integer call() {
      DataDirectory before = DataDirectory.of(data);
      new Output(spec.commandLine().getOut())
          .line(
              "%s is now database %s. Its earlier moments and snapshots stay with --cluster %s.",
              data, before.withNewIdentity().identity().clusterId(), before.identity().clusterId());
      return ExitCodes.OK;
    }
  }
}
