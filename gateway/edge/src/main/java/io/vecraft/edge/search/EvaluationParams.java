package io.vecraft.edge.search;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An evaluation as a client asks for it. Options of a search stay in the form of their protocol, by
 * field name, until those of a query and a variant are joined. So every option can be varied. For
 * one thread.
 */
public final class EvaluationParams {
  public static final int QUERIES_MAX = 1_000;
  public static final int VARIANTS_MAX = 8;

  /** How to read. */
  public final ReadParams read;

  final List<Query> queries = new ArrayList<>();
  final List<Variant> variants = new ArrayList<>();
  final Function<Map<String, Object>, SearchParams> reader;
  int k = Checks.DEFAULT_K;

  /** A search, with the grades of its relevant records unless it has no labels. */
  record Query(Map<String, Object> options, Map<String, Float> relevant) {}

  /**
   * Options that replace those of each query, or else the ids that were found elsewhere for each.
   */
  record Variant(String name, Map<String, Object> options, List<List<String>> rankings) {}

  /** The reader checks options, and makes a search of them. */
  public EvaluationParams(ReadParams read, Function<Map<String, Object>, SearchParams> reader) {
    this.read = read;
    this.reader = reader;
  }

  public void k(int count) {
    k = count;
  }

  /** Adds a query; a grade that is not above 0 marks a record that is not relevant. */
  public void query(Map<String, Object> options, Optional<Map<String, Float>> grades) {
    requireRoom(queries, QUERIES_MAX, "queries");
    var relevant = new HashMap<>(grades.orElse(Map.of()));
    relevant.values().removeIf(grade -> grade <= 0);
    if (grades.isPresent() && relevant.isEmpty()) {
      throw Checks.invalid(
          "no id has a grade above 0, so the query has no best ranking; leave it out",
          "queries[" + queries.size() + "].relevant");
    }
    if (!queries.isEmpty() && isLabelled() != grades.isPresent()) {
      throw Checks.invalid(
          "either all queries have relevant ids, or none",
          "queries[" + queries.size() + "].relevant");
    }
    queries.add(new Query(options, relevant));
  }

  /** Adds a variant; without a name it gets its number. */
  public void variant(String name, Map<String, Object> options, List<List<String>> rankings) {
    requireRoom(variants, VARIANTS_MAX, "variants");
    String path = "variants[" + variants.size() + "]";
    String shown = name.isEmpty() ? Integer.toString(variants.size() + 1) : name;
    if (variants.stream().anyMatch(other -> other.name.equals(shown))) {
      throw Checks.invalid("two variants have this name", path + ".name");
    }
    if (!rankings.isEmpty() && !options.isEmpty()) {
      throw Checks.invalid(
          "rankings replace the searches, so they exclude options", path + ".rankings");
    }
    variants.add(new Variant(shown, options, rankings));
  }

  boolean isLabelled() {
    return !queries.isEmpty() && !queries.getFirst().relevant.isEmpty();
  }

  private static void requireRoom(List<?> list, int most, String field) {
    if (list.size() == most) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED, "there are more than %d %s".formatted(most, field), field);
    }
  }
}
