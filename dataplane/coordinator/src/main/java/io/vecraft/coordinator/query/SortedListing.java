package io.vecraft.coordinator.query;

import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.Matches;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.storage.read.WireFilters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All records that match, ordered by fields and then by id.
 *
 * @param filter of the records
 * @param text the words that they must have
 * @param order of the records
 * @param rounds asks the shards
 */
record SortedListing(Optional<Filter> filter, Optional<TextQuery> text, Order order, Rounds rounds)
    implements Listing {

  static Matches matches(Optional<Filter> filter, Optional<TextQuery> text) {
    var matches = Matches.newBuilder();
    filter.map(WireFilters::toWire).ifPresent(matches::setFilter);
    text.ifPresent(matches::setText);
    return matches.build();
  }

  /** Just these records. */
  static Matches matches(List<String> ids) {
    return matches(Optional.of(new Filter.Ids(ids)), Optional.empty());
  }

  @Override
  public void read(int depth, Optional<Filter> only, Consumer<Ranking> then) {
    rounds.askAll(
        order.task(matches(Source.both(filter, only), text), depth),
        results -> {
          List<SortedIds.Entry> entries = order.merged(results);
          if (only.isEmpty()) {
            order.warnOfMissing(entries, entries.size() < depth);
          }
          List<Candidate> hits =
              entries.stream().map(e -> order.placed(Candidate.unscored(e.getId()), e)).toList();
          then.accept(new Ranking(hits, hits.size() >= depth).first(depth));
        });
  }

  /** Orders the records of a list by fields; they keep their scores. */
  static void sort(Ranking list, Order order, Rounds rounds, Consumer<Ranking> then) {
    Map<String, Candidate> byId = list.byId();
    rounds.askOwners(
        list.ids(),
        ids -> order.task(matches(ids), order.repeats() ? QueryLimits.CANDIDATES_MAX : ids.size()),
        results -> {
          List<SortedIds.Entry> entries = order.merged(results);
          order.warnOfMissing(entries, true);
          List<Candidate> hits =
              entries.stream()
                  .map(e -> order.placed(Objects.requireNonNull(byId.get(e.getId())), e))
                  .toList();
          then.accept(new Ranking(hits, list.cut()).first(QueryLimits.CANDIDATES_MAX));
        });
  }
}
