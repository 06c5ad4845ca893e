package io.vecraft.coordinator.query;

import com.google.common.collect.Maps;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.storage.FetchTask;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Keeps a fusion from favouring the records that happened to be embedded first.
 *
 * @param column of the serving embedding
 */
record PendingCandidates(String column, Rounds rounds) {
  static boolean areMissedBy(Node node) {
    return node instanceof Source source && source.pending() > 0;
  }

  /**
   * A record that waits scores as if the vectors agreed with the other lists. While most candidates
   * wait, the vectors have no weight at all.
   */
  void fuse(
      Fusion fusion, List<Node> nodes, List<Fusion.Input> lists, Consumer<List<Candidate>> then) {
    List<Candidate> hits = fusion.fuse(lists);
    List<Float> others =
        IntStream.range(0, nodes.size())
            .mapToObj(i -> areMissedBy(nodes.get(i)) ? 0 : fusion.weights().get(i))
            .toList();
    if (sum(others) == 0) {
      then.accept(hits);
      return;
    }
    var task = FetchTask.newBuilder().setVectors(true).setOnlyVector(column).build();
    rounds.fetch(
        hits.stream().map(Candidate::id).toList(),
        task,
        records -> {
          Set<String> waiting =
              Set.copyOf(
                  Maps.filterValues(
                          records,
                          record ->
                              record.getVectorsList().stream().anyMatch(NamedVector::getPending))
                      .keySet());
          // A list by vectors has no record that waits, so it would hide their share.
          long candidates =
              IntStream.range(0, lists.size())
                  .filter(i -> others.get(i) > 0)
                  .boxed()
                  .flatMap(i -> lists.get(i).hits().stream())
                  .map(Candidate::id)
                  .distinct()
                  .count();
          if (2L * waiting.size() > candidates) {
            then.accept(new Fusion(fusion.method(), others, fusion.rrfK()).fuse(lists));
            return;
          }
          float factor = sum(fusion.weights()) / sum(others);
          hits.replaceAll(
              hit -> waiting.contains(hit.id()) ? hit.withScore(factor * hit.score()) : hit);
          hits.sort((a, b) -> Float.compare(b.score(), a.score()));
          then.accept(hits);
        });
  }

  private static float sum(List<Float> weights) {
    return weights.stream().reduce(0f, Float::sum);
  }
}
