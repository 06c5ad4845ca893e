package io.vecraft.coordinator.query;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Ranks the list of another node by exact scores of a vector, and drops records that lack it.
 *
 * @param options as of every node
 * @param from gives the candidates
 * @param by dense, sparse or a multivector
 * @param overlapping whether a sparse one drops records that share no index with it
 */
record RescoreNode(Options options, Node from, QueryVector by, boolean overlapping)
    implements Node {
  @Override
  public void rank(Consumer<Ranking> then) {
    from.rank(list ->
        by.score(
            list.ids(),
            options.name(),
            overlapping,
            scored -> then.accept(rescored(list, scored))));
  }

  private Ranking rescored(Ranking list, List<Candidate> scored) {
    Map<String, Candidate> before = list.byId();
    List<Candidate> hits =
        scored.stream()
            .filter(options::admits)
            .map(hit ->
                Objects.requireNonNull(before.get(hit.id()))
                    .and(hit.scores())
                    .withScore(hit.score()))
            .toList();
    return new Ranking(hits, list.cut()).first(options.candidates());
  }

  @Override
  public boolean hasDistances() {
    return by.hasDistances();
  }

  @Override
  public boolean scoresBy(String vector) {
    return by.scoresBy(vector);
  }
}
