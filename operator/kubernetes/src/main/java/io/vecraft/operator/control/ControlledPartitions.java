package io.vecraft.operator.control;

import io.vecraft.control.EmbeddedController;

/** What the controller adds to the journal by itself. */
public final class ControlledPartitions {
  private ControlledPartitions() {}

  /** The data partitions that a cluster of so many nodes comes to have at least. */
  public static int atLeast(int storageNodes, int journalNodes, int dataNodes) {
    return EmbeddedController.dataPartitions(storageNodes, journalNodes, dataNodes);
  }
}
