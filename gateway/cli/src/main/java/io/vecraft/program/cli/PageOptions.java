package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** What shapes the page of a search. */
final class PageOptions {
  @Option(
      names = "--offset",
      paramLabel = "N",
      description = "Skip so many results. With --as-of, all pages are of one moment.")
  Optional<Integer> offset = Optional.empty();

  @Option(
      names = "--facets",
      paramLabel = "FIELD",
      split = ",",
      description = "Also count the most frequent values of these fields, such as tag,year.")
  List<String> facets = List.of();

  @Option(names = "--highlight", description = "Show the passages in which the words occur.")
  boolean highlight;

  @Option(
      names = "--passages",
      paramLabel = "N",
      description =
          "Show so many of each hit's best passages, 0 to 20, in a collection with passages. Default: 1.")
  Optional<Integer> passages = Optional.empty();

  @Option(
      names = "--order-by",
      paramLabel = "FIELD",
      split = ",",
      description = "Sort by these fields in place of the score, such as year:desc,title.")
  List<String> orderBy = List.of();

  @Option(
      names = "--group-by",
      paramLabel = "FIELD",
      description = "Keep the best hit for each value of this field; -k counts groups.")
  Optional<String> groupBy = Optional.empty();

  @Option(names = "--group-size", paramLabel = "N", description = "Hits of each group. Default: 1.")
  Optional<Integer> groupSize = Optional.empty();

  @Option(
      names = "--rerank",
      paramLabel = "N",
      description = "Order the best N hits, such as 30, by the collection's reranker.")
  Optional<Integer> rerank = Optional.empty();

  @Option(names = "--total", description = "Also count the records that match.")
  boolean total;

  /** Adds those that are given to the body of a search or a query. */
  void addTo(ObjectNode body) {
    offset.ifPresent(n -> body.put("offset", n));
    if (!facets.isEmpty()) {
      facets.forEach(body.putArray("facets")::add);
    }
    passages.ifPresent(n -> body.put("passages", n));
    rerank.ifPresent(hits -> body.put("rerank", hits));
    if (total) {
      body.put("total", true);
    }
    if (highlight) {
      body.put("highlight", true);
    }
    if (!orderBy.isEmpty()) {
      ArrayNode keys = body.putArray("order_by");
      for (String key : orderBy) {
        if (key.matches(".*:(asc|desc)")) {
          int colon = key.lastIndexOf(':');
          keys.addObject()
              .put("field", key.substring(0, colon))
              .put("direction", key.substring(colon + 1));
        } else {
          keys.add(key);
        }
      }
    }
    if (groupBy.isPresent()) {
      body.putObject("group_by").put("field", groupBy.get()).put("size", groupSize.orElse(1));
    } else if (groupSize.isPresent()) {
      throw new UsageException("--group-size needs --group-by");
    }
  }
}
