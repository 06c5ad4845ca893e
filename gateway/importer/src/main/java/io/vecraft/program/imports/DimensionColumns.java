package io.vecraft.program.imports;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A vector with one column for each dimension: {@code dim_0}, {@code dim_1} and so on, or just
 * numbers.
 *
 * @param columns their positions, in the order of dimensions
 * @param first name of the first, for messages
 * @param last name of the last
 */
record DimensionColumns(List<Integer> columns, String first, String last) {
  private static final Pattern NUMBERED = Pattern.compile("(.*?)[\\s_.\\-\\[]*([0-9]{1,7})\\]?");
  private static final Set<String> USUAL =
      Set.of(
          "",
          "dim",
          "dimension",
          "d",
          "v",
          "vec",
          "vector",
          "e",
          "emb",
          "embedding",
          "x",
          "f",
          "feature",
          "feat",
          "component");

  /** So many columns of another name are taken for dimensions too. */
  private static final int MANY = 16;

  /** The longest series of numbered columns without a gap, from 0 or 1. */
  static Optional<DimensionColumns> find(Collection<String> names) {
    Map<String, Map<Integer, Integer>> series = new HashMap<>();
    List<String> all = List.copyOf(names);
    for (int i = 0; i < all.size(); i++) {
      Matcher matcher = NUMBERED.matcher(all.get(i).strip());
      if (matcher.matches()) {
        series
            .computeIfAbsent(FieldNames.lower(matcher.group(1)), prefix -> new HashMap<>())
            .putIfAbsent(Integer.parseInt(matcher.group(2)), i);
      }
    }
    Optional<DimensionColumns> best = Optional.empty();
    for (Map.Entry<String, Map<Integer, Integer>> entry : series.entrySet()) {
      Map<Integer, Integer> positions = entry.getValue();
      int from = positions.containsKey(0) ? 0 : 1;
      List<Integer> columns = new ArrayList<>();
      for (int n = from; positions.containsKey(n); n++) {
        columns.add(positions.getOrDefault(n, 0));
      }
      int least = USUAL.contains(entry.getKey()) ? 2 : MANY;
      if (columns.size() >= least
          && columns.size() == positions.size()
          && columns.size() > best.map(found -> found.columns().size()).orElse(0)) {
        best =
            Optional.of(
                new DimensionColumns(
                    columns, all.get(columns.getFirst()), all.get(columns.getLast())));
      }
    }
    return best;
  }
}
