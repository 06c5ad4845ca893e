package io.vecraft.operator.cluster.layout;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.operator.apply.Labels;
import java.util.Optional;

/**
 * Dedicated storage nodes of a collection, in addition to the shared ones.
 *
 * @param name of the resource of the collection, and of the pool in the engine
 */
public record Pool(String name) implements PodGroup {
  private static final String PREFIX = Component.STORAGE.text() + "-";

  @Override
  public String text() {
    return PREFIX + name;
  }

  @Override
  public Component component() {
    return Component.STORAGE;
  }

  /** The pool whose nodes are in a set; empty for any other set. */
  public static Optional<Pool> of(StatefulSet set) {
    return Optional.ofNullable(set.getMetadata().getLabels())
        .map(labels -> labels.get(Labels.COMPONENT))
        .filter(text -> text.startsWith(PREFIX))
        .map(text -> new Pool(text.substring(PREFIX.length())));
  }
}
