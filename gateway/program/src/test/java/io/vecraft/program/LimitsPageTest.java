package io.vecraft.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.edge.limits.ConfigurableLimit;
import io.vecraft.edge.limits.Limit;
import io.vecraft.program.assembly.EngineLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of docs/reference/limits.md; {@code -Dvecraft.update=true} writes them. The
 * place of a row and its last cell are the page's own. A new limit gets a row at the end of the
 * first table, or of the last if it is one of the engine.
 */
class LimitsPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/limits.md");
  private static final String END = "<!-- end of generated rows -->";
  private static final Pattern ROW = Pattern.compile("\\| `--([a-z-]+)` \\|.*\\|([^|]*)\\|");
  private static final List<String> UNITS = List.of(" B", " KiB", " MiB", " GiB", " TiB", " PiB");

  /** Its row is written by hand; test_documented_limits.py checks its default. */
  private static final String IN_NO_ENUM = "journal-bytes-max";

  @Test
  void theTablesAreCurrent() throws IOException {
    String page = renewed(Files.readAllLines(PAGE));
    if (Boolean.getBoolean("vecraft.update")) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .as("run LimitsPageTest with -Dvecraft.update=true and commit what it writes")
        .isEqualTo(page);
  }

  private static String renewed(List<String> old) {
    Map<String, String> edge = rows(Limit.values());
    Map<String, String> engine = rows(EngineLimit.values());
    var lines = new ArrayList<String>();
    for (String line : old) {
      Matcher row = ROW.matcher(line);
      if (!row.matches() || row.group(1).equals(IN_NO_ENUM)) {
        lines.add(line);
        continue;
      }
      String cells = (edge.containsKey(row.group(1)) ? edge : engine).remove(row.group(1));
      if (cells != null) {
        lines.add(cells + row.group(2) + "|");
      }
    }
    // An empty line stands between a table and its marker.
    edge.values().forEach(cells -> lines.add(lines.indexOf(END) - 1, cells + " |"));
    engine.values().forEach(cells -> lines.add(lines.lastIndexOf(END) - 1, cells + " |"));
    return String.join("\n", lines) + "\n";
  }

  /** The generated cells of each limit, by its flag. */
  private static Map<String, String> rows(ConfigurableLimit[] limits) {
    var rows = new LinkedHashMap<String, String>();
    for (ConfigurableLimit limit : limits) {
      boolean bytes = limit.flag().contains("bytes");
      String what = limit.help().replaceFirst("^bytes of ", "").replaceFirst(";.*", "");
      rows.put(
          limit.flag(),
          "| `--%s` | %s | %s to %s | %s |"
              .formatted(
                  limit.flag(),
                  shown(limit.byDefault(), bytes),
                  shown(limit.min(), bytes),
                  shown(limit.max(), bytes),
                  what));
    }
    return rows;
  }

  private static String shown(long value, boolean bytes) {
    if (!bytes || value == 0) {
      return String.format(Locale.ROOT, "%,d", value);
    }
    int unit = Long.numberOfTrailingZeros(value) / 10;
    return String.format(Locale.ROOT, "%,d%s", value >> (10 * unit), UNITS.get(unit));
  }
}
