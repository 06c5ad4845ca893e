package io.vecraft.coordinator.query;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.Boost;
import io.vecraft.proto.query.Options;
import io.vecraft.proto.query.SourceScore;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.OrderTask;
import io.vecraft.proto.storage.ShardTask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Ranks the candidates of other nodes by their scores and their fields, which one round reads. */
final class BoostNode implements Node {
  private final Options options;
  private final List<Node> from;
  private final TreeState tree;
  private final boolean replacesScores;
  private final List<Formula> formulas = new ArrayList<>();
  private final List<Optional<Filter>> conditions;
  private final FetchTask.Builder fields = FetchTask.newBuilder().setMetadata(true);

  /** A float would turn near scores into ties. */
  private record Scored(Candidate hit, double score) {}

  /** Checks the boost at that place. */
  BoostNode(
      Options options,
      List<Node> from,
      Boost boost,
      Place place,
      NodeReader reader,
      TreeState tree) {
    this.options = options;
    this.from = from;
    this.tree = tree;
    this.replacesScores = boost.hasFormula();
    this.conditions =
        new ArrayList<>(Collections.nCopies(boost.getConditionsCount(), Optional.empty()));
    if (replacesScores) {
      formulas.add(new Formula(boost.getFormula(), Place.TOP.at("formula"), tree.rounds()));
    }
    for (int i = 0; i < boost.getFactorsCount(); i++) {
      var factor = new Formula(boost.getFactors(i), place.at("by").at(i), tree.rounds());
      factor.fields().forEach(field -> tree.names(field, factor.place().at("field")));
      formulas.add(factor);
    }
    for (Formula formula : formulas) {
      formula
          .conditions()
          .forEach(
              i -> conditions.set(i, reader.filter(true, boost.getConditions(i), formula.place())));
      for (FieldPath field : formula.fields()) {
        // A fetch does not follow a path through arrays.
        fields
            .addFieldsBuilder()
            .addAllKeys(field.steps().isEmpty() ? field.keys() : field.keys().subList(0, 1));
      }
    }
  }

  @Override
  public Options options() {
    return options;
  }

  @Override
  public Fusion.Extent extent() {
    return from.getFirst().extent();
  }

  @Override
  public void rank(Consumer<Ranking> then) {
    var lists = new TreeMap<Integer, Ranking>();
    for (int i = 0; i < from.size(); i++) {
      int position = i;
      from.get(i)
          .rank(list -> {
            lists.put(position, list);
            if (lists.size() == from.size()) {
              read(List.copyOf(lists.values()), then);
            }
          });
    }
  }

  private void read(List<Ranking> lists, Consumer<Ranking> then) {
    Ranking union = lists.stream().reduce((front, next) -> next.after(front)).orElseThrow();
    List<String> ids = union.ids();
    // Only a formula reads the scores of the lists.
    List<Map<String, Candidate>> byId =
        replacesScores ? lists.stream().map(Ranking::byId).toList() : List.of();
    List<Set<String>> matching =
        conditions.stream().map(condition -> matching(ids, condition)).toList();
    Map<String, byte[]> metadata = HashMap.newHashMap(ids.size());
    if (fields.getFieldsCount() > 0) {
      tree.rounds()
          .fetch(
              ids,
              fields.build(),
              records ->
                  records.forEach(
                      (id, record) -> metadata.put(id, record.getMetadata().toByteArray())));
    }
    tree.rounds()
        .afterRound(() -> {
          // The sort is stable, so equal scores keep the order that they had.
          List<Candidate> hits =
              union.hits().stream()
                  .map(hit ->
                      scored(
                          hit,
                          new Formula.Row(
                              hit.id(),
                              metadata.getOrDefault(hit.id(), new byte[0]),
                              byId,
                              matching)))
                  .sorted(Comparator.comparingDouble(Scored::score).reversed())
                  .map(scored -> scored.hit().withScore((float) scored.score()))
                  .filter(options::admits)
                  .toList();
          formulas.forEach(formula -> formula.warnOfTypes(tree));
          then.accept(
              new Ranking(hits, lists.stream().anyMatch(Ranking::cut)).first(options.candidates()));
        });
  }

  /** A set that the next round fills with those of the records that meet the condition. */
  private Set<String> matching(List<String> ids, Optional<Filter> condition) {
    var found = new HashSet<String>();
    tree.rounds()
        .askOwners(
            ids,
            own -> {
              Optional<Filter> both = Source.both(Optional.of(new Filter.Ids(own)), condition);
              return ShardTask.newBuilder()
                  .setOrder(
                      OrderTask.newBuilder()
                          .setMatches(SortedListing.matches(both, Optional.empty()))
                          .setLimit(own.size()));
            },
            results ->
                results.forEach(shard ->
                    shard.getSorted().getEntriesList().forEach(entry -> found.add(entry.getId()))));
    return found;
  }

  private Scored scored(Candidate hit, Formula.Row row) {
    tree.rounds().deadline().check("boosting the candidates");
    if (replacesScores) {
      Formula formula = formulas.getFirst();
      // Adding 0 turns a negative zero into zero.
      return new Scored(hit, formula.finite((float) formula.of(row), "the formula", row) + 0.0);
    }
    double factor = 1;
    for (Formula formula : formulas) {
      factor *= formula.of(row);
    }
    double score = hit.score() < 0 ? hit.score() / factor : hit.score() * factor;
    var reported = SourceScore.newBuilder().setSource(options.name()).setScore((float) factor);
    return new Scored(
        hit.and(List.of(reported.build())), Math.clamp(score, -Float.MAX_VALUE, Float.MAX_VALUE));
  }
}
