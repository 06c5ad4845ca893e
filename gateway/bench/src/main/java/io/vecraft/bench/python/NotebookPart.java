package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.EmbeddingSets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What a user of Python gets without settings, compared with other embedded databases. */
public final class NotebookPart {
  public static final List<String> PEERS = List.of("qdrant-edge-py", "chromadb", "lancedb", "zvec");

  private static final String SCRIPT = "notebook_run.py";
  private static final int DIMENSION = 384;

  /** Some of the peers do not index a small collection. */
  private static final int SENTENCES = 60_000;

  /** Between two scripts: what a server does after the first is over when the second starts. */
  private static final int PAUSE_SECONDS = 30;

  /** A figure that is compared with the best peer's, and the recall that belongs to it. */
  private record Figure(String column, String recall, boolean largerWins) {}

  private static final List<Figure> COMPARED =
      List.of(
          new Figure("indexed s", "recall", false),
          new Figure("first P50 ms", "recall", false),
          new Figure("P50 ms", "recall", false),
          new Figure("one call queries/s", "one call recall", true),
          new Figure("first answer s", "reopened recall", false),
          new Figure("reopened P50 ms", "reopened recall", false),
          new Figure("next answer s", "next recall", false),
          new Figure("next P50 ms", "next recall", false));

  private NotebookPart() {}

  /** Without the Python package it fails if it is the only part, and is left out otherwise. */
  public static void run(Harness harness, BenchPlan plan, boolean isOnlyPart) throws IOException {
    if (!isOnlyPart && !Databases.available()) {
      harness.line("Not measured: notebook %s", Databases.MISSING);
      return;
    }
    var databases = new Databases(harness, "notebook", PEERS, plan.lineup());
    Python python = databases.python;
    List<Path> sets =
        EmbeddingSets.of(harness, plan, plan.sentences(SENTENCES), List.of(DIMENSION));
    Path set = sets.isEmpty() ? DataSet.generated(plan, DIMENSION).save(harness) : sets.getFirst();
    var size = (ObjectNode) python.script(SCRIPT, "split", set, plan.queries());
    int pause = plan.quick() ? 1 : PAUSE_SECONDS;
    Databases.Turn turn =
        (name, folder) ->
            ((ObjectNode) python.script(SCRIPT, "fill", set, name, folder))
                .setAll((ObjectNode) python.script(SCRIPT, "reopen", set, name, folder, pause));
    Databases.Results results = databases.compare("Notebook", turn);
    harness.put("notebook_set", size.put("name", set.getFileName().toString()));
    int vectors = size.path("vectors").asInt();
    int n = size.path("queries").asInt();
    String title =
        "From Python with default settings: %s, %,d vectors; first, reopened and next: %,d"
            + " queries; P50 and P99: queries %,d to %,d; one call: %,d queries; median of the rounds";
    results.show(
        harness.table("notebook", title, set.getFileName(), vectors, n / 10, 2 * n, 3 * n, n));
    showRatios(results, harness.table("notebook_ratios", "Vecraft beside the best peer of each"));
    Harness.delete(set);
  }

  private static void showRatios(Databases.Results results, Table table) {
    for (Figure figure : COMPARED) {
      Optional<String> peer = results.bestPeer(figure.column, figure.largerWins);
      if (peer.isPresent()) {
        Table.Row row = results.row(table, figure.column);
        row.put("recall", results.median(Contest.OURS, figure.recall)).put("best peer", peer.get());
        results.compare(row, figure.column, peer.get());
        row.put("peer's recall", results.median(peer.get(), figure.recall));
      }
    }
    table.show();
  }
}
