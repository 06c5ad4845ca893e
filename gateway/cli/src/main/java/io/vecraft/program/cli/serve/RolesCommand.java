package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.role.JournalRole;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import io.vecraft.program.role.StorageRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that runs a process of a cluster until it is told to end. */
abstract class RolesCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin NodeOptions node = new NodeOptions();

  /**
   * The roles, as the options set them.
   *
   * @param resources takes what is to be closed after the process
   */
  abstract Roles roles(NodeSettings common, CloseStack resources);

  abstract void announce(Output out, Node started);

  @Override
  public final Integer call() throws InterruptedException {
    ServerLog.install();
    NodeSettings common = node.settings();
    var resources = new CloseStack();
    Roles roles;
    Node started;
    try {
      roles = roles(common, resources);
      started = resources.add(Node.start(common, roles));
    } catch (IllegalArgumentException e) {
      throw new UsageException(Optional.ofNullable(e.getMessage()).orElse("bad setting"));
    } catch (VecraftException | StoreException | UncheckedIOException e) {
      leaveForKubernetes(String.valueOf(e.getMessage()));
      throw e;
    }
    Path[] directories =
        Stream.concat(
                roles.journal().map(JournalRole.Settings::directory).stream(),
                roles.storage().map(StorageRole.Settings::directory).stream())
            .toArray(Path[]::new);
    Running running =
        Running.closing(
            directories.length == 0
                ? resources
                : DirectoryWatch.start(directories).guarding(resources));
    announce(new Output(spec.commandLine().getOut()), started);
    return running.await();
  }

  /** Kubernetes puts this file into the Pod's status, from where the operator reports it. */
  private static void leaveForKubernetes(String reason) {
    try {
      Files.writeString(
          Path.of("/dev/termination-log"), reason, StandardOpenOption.TRUNCATE_EXISTING);
    } catch (IOException _) {
      // Elsewhere there is no such file, and the reason is printed anyway.
    }
  }
}
