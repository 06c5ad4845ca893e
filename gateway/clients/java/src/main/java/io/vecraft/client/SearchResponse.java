package io.vecraft.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a search or a query.
 *
 * @param hits the best first
 * @param consistency how fresh they are
 * @param isExact whether all vectors were compared; otherwise some of the nearest may be missing
 * @param took the time in the server
 * @param warnings why the result is probably not what was meant
 * @param sessionToken continues this read in another session
 */
public record SearchResponse(
    List<SearchHit> hits,
    ConsistencyInfo consistency,
    boolean isExact,
    Duration took,
    List<ResponseWarning> warnings,
    String sessionToken)
    implements Iterable<SearchHit> {
  /** A result with facets. */
  public SearchResponse(
      List<SearchHit> hits,
      ConsistencyInfo consistency,
      boolean isExact,
      Duration took,
      List<ResponseWarning> warnings,
      String sessionToken,
      Map<String, Facet> facets) {
    this(
        LaterParts.with(hits, facets, Optional.empty(), Optional.empty(), Map.of()),
        consistency,
        isExact,
        took,
        warnings,
        sessionToken);
  }

  /** The facets, by field. */
  @JsonProperty(value = "facets", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public Map<String, Facet> facets() {
    return LaterParts.facets(this);
  }

  /** The words that were taken for typos, each with its correction. */
  @JsonProperty(value = "corrections", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public Map<String, String> corrections() {
    return LaterParts.corrections(hits);
  }

  /** Present if {@link PageOptions#total} has asked for it. */
  public Optional<Total> total() {
    return LaterParts.total(hits);
  }

  /** Of {@link Query#all} by id: the {@link Query#fromId} of the next page, if there is one. */
  public Optional<String> nextId() {
    return LaterParts.nextId(this);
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
        LaterParts.with(
            new Answer(answer.response(), page, answer.sentId()).list("results", SearchHit::of),
            Facet.of(page),
            Optional.ofNullable(page.path("next_id").textValue()),
            Total.of(page),
            LaterParts.correctionsOf(page)),
        ConsistencyInfo.of(answer.body().path("consistency_info")),
        answer.body().path("search_info").path("exact").asBoolean(),
        Duration.ofNanos(answer.body().path("search_info").path("took_us").asLong() * 1_000),
        ResponseWarning.of(answer.body()),
        answer.token().orElse(""));
  }

  @Override
  public Iterator<SearchHit> iterator() {
    return hits.iterator();
  }

  // Jackson reads an Optional only with a further module.
  @JsonProperty(value = "total", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable Total totalOrNull() {
    return total().orElse(null);
  }

  @JsonProperty(value = "nextId", access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private @Nullable String nextIdOrNull() {
    return nextId().orElse(null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SearchResponse response && parts().equals(response.parts());
  }

  @Override
  public int hashCode() {
    return parts().hashCode();
  }

  private List<Object> parts() {
    return Arrays.asList(
        hits,
        consistency,
        isExact,
        took,
        warnings,
        sessionToken,
        facets(),
        nextId(),
        total(),
        corrections());
  }
}
