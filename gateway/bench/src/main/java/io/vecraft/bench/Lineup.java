package io.vecraft.bench;

import java.util.List;

/**
 * The peers of a comparison, and the turns that each gets. A peer is named as on PyPI; what follows
 * a colon is another way to use that package.
 *
 * @param peers that get a turn in every round; none means all
 * @param once peers that get a turn in the first round only, because a turn takes them long
 */
public record Lineup(int rounds, List<String> peers, List<String> once) {
  /** Those of a comparison's peers that take part. */
  public List<String> among(List<String> known) {
    return known.stream()
        .filter(peer -> peers.isEmpty() || peers.contains(peer) || once.contains(peer))
        .toList();
  }

  public int turns(String name) {
    return once.contains(name) ? 1 : rounds;
  }

  public static String packageOf(String peer) {
    return peer.replaceFirst(":.*", "");
  }
}
