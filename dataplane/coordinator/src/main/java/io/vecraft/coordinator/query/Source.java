package io.vecraft.coordinator.query;

import io.vecraft.index.filter.Filter;
import io.vecraft.index.vector.Metric;
import io.vecraft.proto.query.Options;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.WireFilters;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A leaf of a tree: it searches every shard, and merges their lists. */
final class Source implements Node, Listing {
  /** What a source searches for. */
  interface Search {
    /** Asks every shard for its best records. */
    void ask(int limit, Optional<FilterNode> filter, Consumer<List<TaskResult>> then);

    /** As {@link Node#extent}. */
    Fusion.Extent extent();
  }

  private final Options options;
  private final Search search;
  private final TreeState tree;
  private boolean hasFound;
  private long pending;

  Source(Options options, Search search, TreeState tree) {
    this.options = options;
    this.search = search;
    this.tree = tree;
  }

  /** Both filters, if there are two. */
  static Optional<Filter> both(Optional<Filter> first, Optional<Filter> second) {
    return first.isPresent() && second.isPresent()
        ? Optional.of(new Filter.And(List.of(first.get(), second.get())))
        : first.or(() -> second);
  }

  Search search() {
    return search;
  }

  private Optional<Metric> metric() {
    return search instanceof VectorSearch nearest ? nearest.vector().metric() : Optional.empty();
  }

  /** The records that its last search has missed, because they wait for their vectors. */
  long pending() {
    return pending;
  }

  /** Whether a shard has returned a record so far. */
  boolean hasFound() {
    return hasFound;
  }

  @Override
  public Options options() {
    return options;
  }

  @Override
  public void rank(Consumer<Ranking> then) {
    read(options.candidates(), Optional.empty(), then);
  }

  @Override
  public void read(int depth, Optional<Filter> only, Consumer<Ranking> then) {
    // Dropping the examples afterwards spares the search a filter.
    int limit = depth + tree.examples().size();
    search.ask(
        limit,
        both(options.filter(), only).map(WireFilters::toWire),
        results -> {
          List<Candidate> hits = Candidate.merged(results, options.name(), metric());
          hasFound |= !hits.isEmpty();
          if (only.isEmpty()) {
            pending = 0;
            for (TaskResult result : results) {
              pending += result.getRanked().getPending();
            }
          }
          hits.removeIf(hit -> !options.admits(hit));
          boolean cut = hits.size() >= limit;
          if (!tree.examples().isEmpty()) {
            hits.removeIf(hit -> tree.examples().contains(hit.id()));
          }
          then.accept(new Ranking(hits, cut).first(depth));
        });
  }

  @Override
  public List<Source> openSources() {
    return options.bounded() ? List.of() : List.of(this);
  }

  @Override
  public Fusion.Extent extent() {
    return search.extent();
  }

  @Override
  public boolean hasDistances() {
    return search instanceof VectorSearch nearest && nearest.vector().hasDistances();
  }

  @Override
  public boolean scoresBy(String vector) {
    return search instanceof VectorSearch nearest && nearest.vector().scoresBy(vector);
  }
}
