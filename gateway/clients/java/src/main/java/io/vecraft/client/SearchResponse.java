package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The result of a search or a query.
 *
 * @param hits the best first
 * @param consistency how fresh they are
 * @param isExact whether all vectors were compared; otherwise some of the nearest may be missing
 * @param took the time in the server
 * @param warnings why the result is probably not what was meant
 * @param sessionToken continues this read in another session
 * @param facets by field
 */
public record SearchResponse(
    List<SearchHit> hits,
    ConsistencyInfo consistency,
    boolean isExact,
    Duration took,
    List<ResponseWarning> warnings,
    String sessionToken,
    Map<String, Facet> facets)
    implements Iterable<SearchHit> {
  /** A result without facets. */
  public SearchResponse(
      List<SearchHit> hits,
      ConsistencyInfo consistency,
      boolean isExact,
      Duration took,
      List<ResponseWarning> warnings,
      String sessionToken) {
    this(hits, consistency, isExact, took, warnings, sessionToken, Map.of());
  }

  static SearchResponse of(Answer answer) {
    return of(answer, answer.body());
  }

  /** One result for each query of a list. */
  static List<SearchResponse> ofEach(Answer answer) {
    return answer.list("queries", page -> of(answer, page));
  }

  private static SearchResponse of(Answer answer, JsonNode page) {
    return new SearchResponse(
        new Answer(answer.response(), page, answer.sentId()).list("results", SearchHit::of),
        ConsistencyInfo.of(answer.body().path("consistency_info")),
        answer.body().path("search_info").path("exact").asBoolean(),
        Duration.ofNanos(answer.body().path("search_info").path("took_us").asLong() * 1_000),
        ResponseWarning.of(answer.body()),
        answer.token().orElse(""),
        Facet.of(page));
  }

  @Override
  public Iterator<SearchHit> iterator() {
    return hits.iterator();
  }
}
