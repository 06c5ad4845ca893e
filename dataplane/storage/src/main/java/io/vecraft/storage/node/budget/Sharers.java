package io.vecraft.storage.node.budget;

/**
 * The storage nodes that divide the same memory between them.
 *
 * @param processes that they run in, each of which has a heap
 */
public record Sharers(int nodes, int processes) {
  public static final Sharers ALONE = inOneProcess(1);

  public static Sharers inOneProcess(int nodes) {
    return new Sharers(nodes, 1);
  }

  public static Sharers onOneMachine(int nodes) {
    return new Sharers(nodes, nodes);
  }
}
