package io.vecraft.bench.large;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How much of the checkpoint files that a process has mapped is in memory. */
final class MappedFiles {
  static final String EXACT_VALUES = "exact values";

  private static final Pattern MAPPING = Pattern.compile("\\p{XDigit}+-\\p{XDigit}+ .*");
  private static final Pattern ROW_FILE = Pattern.compile(".*/([a-z]+)[^/]*\\.rows");

  private MappedFiles() {}

  /** KiB of one kind of files. */
  record Use(long mappedKib, long residentKib) {
    Use plus(Use other) {
      return new Use(mappedKib + other.mappedKib, residentKib + other.residentKib);
    }
  }

  /** By the part of the shard that the files hold; empty on systems other than Linux. */
  static SortedMap<String, Use> of(long pid) throws IOException {
    var uses = new TreeMap<String, Use>();
    Path mappings = Path.of("/proc/" + pid + "/smaps");
    if (!Files.exists(mappings)) {
      return uses;
    }
    String part = "";
    for (String line : Files.readAllLines(mappings)) {
      if (MAPPING.matcher(line).matches()) {
        Matcher file = ROW_FILE.matcher(line);
        part = file.matches() ? part(file.group(1)) : "";
      } else if (!part.isEmpty() && line.startsWith("Size:")) {
        uses.merge(part, new Use(kib(line), 0), Use::plus);
      } else if (!part.isEmpty() && line.startsWith("Rss:")) {
        uses.merge(part, new Use(0, kib(line)), Use::plus);
      }
    }
    return uses;
  }

  private static String part(String store) {
    return switch (store) {
      case "codes" -> "8-bit codes";
      case "vectors", "norms" -> EXACT_VALUES;
      case "links", "upper", "starts", "states", "nodes" -> "graph";
      default -> "ids and versions";
    };
  }

  private static long kib(String line) {
    return Long.parseLong(line.replaceAll("\\D", ""));
  }
}
