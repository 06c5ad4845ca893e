package io.vecraft.coordinator.read;

import io.vecraft.common.error.Warning;
import io.vecraft.proto.query.QueryPage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;

/**
 * The answer to a {@link QuerySpec}.
 *
 * @param pages one for each tree, in their order
 * @param consistency of all pages
 * @param tookMicros time in the query processor
 * @param warnings each names its tree if there are several that share their rounds
 */
public record QueryAnswer(
    List<QueryPage> pages, ConsistencyInfo consistency, long tookMicros, List<Warning> warnings)
    implements Read.Answer {
  /** The answer to a read in parts, with the shards of the part that the fewest have answered. */
  public static QueryAnswer joined(List<QueryAnswer> parts, long tookMicros) {
    var pages = new ArrayList<QueryPage>();
    var warnings = new LinkedHashSet<Warning>();
    ConsistencyInfo first = parts.getFirst().consistency();
    ConsistencyInfo leastWhole = first;
    for (QueryAnswer part : parts) {
      pages.addAll(part.pages());
      warnings.addAll(part.warnings());
      if (part.consistency().shardsAnswered() < leastWhole.shardsAnswered()) {
        leastWhole = part.consistency();
      }
    }
    return new QueryAnswer(
        pages, first.withShardsOf(leastWhole), tookMicros, List.copyOf(warnings));
  }

  /** How all pages together were found. */
  public SearchInfo info() {
    boolean exact = true;
    long visited = 0;
    var strategies = new TreeSet<String>();
    for (QueryPage page : pages) {
      exact &= page.getExact();
      visited += page.getVisited();
      strategies.addAll(page.getStrategiesList());
    }
    return new SearchInfo(exact, String.join("+", strategies), visited, tookMicros);
  }
}
