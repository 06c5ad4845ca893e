package io.vecraft.e2e.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Where an answer has lost or changed a part of an earlier one. It may have further fields. */
final class Differences {
  /** Scores are sums of float32, and a kernel may add them in another order. */
  private static final double TOLERANCE = 1e-5;

  private final Set<String> ignored;
  private final List<String> found = new ArrayList<>();

  private Differences(Set<String> ignored) {
    this.ignored = ignored;
  }

  /** Returns the differences outside of the fields with the ignored names. */
  static List<String> between(JsonNode before, JsonNode now, Set<String> ignored) {
    var differences = new Differences(ignored);
    differences.compare("", before, now);
    return differences.found;
  }

  private void compare(String path, JsonNode before, JsonNode now) {
    if (before.isObject() && now.isObject()) {
      before.forEachEntry((name, value) -> {
        if (!ignored.contains(name)) {
          compare(path + "/" + name, value, now.path(name));
        }
      });
    } else if (before.isArray() && now.isArray()) {
      if (before.size() != now.size()) {
        found.add("%s has %d elements, had %d".formatted(path, now.size(), before.size()));
      }
      for (int i = 0; i < Math.min(before.size(), now.size()); i++) {
        compare(path + "/" + i, before.get(i), now.get(i));
      }
    } else if (!before.equals(now) && !isClose(before, now)) {
      found.add("%s is %s, was %s".formatted(path, now.isMissingNode() ? "missing" : now, before));
    }
  }

  private static boolean isClose(JsonNode before, JsonNode now) {
    return before.isFloatingPointNumber()
        && now.isNumber()
        && Math.abs(before.asDouble() - now.asDouble())
            <= TOLERANCE * Math.max(1, Math.abs(before.asDouble()));
  }
}
