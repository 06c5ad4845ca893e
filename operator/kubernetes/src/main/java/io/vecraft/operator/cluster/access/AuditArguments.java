package io.vecraft.operator.cluster.access;

import io.vecraft.crd.cluster.AuditSpec;
import io.vecraft.crd.cluster.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The arguments of {@code spec.audit}. Without it there are none, which older images need. */
public final class AuditArguments {
  private AuditArguments() {}

  /** The heads go to the log of the Pod, which is the place outside that Kubernetes collects. */
  public static List<String> ofGateways(ClusterSpec spec) {
    AuditSpec audit = spec.audit();
    if (audit == null) {
      return List.of();
    }
    var all = new ArrayList<String>();
    all.add("--audit=" + audit.level().name().toLowerCase(Locale.ROOT));
    all.add("--audit-mode=" + audit.mode().name().toLowerCase(Locale.ROOT));
    all.add("--audit-heads=-");
    if (audit.query()) {
      all.add("--audit-query");
    }
    return List.copyOf(all);
  }

  public static List<String> ofJournalNodes(ClusterSpec spec) {
    AuditSpec audit = spec.audit();
    return audit == null || audit.keepDays() == null
        ? List.of()
        : List.of("--audit-keep-days=" + audit.keepDays());
  }
}
