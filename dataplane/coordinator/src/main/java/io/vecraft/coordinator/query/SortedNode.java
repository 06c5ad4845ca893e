package io.vecraft.coordinator.query;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The first records in the order of fields, each once and with the score 1.
 *
 * @param options as of every node
 * @param from gives the records; without it, all that pass the filter
 * @param order of the records
 * @param tree has the examples, which are left out
 */
record SortedNode(Options options, Optional<Node> from, Order order, TreeState tree)
    implements Node {
  @Override
  public void rank(Consumer<Ranking> then) {
    Consumer<Ranking> sorted = list -> then.accept(scored(list));
    if (from.isPresent()) {
      from.get().rank(list -> SortedListing.sort(list, order, tree.rounds(), sorted));
    } else {
      new SortedListing(options.filter(), Optional.empty(), order, tree.rounds())
          .read(options.candidates() + tree.examples().size(), Optional.empty(), sorted);
    }
  }

  /** A record that the order repeats uses up as many of the candidates. */
  private Ranking scored(Ranking list) {
    Set<String> seen = new HashSet<>();
    List<Candidate> hits =
        list.hits().stream()
            .filter(hit -> !tree.examples().contains(hit.id()))
            .limit(options.candidates())
            .filter(hit -> seen.add(hit.id()))
            .map(hit -> new Candidate(hit.id(), 1, hit.scores()))
            .toList();
    return new Ranking(hits, list.cut() || list.hits().size() > options.candidates())
        .reportedAs(options.name());
  }
}
