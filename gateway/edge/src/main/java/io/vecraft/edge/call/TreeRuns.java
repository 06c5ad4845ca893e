package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.Warning;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.proto.query.QueryPage;
import java.util.function.UnaryOperator;

/** Runs trees that the gateway has made or completed, and reports in the terms of the request. */
final class TreeRuns {
  private TreeRuns() {}

  /**
   * Blocks.
   *
   * @param strategy for the answer's {@link SearchInfo}
   * @param field turns a place in the trees into a field of the request
   */
  static Pages run(
      QueryProcessor query, QuerySpec spec, String strategy, UnaryOperator<String> field) {
    QueryAnswer answer;
    try {
      answer = query.query(spec);
    } catch (VecraftException e) {
      throw e.field().isPresent() ? e.about(field.apply(e.field().get())) : e;
    }
    return pages(answer, strategy, field);
  }

  /** The same for an answer that exists already. */
  static Pages pages(QueryAnswer answer, String strategy, UnaryOperator<String> field) {
    boolean exact = true;
    long visited = 0;
    for (QueryPage page : answer.pages()) {
      exact &= page.getExact();
      visited += page.getVisited();
    }
    return new Pages(
        answer.pages(),
        answer.consistency(),
        new SearchInfo(exact, strategy, visited, answer.tookMicros()),
        answer.warnings().stream()
            .map(w -> new Warning(w.code(), field.apply(w.field()), w.message()))
            .distinct()
            .toList());
  }
}
