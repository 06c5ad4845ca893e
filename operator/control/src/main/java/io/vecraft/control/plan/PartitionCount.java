package io.vecraft.control.plan;

import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.PartitionGrowth;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.LeavingNode;
import java.util.List;
import java.util.OptionalInt;

/**
 * How many DATA partitions a cluster of some size is to have. A journal node reads a partition once
 * for each storage node with a shard in it, so more storage nodes want more partitions. Beyond two
 * for each journal node they only cost memory and disk. Each data node adds a disk, and so a
 * partition. Pure.
 */
public final class PartitionCount {
  private static final int STORAGE_NODES_EACH = 2;
  private static final int MOST_PER_JOURNAL_NODE = 2;

  /** A smaller cluster keeps what it was created with. */
  private static final int STORAGE_NODES_MIN = 6;

  private PartitionCount() {}

  /** The least for so many nodes. */
  public static int atLeast(int storageNodes, int journalNodes, int dataNodes) {
    int forReaders =
        storageNodes < STORAGE_NODES_MIN
            ? 1
            : Math.min(storageNodes / STORAGE_NODES_EACH, journalNodes * MOST_PER_JOURNAL_NODE);
    return Math.min(Math.max(forReaders, dataNodes), Partitions.MAX_DATA_PARTITIONS);
  }

  /** How many to want next; empty if there are enough, or while some are being created. */
  public static OptionalInt next(
      Catalog catalog, List<ObservedNode> nodes, int journalNodes, int dataNodes) {
    List<String> leaving =
        catalog.cluster().getLeavingList().stream().map(LeavingNode::getNode).toList();
    long staying = nodes.stream().filter(n -> n.isHere() && !leaving.contains(n.name())).count();
    int open = catalog.partitions().dataPartitions();
    int next =
        Math.min(atLeast((int) staying, journalNodes, dataNodes), open + PartitionGrowth.STEP_MAX);
    return next > open && catalog.partitionsWanted().dataPartitions() == open
        ? OptionalInt.of(next)
        : OptionalInt.empty();
  }
}
