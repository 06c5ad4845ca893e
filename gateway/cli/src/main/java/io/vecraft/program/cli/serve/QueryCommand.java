package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import java.util.Set;
import picocli.CommandLine.Command;

/** Runs a query processor of a cluster. */
@Command(
    name = "query",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a query processor of a cluster: asks the storage nodes and merges.",
    footer = "To send a query tree: vecraft search COLLECTION --query TREE")
public final class QueryCommand extends RolesCommand {
  /** The limits that this process keeps. */
  public static final Set<EngineLimit> LIMITS =
      Set.of(EngineLimit.CACHE_BYTES, EngineLimit.CURSORS, EngineLimit.CURSOR_IDLE_S);

  @Override
  Roles roles(NodeSettings common, CloseStack resources) {
    return Roles.NONE.withQuery(LimitOptions.engine(spec));
  }

  @Override
  void announce(Output out, Node started) {
    out.line("Vecraft query processor %s is ready at %s", node.name, started.address());
  }
}
