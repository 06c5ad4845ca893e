package io.vecraft.coordinator.query;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.NamedField;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/** What the nodes of one tree share while it runs. */
final class TreeState {
  private final Rounds rounds;
  private final Set<String> examples = new HashSet<>();
  private final List<Warning> warnings = new ArrayList<>();
  private final Set<NamedField> fields = new LinkedHashSet<>();
  private final List<QueryVector> vectors = new ArrayList<>();
  private final List<String> strategies = new ArrayList<>();
  private final Map<String, String> corrections = new LinkedHashMap<>();
  private Runnable afterRanking = () -> {};
  private boolean exact = true;
  private long visited;

  TreeState(Rounds rounds) {
    this.rounds = rounds;
  }

  Rounds rounds() {
    return rounds;
  }

  /** The ids of the records that the query compares with. No source returns them. */
  Set<String> examples() {
    return examples;
  }

  /** What the nodes compare records with, in the order in which they were read. */
  List<QueryVector> vectors() {
    return vectors;
  }

  List<Warning> warnings() {
    return warnings;
  }

  /** The fields that the tree names, which may be missing in the records. */
  Set<NamedField> fields() {
    return fields;
  }

  /** Notes a field that the tree names at that place, and returns it. */
  FieldPath names(FieldPath field, Place place) {
    fields.add(NamedField.of(field, place.path()));
    return field;
  }

  void warn(String code, Place place, String message) {
    // A list that is read deeper gives its warnings again.
    var warning = new Warning(code, place.path(), message);
    if (!warnings.contains(warning)) {
      warnings.add(warning);
    }
  }

  /** Asks shards for the best records of a source. */
  void rank(SortedMap<Integer, ShardTask> tasks, Consumer<List<TaskResult>> then) {
    rounds.ask(tasks, then);
    afterRanking.run();
  }

  /** Sets what is asked with each later {@link #rank}, in its round. */
  void afterRanking(Runnable ask) {
    afterRanking = ask;
  }

  /** Notes a typo for the answer. */
  void corrected(String typed, String spelling) {
    corrections.putIfAbsent(typed, spelling);
  }

  /** Counts a search of vectors. */
  void searched(RankedIds result) {
    exact &= result.getExact();
    visited += result.getVisited();
    if (!result.getStrategy().isEmpty() && !strategies.contains(result.getStrategy())) {
      strategies.add(result.getStrategy());
    }
  }

  QueryPage.Builder newPage() {
    return QueryPage.newBuilder()
        .setExact(exact)
        .setVisited(visited)
        .addAllStrategies(strategies)
        .putAllCorrections(corrections);
  }
}
