package io.vecraft.program.cli.cluster;

import io.vecraft.program.cli.output.Output;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import picocli.CommandLine.Command;

/** Restarts the local cluster without its clients noticing. */
@Command(
    name = "roll",
    mixinStandardHelpOptions = true,
    description =
        "End in order and start again every process but etcd, one after the other; each is ready"
            + " before the next ends, and none ends until it may stop.")
final class ClusterRoll extends ClusterCommand.Action {
  @Override
  void run(LocalCluster cluster, Output out) throws IOException {
    cluster.roll(
        ClusterCommand.START_PATIENCE, name -> out.line("%s is ready again", name), out::line);
  }
}
