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
    return from(Map.of("limit", SIZE), read, new ArrayList<>());
  }

  private static CompletableFuture<List<VersionEntry>> from(
      Map<String, ?> parameters,
      Function<Map<String, ?>, CompletableFuture<HistoryPage>> read,
      List<VersionEntry> found) {
    return read.apply(parameters)
        .thenCompose(page -> {
          found.addAll(page.versions);
          return page.cursor.isEmpty()
              ? CompletableFuture.completedFuture(List.copyOf(found))
              : from(Map.of("limit", SIZE, "cursor", page.cursor), read, found);
        });
  }
}
