package io.vecraft.program.cli.cluster;

import io.vecraft.journal.catalog.NodePool;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.local.LocalCluster;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Adds a process to the local cluster. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    description =
        "Add a storage node, start it and wait until it is ready; or a spare journal node. A compact cluster gets two nodes, or one spare.")
final class ClusterAdd extends ClusterCommand.Action {
  @Option(
      names = "--journal",
      description = "A journal node, which gets the place of one that is gone or leaves.")
  boolean journal;

  @Option(
      names = "--pool",
      paramLabel = "NAME",
      defaultValue = NodePool.SHARED,
      description = "Pool that the node is in. Default: ${DEFAULT-VALUE}.")
  String pool = NodePool.SHARED;

  @Override
  void run(LocalCluster cluster, Output out) throws IOException {
    if (cluster.isCompact() && !pool.equals(NodePool.SHARED)) {
      throw new UsageException("--pool: the nodes of a compact cluster are all in the shared pool");
    }
    if (cluster.isCompact() && !journal) {
      grow(cluster, out);
      return;
    }

    String name = journal ? cluster.addJournal(pool) : cluster.addStorage(pool);
    cluster.start(name);
    if (journal && pool.equals(NodePool.SHARED)) {
      out.line("%s is a spare, and ready once it has a place", name);
      return;
    }
    cluster.awaitReady(name, ClusterCommand.START_PATIENCE);
    out.line("%s is ready", name);
  }

  /** The journal grows by two nodes at once. */
  private static void grow(LocalCluster cluster, Output out) throws IOException {
    List<String> names = cluster.grow();
    cluster.start();
    for (String name : names) {
      cluster.awaitReady(name, ClusterCommand.START_PATIENCE);
      out.line("%s is ready", name);
    }
  }
}
