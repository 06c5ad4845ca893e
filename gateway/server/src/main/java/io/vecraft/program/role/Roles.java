package io.vecraft.program.role;

import io.vecraft.common.tls.ProcessRole;
import io.vecraft.control.Control;
import io.vecraft.edge.GatewayConfig;
import io.vecraft.program.assembly.EngineLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The roles of one process, each with its settings.
 *
 * @param query the limits that are not at their defaults
 */
public record Roles(
    Optional<JournalRole.Settings> journal,
    Optional<Control.Settings> control,
    Optional<StorageRole.Settings> storage,
    Optional<Map<EngineLimit, Long>> query,
    Optional<GatewayConfig> gateway) {
  public static final Roles NONE =
      new Roles(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  public Roles with(JournalRole.Settings settings) {
    return new Roles(Optional.of(settings), control, storage, query, gateway);
  }

  public Roles with(Control.Settings settings) {
    return new Roles(journal, Optional.of(settings), storage, query, gateway);
  }

  public Roles with(StorageRole.Settings settings) {
    return new Roles(journal, control, Optional.of(settings), query, gateway);
  }

  public Roles withQuery(Map<EngineLimit, Long> limits) {
    return new Roles(journal, control, storage, Optional.of(limits), gateway);
  }

  public Roles with(GatewayConfig settings) {
    return new Roles(journal, control, storage, query, Optional.of(settings));
  }

  /** In the order in which they start. */
  List<ProcessRole> all() {
    var all = new ArrayList<ProcessRole>();
    journal.ifPresent(_ -> all.add(ProcessRole.JOURNAL));
    control.ifPresent(_ -> all.add(ProcessRole.CONTROL));
    storage.ifPresent(_ -> all.add(ProcessRole.STORAGE));
    query.ifPresent(_ -> all.add(ProcessRole.QUERY));
    gateway.ifPresent(_ -> all.add(ProcessRole.GATEWAY));
    return List.copyOf(all);
  }

  /** Whether several roles share the process. */
  boolean areSeveral() {
    return all().size() > 1;
  }
}
