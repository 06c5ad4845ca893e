package io.vecraft.program.cli.serve;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of every command that opens an archive. */
public final class KeyFileOption {

  /** For groups of options, which take no mixin. */
  public static final String NAME = "--archive-key-file";

  public static final String HELP = "Keys of an encrypted archive, from 'vecraft archive keygen'.";

  @Option(names = NAME, paramLabel = "FILE", description = HELP)
  public Optional<Path> file = Optional.empty();
}
