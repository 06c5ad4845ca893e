package io.vecraft.program.cli.serve;

import io.vecraft.common.CloseStack;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.role.Node;
import io.vecraft.program.role.NodeSettings;
import io.vecraft.program.role.Roles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a gateway of a cluster. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a gateway of a cluster: REST and gRPC for clients.")
public final class GatewayCommand extends RolesCommand {
  @Mixin GatewayOptions gateway = new GatewayOptions();

  @Override
  Roles roles(NodeSettings common, CloseStack resources) {
    GatewayConfig config = gateway.settings(spec, resources);
    return Roles.NONE.with(config);
  }

  @Override
  void announce(Output out, Node started) {
    gateway.announce(out, started.gateway().orElseThrow());
  }
}
