package io.vecraft.e2e.everything.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The threads of this process at one moment, virtual ones included.
 *
 * @param byId the name and the stack of each
 */
record Threads(Map<String, JsonNode> byId) {
  /** Pools that the JDK and libraries keep for the whole process. Their threads must be idle. */
  private static final Pattern SHARED =
      Pattern.compile(
          "ForkJoinPool.*|VirtualThread-unblocker|(Read|Write|Master).*Poller|process reaper.*|startstop-support-1-1");

  static Threads now() {
    try {
      Path dump = Files.createTempDirectory("threads").resolve("dump.json");
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.JSON);
      Map<String, JsonNode> byId = new HashMap<>();
      Rest.JSON
          .readTree(dump.toFile())
          .findParents("tid")
          .forEach(thread -> byId.put(thread.get("tid").asText(), thread));
      Files.delete(dump);
      Files.delete(dump.getParent());
      return new Threads(byId);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> startedSince(Threads earlier) {
    return Sets.difference(byId.keySet(), earlier.byId.keySet()).stream()
        .map(byId::get)
        .filter(thread ->
            !SHARED.matcher(thread.path("name").asText()).matches()
                || thread.path("stack").toString().contains("io.vecraft"))
        .map(thread -> thread.path("name").asText() + " " + thread.path("stack"))
        .toList();
  }
}
