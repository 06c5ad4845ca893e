package io.vecraft.program.local;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.program.assembly.ArchiveSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The variables that give a local cluster its archive, kept in its directory. Without them, a
 * process that a later command starts would not archive. They hold places and intervals, no keys.
 */
final class ArchiveVariables {
  private static final String PREFIX = "VECRAFT_ARCHIVE";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path file;

  ArchiveVariables(Path directory) {
    this.file = directory.resolve("archive.json");
  }

  /** Replaces the kept variables by those of this environment. */
  void keep(Map<String, String> environment) throws IOException {
    var kept = new TreeMap<>(environment);
    kept.keySet().removeIf(name -> !name.startsWith(PREFIX));
    String place = kept.getOrDefault(PREFIX, "");
    if (!place.isBlank()) {
      // Refuses a wrong place, which might contain a key, before it is stored.
      var unused = new ArchiveSettings(place);
    }
    JSON.writeValue(file.toFile(), kept);
  }

  /** Adds the kept variables that this environment does not set. */
  void addTo(Map<String, String> environment) throws IOException {
    if (Files.exists(file)) {
      JSON.readValue(file.toFile(), new TypeReference<Map<String, String>>() {})
          .forEach(environment::putIfAbsent);
    }
  }
}
