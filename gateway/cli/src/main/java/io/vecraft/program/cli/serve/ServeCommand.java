package io.vecraft.program.cli.serve;

import com.google.common.collect.Sets;
import io.vecraft.common.CloseStack;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a process of a cluster with any set of roles. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Run a process of a cluster with several roles, by default with all. It takes the options"
            + " of their commands, and ignores those of a role that it does not have.")
public final class ServeCommand extends RolesCommand {
  /** The limits that this process keeps, besides those of a gateway. */
  public static final Set<EngineLimit> LIMITS =
      Stream.of(JournalServeCommand.LIMITS, StorageCommand.LIMITS, QueryCommand.LIMITS)
          .flatMap(Set::stream)
          .collect(Sets.toImmutableEnumSet());

  enum Role {
    JOURNAL,
    STORAGE,
    QUERY,
    GATEWAY,
    CONTROL
  }

  @Option(
      names = "--roles",
      split = ",",
      paramLabel = "ROLE",
      defaultValue = "journal,storage,query,gateway,control",
      description =
          "Its roles, separated by commas. The storage node is called NAME-storage. Default:"
              + " ${DEFAULT-VALUE}.")
  Set<Role> wanted = Set.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where the roles journal and storage keep their folders of those names.")
  Optional<Path> data = Optional.empty();

  @Mixin JournalOptions journal = new JournalOptions();
  @Mixin StorageOptions storage = new StorageOptions();
  @Mixin GatewayOptions gateway = new GatewayOptions();
  @Mixin ControlOptions control = new ControlOptions();

  @Override
  Roles roles(NodeSettings common, CloseStack resources) {
    if (wanted.isEmpty()) {
      throw new UsageException("--roles needs at least one role");
    }
    Map<EngineLimit, Long> limits = LimitOptions.engine(spec);
    Roles roles = Roles.NONE;
    if (wanted.contains(Role.JOURNAL)) {
      roles =
          roles.with(
              journal.settings(
                  DataLayout.COMPACT.journalIn(dataOf("journal")), NodePool.SHARED, limits));
    }
    if (wanted.contains(Role.STORAGE)) {
      // Draining the name of the process would replace its journal node too.
      roles =
          roles.with(
              storage.settings(
                  node.name + "-storage",
                  dataOf("storage").resolve("storage"),
                  NodePool.SHARED,
                  journal.archive.settings(),
                  journal.restore.settings().map(Past::archive),
                  limits));
    }
    if (wanted.contains(Role.QUERY)) {
      roles = roles.withQuery(limits);
    }
    if (wanted.contains(Role.CONTROL)) {
      roles = roles.with(control.settings(common));
    }
    if (wanted.contains(Role.GATEWAY)) {
      roles = roles.with(gateway.settings(spec, resources));
    }
    return roles;
  }

  private Path dataOf(String role) {
    return data.orElseThrow(() -> new UsageException("the role " + role + " needs --data"));
  }

  @Override
  void announce(Output out, Node started) {
    started
        .gateway()
        .ifPresentOrElse(
            opened -> gateway.announce(out, opened),
            () -> out.line("Vecraft process %s is ready at %s", node.name, started.address()));
  }
}
