package io.vecraft.client;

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
