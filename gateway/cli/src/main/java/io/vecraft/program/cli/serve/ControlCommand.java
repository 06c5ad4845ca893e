package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a control process of a cluster. */
@Command(
    name = "control",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Run a control process of a cluster: places the replicas of shards on storage nodes, and"
            + " replaces lost ones. Of several control processes one is elected.")
public final class ControlCommand extends RolesCommand {
  @Mixin ControlOptions control = new ControlOptions();

  @Override
  Roles roles(NodeSettings common, CloseStack resources) {
    return Roles.NONE.with(control.settings(common));
  }

  @Override
  void announce(Output out, Node started) {
    out.line("Vecraft control process %s is ready at %s", node.name, started.address());
  }
}
