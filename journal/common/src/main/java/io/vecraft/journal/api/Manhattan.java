package io.vecraft.journal.api;

import io.vecraft.proto.journal.CollectionDefinition;

/**
 * The metric {@code l1}. Released clients fail on a description with a metric that they do not
 * know, and on one without a metric, so descriptions have it in a field that they do not read.
 */
public final class Manhattan {
  public static final String NAME = "l1";

  /** The field of a description that has it. */
  public static final String FIELD = "actual_metric";

  private Manhattan() {}

  /** Whether it is the metric of the default vector. */
  public static boolean isChosen(CollectionDefinition definition) {
    return definition.getMetric().equals(NAME);
  }

  /** The metric for released clients: in place of this one, the other whose scores are alike. */
  public static String releasedMetric(CollectionDefinition definition) {
    return isChosen(definition) ? "l2" : definition.getMetric();
  }
}
