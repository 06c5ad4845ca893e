package io.vecraft.operator.cluster.layout;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.engine.Gateway;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Journal nodes in addition to the shared ones.
 *
 * @param partition to which they are dedicated; empty for the data nodes
 */
public record JournalPool(OptionalInt partition) implements PodGroup {
  /** The data nodes, which share the data partitions. */
  public static final JournalPool DATA = new JournalPool(OptionalInt.empty());

  private static final String PREFIX = Component.JOURNAL.text() + "-p";

  /** The dedicated nodes of a partition. */
  public JournalPool(int partition) {
    this(OptionalInt.of(partition));
  }

  @Override
  public String text() {
    return partition.isPresent()
        ? PREFIX + partition.getAsInt()
        : Component.JOURNAL.text() + "-" + name();
  }

  @Override
  public Component component() {
    return Component.JOURNAL;
  }

  /** Name of the pool in the engine. */
  public String name() {
    return partition.isPresent() ? Gateway.poolOf(partition.getAsInt()) : Gateway.DATA_POOL;
  }

  /** The pool whose nodes are in a set; empty for any other set. */
  public static Optional<JournalPool> of(StatefulSet set) {
    return Optional.ofNullable(set.getMetadata().getLabels())
        .map(labels -> labels.get(Labels.COMPONENT))
        .filter(text -> text.startsWith(PREFIX) || text.equals(DATA.text()))
        .map(text ->
            text.equals(DATA.text())
                ? DATA
                : new JournalPool(Integer.parseInt(text.substring(PREFIX.length()))));
  }
}
