package io.vecraft.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@link Operations#evaluate} measures. Each method returns a changed copy.
 *
 * <pre>{@code
 * Evaluation.at(10)
 *     .query(Search.text("boots"), Map.of("a", 2, "b", 1))
 *     .variant("now", Search.options())
 *     .variant("strict", Search.options().matchAll())
 * }</pre>
 */
public final class Evaluation {
  private final Map<String, @Nullable Object> body;
  private final Consistency consistency;

  private Evaluation(Map<String, @Nullable Object> body, Consistency consistency) {
    this.body = body;
    this.consistency = consistency;
  }

  /**
   * Of the first {@code k} results. Without queries it measures the recall for 100 stored vectors.
   */
  public static Evaluation at(int k) {
    return new Evaluation(Fields.with(Map.of(), "k", k), Consistency.DEFAULT);
  }

  /** Adds a query whose recall is measured, against the same search with {@link Search#exact}. */
  public Evaluation query(Search search) {
    return adding("queries", search.body());
  }

  /** Adds a query whose nDCG is measured, with the grades of its relevant records by id. */
  public Evaluation query(Search search, Map<String, ? extends Number> relevant) {
    return adding("queries", Fields.with(search.body(), "relevant", Fields.copy(relevant)));
  }

  /**
   * Adds {@link Search#options} that replace those of each query. The first variant is the
   * baseline.
   */
  public Evaluation variant(String name, Search options) {
    return adding("variants", Fields.with(options.body(), "name", name));
  }

  /** Adds as a variant the ids that another system has found for each query. */
  public Evaluation rankings(String name, List<List<String>> ids) {
    return adding("variants", Map.of("name", name, "rankings", List.copyOf(ids)));
  }

  /** Which state of the collection all searches read, whatever their own consistency is. */
  public Evaluation consistency(Consistency level) {
    return new Evaluation(body, level);
  }

  private Evaluation adding(String field, Object item) {
    List<Object> items = new ArrayList<>();
    if (body.get(field) instanceof List<?> before) {
      items.addAll(before);
    }
    items.add(item);
    return new Evaluation(Fields.with(body, field, items), consistency);
  }

  Map<String, @Nullable Object> body() {
    return body;
  }

  Consistency consistency() {
    return consistency;
  }
}
