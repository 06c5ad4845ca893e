package io.vecraft.coordinator.query;

import io.vecraft.proto.query.Fuse;
import io.vecraft.proto.query.Options;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Fuses the lists of other nodes, each merged over all shards.
 *
 * @param options its {@code candidates} cut the fused list
 * @param nodes one or more
 * @param fusion has a weight for each
 */
record FuseNode(Options options, List<Node> nodes, Fusion fusion, PendingCandidates pending)
    implements Node {
  @Override
  public void rank(Consumer<Ranking> then) {
    var lists = new TreeMap<Integer, Ranking>();
    for (int i = 0; i < nodes.size(); i++) {
      int position = i;
      nodes
          .get(i)
          .rank(list -> {
            lists.put(position, asFused(nodes.get(position), list));
            if (lists.size() == nodes.size()) {
              fuse(List.copyOf(lists.values()), then);
            }
          });
    }
  }

  /** The score of a distance is not linear in it, so it has another distribution. */
  private Ranking asFused(Node node, Ranking list) {
    return fusion.method() == Fuse.Method.DBSF_SUM && node.hasDistances()
        ? new Ranking(
            list.hits().stream().map(hit -> hit.withScore(-hit.distance())).toList(), list.cut())
        : list;
  }

  private void fuse(List<Ranking> lists, Consumer<Ranking> then) {
    var inputs = new ArrayList<Fusion.Input>();
    boolean cut = lists.stream().anyMatch(Ranking::cut);
    for (Ranking list : lists) {

      Fusion.Extent extent = list.cut() ? Fusion.Extent.BEST : nodes.get(inputs.size()).extent();
      inputs.add(new Fusion.Input(list.hits(), extent));
    }
    if (nodes.stream().anyMatch(PendingCandidates::areMissedBy)) {
      pending.fuse(fusion, nodes, inputs, hits -> then.accept(ranking(hits, cut)));
    } else {
      then.accept(ranking(fusion.fuse(inputs), cut));
    }
  }

  private Ranking ranking(List<Candidate> hits, boolean cut) {
    hits.removeIf(hit -> !options.admits(hit));
    return new Ranking(hits, cut).first(options.candidates()).reportedAs(options.name());
  }

  @Override
  public Fusion.Extent extent() {
    return Fusion.Extent.ALL;
  }

  @Override
  public List<Source> openSources() {
    List<List<Source>> sources = nodes.stream().map(Node::openSources).toList();
    boolean hasThreshold = options.minScore() != Float.NEGATIVE_INFINITY;
    return options.bounded() || hasThreshold || sources.stream().anyMatch(List::isEmpty)
        ? List.of()
        : sources.stream().flatMap(List::stream).toList();
  }
}
