package io.vecraft.coordinator.query;

import io.vecraft.proto.query.SourceScore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A list of records in its order.
 *
 * @param hits the first is the best
 * @param cut whether a limit has ended the list, so that more records may match
 */
record Ranking(List<Candidate> hits, boolean cut) {
  Ranking first(int count) {
    return hits.size() <= count ? this : new Ranking(hits.subList(0, count), true);
  }

  /** The records of another list, and then those of this one that it lacks. */
  Ranking after(Ranking front) {
    Set<String> known = front.byId().keySet();
    Stream<Candidate> rest = hits.stream().filter(hit -> !known.contains(hit.id()));
    return new Ranking(Stream.concat(front.hits.stream(), rest).toList(), cut);
  }

  /** The same with the best first between two positions, in a list that has distances. */
  Ranking sorted(int from, int to) {
    var all = new ArrayList<>(hits);
    all.subList(Math.min(from, all.size()), Math.min(to, all.size())).sort(Candidate.BEST_FIRST);
    return new Ranking(all, cut);
  }

  List<String> ids() {
    return hits.stream().map(Candidate::id).toList();
  }

  Map<String, Candidate> byId() {
    Map<String, Candidate> byId = HashMap.newHashMap(hits.size());
    hits.forEach(hit -> byId.put(hit.id(), hit));
    return byId;
  }

  /** The same with each score among the hit's {@code scores}, unless the name is empty. */
  Ranking reportedAs(String name) {
    if (name.isEmpty()) {
      return this;
    }
    var score = SourceScore.newBuilder().setSource(name);
    return new Ranking(
        hits.stream().map(hit -> hit.and(List.of(score.setScore(hit.score()).build()))).toList(),
        cut);
  }
}
