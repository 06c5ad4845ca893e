package io.vecraft.client;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What shapes the page of a {@link Search} or a {@link Query}. Each method returns a changed copy.
 * A field is a path in the metadata, such as {@code author.name}.
 */
public abstract sealed class PageOptions<T extends PageOptions<T>> permits Search, Query {
  PageOptions() {}

  abstract Map<String, @Nullable Object> body();

  abstract T with(String name, Object value);

  /** Skips results. Later pages should read {@link Consistency#asOf as of} the first one. */
  public T offset(int results) {
    return with("offset", results);
  }

  /** The response has the number of records that were found, as a pager needs it. */
  public T total() {
    return with("total", true);
  }

  /** Orders the best 30 hits, or all of a larger page, by the collection's reranker. */
  public T rerank() {
    return with("rerank", true);
  }

  /** Orders so many of the best hits by the collection's reranker; pages lie within them. */
  public T rerank(int hits) {
    return with("rerank", hits);
  }

  /** Results have only these fields of their metadata. */
  public T fields(String... fields) {
    return with("fields", List.of(fields));
  }

  /** Also counts the ten most frequent values of a field in what matches. */
  public T facet(String field) {
    return withFacet(field, Map.of());
  }

  /** Also counts the most frequent values of a field in what matches. */
  public T facet(String field, int limit) {
    return withFacet(field, Map.of("limit", limit));
  }

  /** Also counts the most frequent values of a field in all records that pass the filter. */
  public T facetOfFilter(String field, int limit) {
    return withFacet(field, Map.of("limit", limit, "scope", "filter"));
  }

  /** As {@link #facet(String, int)}, without numbers that are not whole. */
  public T discreteFacet(String field, int limit) {
    return withFacet(field, Map.of("limit", limit, "discrete", true));
  }

  private T withFacet(String field, Map<String, ?> options) {
    return with("facets", Fields.with(Fields.object(body(), "facets"), field, options));
  }

  /** Sorts by a field, after the fields of earlier calls, in place of the score. */
  public T orderBy(String field) {
    return withSortKey(field, "asc");
  }

  /** As {@link #orderBy}, the largest value first. */
  public T orderByDescending(String field) {
    return withSortKey(field, "desc");
  }

  /**
   * Lists a record once for each number and time in a field, and leaves out the other records. This
   * replaces any other order. A time counts as its microseconds since 1970.
   */
  public T orderByEachValue(String field, boolean descending) {
    return with("order_by", eachValue(field, descending));
  }

  /** The same from a number on, such as the {@link SearchHit#orderValue} of an earlier hit. */
  public T orderByEachValue(String field, boolean descending, Number start) {
    return with("order_by", Fields.with(eachValue(field, descending), "start_from", start));
  }

  /** The same from a time on. */
  public T orderByEachValue(String field, boolean descending, Instant start) {
    return with(
        "order_by", Fields.with(eachValue(field, descending), "start_from", start.toString()));
  }

  private static Map<String, @Nullable Object> eachValue(String field, boolean descending) {
    return Fields.copy(
        Map.of("field", field, "direction", descending ? "desc" : "asc", "each_value", true));
  }

  private T withSortKey(String field, String direction) {
    List<@Nullable Object> keys = new ArrayList<>();
    if (body().get("order_by") instanceof List<?> earlier) {
      keys.addAll(earlier);
    }
    keys.add(Map.of("field", field, "direction", direction));
    return with("order_by", keys);
  }

  /** Keeps the best {@code size} hits for each value of a field; {@code k} counts groups. */
  public T groupBy(String field, int size) {
    return with("group_by", Map.of("field", field, "size", size));
  }

  /** The same without records that have a fraction, a boolean or no value in the field. */
  public T groupByDiscrete(String field, int size) {
    return with("group_by", Map.of("field", field, "size", size, "discrete", true));
  }

  /** Each result has so many of its {@link SearchHit#passages best passages}; 1 without it. */
  public T passages(int count) {
    return with("passages", count);
  }

  /** Results have the passages in which the words occur. */
  public T highlight() {
    return with("highlight", true);
  }

  /**
   * Results have so many passages of about this length for each field.
   *
   * @param fields none for those that were searched
   */
  public T highlight(int passages, int length, String... fields) {
    return with(
        "highlight", Map.of("passages", passages, "length", length, "fields", List.of(fields)));
  }
}
