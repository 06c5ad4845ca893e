package io.vecraft.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Some versions of a record, the newest first.
 *
 * @param cursor of the next page; empty on the last one
 */
record HistoryPage(List<VersionEntry> versions, String cursor) {
  private static final int SIZE = 100;

  static HistoryPage of(Answer answer) {
    return new HistoryPage(
        answer.list("versions", VersionEntry::of), answer.body().path("cursor").asText(""));
  }

  /** The versions of all pages; {@code read} requests the page that its parameters name. */
  static CompletableFuture<List<VersionEntry>> all(
      Function<Map<String, ?>, CompletableFuture<HistoryPage>> read) {
    return from(Map.of("limit", SIZE), Integer.MAX_VALUE, read, new ArrayList<>());
  }

  /** The newest versions: one page, unless large records end it early. */
  static CompletableFuture<List<VersionEntry>> newest(
      int limit, Function<Map<String, ?>, CompletableFuture<HistoryPage>> read) {
    return from(Map.of("limit", limit), limit, read, new ArrayList<>());
  }

  private static CompletableFuture<List<VersionEntry>> from(
      Map<String, ?> parameters,
      int limit,
      Function<Map<String, ?>, CompletableFuture<HistoryPage>> read,
      List<VersionEntry> found) {
    return read.apply(parameters)
        .thenCompose(page -> {
          found.addAll(page.versions);
          int next = Math.min(SIZE, limit - found.size());
          return page.cursor.isEmpty() || next <= 0
              ? CompletableFuture.completedFuture(List.copyOf(found))
              : from(Map.of("limit", next, "cursor", page.cursor), limit, read, found);
        });
  }
}
