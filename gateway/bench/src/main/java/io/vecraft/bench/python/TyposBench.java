package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import io.vecraft.bench.driver.MeasuredServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Misspelt and incomplete words in a server with default settings, in tantivy and in Meilisearch.
 */
public final class TyposBench {
  private final Harness harness;
  private final List<Path> sets;
  private final Python python;

  /** Each set is a folder in the form of BEIR. */
  public TyposBench(Harness harness, List<Path> sets) throws IOException {
    this.harness = harness;
    this.sets = sets.stream().map(set -> set.toAbsolutePath().normalize()).toList();
    this.python = new Python(harness, "relevance");
  }

  /** Without titles nothing is timed. */
  public void run(Optional<Path> meilisearch, boolean quality, int titles) throws IOException {
    python.install("codespell");
    String peer = meilisearch.map(path -> path.toAbsolutePath().toString()).orElse("-");
    if (meilisearch.isEmpty()) {
      harness.line("Meilisearch is left out: --meilisearch names its program");
    }
    try (var server = MeasuredServer.start(harness, "data", false, MeasuredServer.WITHOUT_CACHE)) {
      if (quality) {
        python.installWheel("tantivy");
        show("quality", "nDCG@10", server.port(), peer);
      }
      if (titles > 0) {
        show("cost", "The documents of all sets, with and without spellings", server.port());
        show("latency", "Searches of " + titles + " titles", server.port(), peer, titles);
      }
    }
  }

  private void show(String step, String title, Object... arguments) throws IOException {
    JsonNode rows = python.script("typos_run.py", step, List.of(arguments), sets).path("rows");
    Table table = harness.table(step, "%s", title);
    for (JsonNode row : rows) {
      String first = row.fieldNames().next();
      Table.Row shown = table.row(first, row.get(first).asText());
      row.forEachEntry((column, x) -> shown.put(column, x.isNumber() ? x.asDouble() : x));
    }
    table.show();
  }
}
