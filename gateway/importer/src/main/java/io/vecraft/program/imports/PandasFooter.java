package io.vecraft.program.imports;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What pandas records about a table in the footer of its Parquet file. */
final class PandasFooter {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  private final JsonNode footer;

  /** A named index of evenly spaced integers, which pandas does not write as a column. */
  record Range(String name, long start, long stop, long step) {
    long size() {
      return step == 0 ? 0 : Math.max(0, Math.ceilDiv(stop - start, step));
    }

    long at(long row) {
      return start + row * step;
    }
  }

  PandasFooter(Map<String, String> metadata) {
    JsonNode parsed;
    try {
      parsed = JSON.readTree(metadata.getOrDefault("pandas", "{}"));
    } catch (JsonProcessingException e) {
      // Another program uses the key; the columns do not depend on it.
      parsed = MissingNode.getInstance();
    }
    footer = parsed;
  }

  /** Whether a column is a level of the index that has no name. */
  static boolean isNamelessIndex(String column) {
    return column.matches("__index_level_[0-9]+__");
  }

  Optional<Range> range() {
    for (JsonNode index : footer.path("index_columns")) {
      if (index.path("kind").asText().equals("range") && index.hasNonNull("name")) {
        return Optional.of(
            new Range(
                index.path("name").asText(),
                index.path("start").asLong(),
                index.path("stop").asLong(),
                index.path("step").asLong()));
      }
    }
    return Optional.empty();
  }

  /** The columns of a type such as {@code period}, which Parquet has as plain integers. */
  List<String> columnsOf(String type) {
    List<String> names = new ArrayList<>();
    for (JsonNode column : footer.path("columns")) {
      if (column.path("numpy_type").asText().startsWith(type)) {
        names.add(column.path("field_name").asText());
      }
    }
    return names;
  }
}
