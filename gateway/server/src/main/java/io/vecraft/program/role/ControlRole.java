package io.vecraft.program.role;

import io.vecraft.common.tls.ProcessRole;
import io.vecraft.control.Control;
import io.vecraft.control.ControllerContext;
import io.vecraft.edge.admin.Health;
import java.util.List;
import java.util.Optional;

/** Lets a process stand for election as the {@link Control} of its cluster. */
final class ControlRole {
  private ControlRole() {}

  static void start(Node node, Control.Settings settings) {
    var around =
        new ControllerContext(
            node.settings().name(), node.meta(), node.channels(), node.time(), Optional.empty());
    ClusterClient cluster = node.cluster();
    Control control =
        node.add(
            Control.start(
                around, settings, cluster.record(), cluster.journal(), cluster.catalog()));
    ControlMetrics.register(node.metrics(), control);
    node.servePage("/placement", () -> PlacementText.of(control.observed()));
    node.report(ProcessRole.CONTROL, List.of(answered(control)));
    node.register(ProcessRole.CONTROL, node.address());
  }

  /** Without the metadata store nobody can lead. */
  private static Health.Check answered(Control control) {
    return new Health.Check(
        "etcd",
        () ->
            control.isAnswered()
                ? Optional.empty()
                : Optional.of("the metadata store does not answer"));
  }
}
