package io.vecraft.coordinator.query;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.Values;
import io.vecraft.proto.query.FacetRequest;
import io.vecraft.proto.query.FacetResult;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.query.Total;
import io.vecraft.proto.storage.CountTask;
import io.vecraft.proto.storage.FacetCounts;
import io.vecraft.proto.storage.FacetTask;
import io.vecraft.proto.storage.Matches;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TextQuery;
import io.vecraft.storage.read.Facets;
import io.vecraft.storage.read.WireFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks, counts and merges the facets and the total of one tree. */
final class FacetCounter {
  private record Facet(
      FacetRequest request, FieldPath field, int limit, FacetResult.Builder result) {
    ShardTask.Builder task(Matches matches) {
      return ShardTask.newBuilder()
          .setFacet(
              FacetTask.newBuilder()
                  .setMatches(matches)
                  .addAllField(field.keys())
                  .addAllSteps(WireFilters.steps(field)));
    }

    void merge(List<TaskResult> shards, FacetResult.Scope scope) {
      List<FacetCounts> counts = shards.stream().map(TaskResult::getFacet).toList();
      FacetCounts merged =
          Facets.merge(counts, limit, value -> !request.getDiscrete() || !Values.isFraction(value));
      result.setField(request.getField()).setScope(scope).setCounts(merged);
    }
  }

  private final List<Facet> facets = new ArrayList<>();
  private final Rounds rounds;
  private final Optional<Total.Builder> total;

  FacetCounter(QueryTree query, Place place, TreeState tree) {
    List<FacetRequest> requests = query.getFacetsList();
    this.rounds = tree.rounds();
    this.total = query.getTotal() ? Optional.of(Total.newBuilder()) : Optional.empty();
    place.atMost(requests.size(), QueryLimits.FACETS_MAX, "the number of facets");
    for (FacetRequest request : requests) {
      Place own = place.at(request.getField());
      if (request.getScope() == FacetRequest.Scope.UNRECOGNIZED) {
        throw own.at("scope").invalid("the scope is not one of matches and filter");
      }
      int limit = own.at("limit").atMost(request.getLimit(), QueryLimits.FACET_VALUES_MAX, "limit");
      facets.add(
          new Facet(
              request,
              tree.names(own.fieldWithSteps(request.getField()), own),
              limit == 0 ? QueryLimits.FACET_VALUES_DEFAULT : limit,
              FacetResult.newBuilder()));
    }
  }

  /** Whether a facet or the total counts what the query finds. */
  boolean countsMatches() {
    return total.isPresent() || !of(FacetRequest.Scope.MATCHES).isEmpty();
  }

  private List<Facet> of(FacetRequest.Scope scope) {
    return facets.isEmpty()
        ? facets
        : facets.stream().filter(facet -> facet.request().getScope() == scope).toList();
  }

  /** Counts the facets that are about the filter alone. */
  void countFilter(Optional<Filter> filter) {
    for (Facet facet : of(FacetRequest.Scope.FILTER)) {
      rounds.askAll(
          facet.task(SortedListing.matches(filter, Optional.empty())),
          results -> facet.merge(results, FacetResult.Scope.FILTER));
    }
  }

  /** Counts the others over all records that match. */
  void countMatches(Optional<Filter> filter, Optional<TextQuery> text) {
    total.ifPresent(sum ->
        rounds.askAll(
            ShardTask.newBuilder()
                .setCount(CountTask.newBuilder().setMatches(SortedListing.matches(filter, text))),
            results -> sum.setCount(results.stream().mapToLong(TaskResult::getCount).sum())));
    for (Facet facet : of(FacetRequest.Scope.MATCHES)) {
      rounds.askAll(
          facet.task(SortedListing.matches(filter, text)),
          results -> facet.merge(results, FacetResult.Scope.MATCHES));
    }
  }

  /** Counts the others over a list. */
  void countCandidates(Ranking candidates) {
    total.ifPresent(
        sum -> sum.setCount(candidates.hits().size()).setScope(FacetResult.Scope.CANDIDATES));
    for (Facet facet : of(FacetRequest.Scope.MATCHES)) {
      rounds.askOwners(
          candidates.ids(),
          ids -> facet.task(SortedListing.matches(ids)),
          results -> facet.merge(results, FacetResult.Scope.CANDIDATES));
    }
  }

  /** Adds the results, once all rounds have run. */
  void addTo(QueryPage.Builder page) {
    facets.forEach(facet -> page.addFacets(facet.result()));
    total.ifPresent(page::setTotal);
  }
}
