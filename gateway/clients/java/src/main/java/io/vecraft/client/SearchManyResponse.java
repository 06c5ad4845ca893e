package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a search for several queries.
 *
 * @param hits those of each query, in the order of the queries; the nearest first
 * @param consistency how fresh they are; all queries have read the same state
 * @param isExact whether every query was compared with all vectors
 * @param took the time in the server
 * @param warnings why the result is probably not what was meant
 * @param sessionToken continues this read in another session
 * @param facets those of each query, by field
 */
public record SearchManyResponse(
    List<List<SearchHit>> hits,
    ConsistencyInfo consistency,
    boolean isExact,
    Duration took,
    List<ResponseWarning> warnings,
    String sessionToken,
    List<Map<String, Facet>> facets)
    implements Iterable<List<SearchHit>> {
  /** A result without facets. */
  public SearchManyResponse(
      List<List<SearchHit>> hits,
      ConsistencyInfo consistency,
      boolean isExact,
      Duration took,
      List<ResponseWarning> warnings,
      String sessionToken) {
    this(
        hits,
        consistency,
        isExact,
        took,
        warnings,
        sessionToken,
        Collections.nCopies(hits.size(), Map.of()));
  }

  /** Of the query at that position; present if {@link PageOptions#total} has asked for it. */
  public Optional<Total> total(int query) {
    return LaterParts.total(hits.get(query));
  }

  /** Of the query at that position: the words that were taken for typos, with their corrections. */
  public Map<String, String> corrections(int query) {
    return LaterParts.corrections(hits.get(query));
  }

  static SearchManyResponse of(Answer answer) {
    JsonNode info = answer.body().path("search_info");
    return new SearchManyResponse(
        answer.list("results", SearchManyResponse::ofColumns),
        ConsistencyInfo.of(answer.body().path("consistency_info")),
        info.path("exact").asBoolean(),
        Duration.ofNanos(info.path("took_us").asLong() * 1_000),
        ResponseWarning.of(answer.body()),
        answer.token().orElse(""),
        answer.list("results", Facet::of));
  }

  private static List<SearchHit> ofColumns(JsonNode row) {
    JsonNode ids = row.required("ids");
    List<SearchHit> hits = new ArrayList<>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      StoredRecord record =
          new StoredRecord(
              ids.path(i).asText(),
              row.path("versions").path(i).asLong(),
              Json.map(row.path("metadata").path(i)),
              Json.vector(row.path("vectors").path(i)),
              VectorValue.byName(row.path("named_vectors").path(i)));
      hits.add(
          SearchHit.of(
              record,
              row.path("scores").path(i),
              row.path("distances").path(i),
              row.path("source_scores").path(i),
              row.path("highlights").path(i),
              row.path("groups").path(i),
              row.path("order_values").path(i),
              row.path("passages").path(i)));
    }
    return LaterParts.with(
        Collections.unmodifiableList(hits),
        Map.of(),
        Optional.empty(),
        Total.of(row),
        LaterParts.correctionsOf(row));
  }

  @Override
  public Iterator<List<SearchHit>> iterator() {
    return hits.iterator();
  }
}
