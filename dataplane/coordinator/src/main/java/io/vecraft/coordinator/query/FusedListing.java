package io.vecraft.coordinator.query;

import io.vecraft.index.filter.Filter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A fused list, continued by the other records that its sources find. These count 0 in every
 * source, so the fused scores stay as they are. Like all ties they follow the earlier source.
 *
 * @param fused the candidates
 * @param sources in the order of the tree
 */
record FusedListing(Ranking fused, List<Source> sources) implements Listing {
  /** The fused candidates come first whatever {@code only} says. */
  @Override
  public void read(int depth, Optional<Filter> only, Consumer<Ranking> then) {
    var hits = new LinkedHashMap<String, Candidate>();
    fused.hits().forEach(hit -> hits.put(hit.id(), hit));
    append(0, hits, depth, only, then);
  }

  private void append(
      int source,
      Map<String, Candidate> hits,
      int depth,
      Optional<Filter> only,
      Consumer<Ranking> then) {
    Consumer<Ranking> appended =
        list -> {
          list.hits().forEach(hit -> hits.putIfAbsent(hit.id(), hit.withScore(0)));
          if (list.cut() || source + 1 == sources.size()) {
            then.accept(new Ranking(List.copyOf(hits.values()), list.cut()));
          } else {
            append(source + 1, hits, depth, only, then);
          }
        };
    sources.get(source).read(depth, only, appended);
  }
}
