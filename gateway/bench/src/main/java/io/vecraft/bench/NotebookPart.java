package io.vecraft.bench;

import static io.vecraft.bench.PythonDatabases.OURS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a user of Python gets without settings, beside other embedded databases. Each runs in its
 * own process with all cores, in turns, and times are those of the clock on the wall.
 */
final class NotebookPart {
  static final String SCRIPT = "notebook_run.py";
  private static final List<String> PEERS =
      List.of("qdrant-edge-py", "chromadb", "lancedb", "zvec");
  private static final int DIMENSION = 384;

  /**
   * A figure that is compared with the best peer's.
   *
   * @param recall the column with the recall that belongs to it
   */
  private record Contest(String column, String recall, boolean largerWins) {}

  private static final List<Contest> CONTESTS =
      List.of(
          new Contest("indexed s", "recall", false),
          new Contest("first P50 ms", "recall", false),
          new Contest("P50 ms", "recall", false),
          new Contest("one call queries/s", "one call recall", true),
          new Contest("first answer s", "reopened recall", false),
          new Contest("reopened P50 ms", "reopened recall", false));

  private final BenchPlan plan;
  private final PythonDatabases databases;
  private final Path scratch;
  private final Report report;

  /** The figures of each round, by the name of the package. */
  private final Map<String, List<JsonNode>> rounds = new LinkedHashMap<>();

  private NotebookPart(BenchPlan plan, PythonDatabases databases, Path scratch, Report report) {
    this.plan = plan;
    this.databases = databases;
    this.scratch = scratch;
    this.report = report;
  }

  /**
   * @param kept where Python's environment and the embeddings stay for the next run
   * @param scratch for the data set and the databases
   */
  static void run(BenchPlan plan, Path kept, Path scratch, Report report) throws IOException {
    if (!PythonDatabases.available()) {
      String missing = "notebook" + PythonDatabases.MISSING;
      if (plan.parts().size() == 1) {
        throw new IOException(missing);
      }
      report.screen().line("Not measured: " + missing);
      return;
    }
    var part = new NotebookPart(plan, PythonDatabases.open(kept, report.screen()), scratch, report);
    part.installPeers();
    Path set = part.dataSet(kept);
    part.measure(set);
    WorkDirectory.delete(set);
  }

  private void installPeers() {
    rounds.put(OURS, new ArrayList<>());
    for (String peer : PEERS) {
      try {
        databases.install(peer);
        rounds.put(peer, new ArrayList<>());
      } catch (IOException e) {
        report.screen().line("Not compared: " + peer + ": " + e.getMessage());
      }
    }
  }

  private Path dataSet(Path kept) throws IOException {
    BenchPlan.Comparison wanted = plan.comparison();
    if (wanted.embeddings().isPresent()) {
      return EmbeddingSets.take(databases.python(), plan, wanted.embeddings().get(), scratch)
          .getFirst();
    }
    if (wanted.notebookSentences() > 0) {
      try {
        return EmbeddingSets.make(
                PythonSide.open(kept, report.screen()),
                plan,
                new EmbeddingSets.Wanted(wanted.notebookSentences(), List.of(DIMENSION)),
                kept.resolve("embeddings"),
                scratch)
            .getFirst();
      } catch (IOException e) {
        report.screen().line("Generated vectors instead of sentence embeddings: " + e.getMessage());
      }
    }
    return DataSet.generated(plan, DIMENSION).save(scratch);
  }

  private void measure(Path set) throws IOException {
    JsonNode size =
        databases
            .python()
            .script(SCRIPT, List.of("split", set.toString(), "" + plan.size().queries()));
    int last = plan.size().rounds();
    for (int round = 1; round <= last; round++) {
      for (String name : List.copyOf(rounds.keySet())) {
        report.screen().working("Notebook, round %d of %d: %s".formatted(round, last, name));
        try {
          JsonNode figures = turn(name, set);
          rounds.computeIfAbsent(name, _ -> new ArrayList<>()).add(figures);
        } catch (IOException e) {
          if (name.equals(OURS)) {
            throw e;
          }
          report.screen().line("Not compared: " + name + ": " + e.getMessage());
          rounds.remove(name);
        }
      }
    }
    showFigures(set.getFileName().toString(), size);
    showRatios();
  }

  private JsonNode turn(String name, Path set) throws IOException {
    Path folder = scratch.resolve(name);
    ObjectNode figures = Report.JSON.createObjectNode();
    for (String step : List.of("fill", "reopen")) {
      figures.setAll((ObjectNode) databases.script(SCRIPT, step, "" + set, name, "" + folder));
    }
    WorkDirectory.delete(folder);
    return figures;
  }

  private void showFigures(String set, JsonNode size) {
    report.root().set("notebook_set", ((ObjectNode) size).put("name", set));
    int queries = size.path("queries").asInt();
    Report.Table table =
        report.part(
            "notebook",
            ("From Python with default settings: %s, %,d vectors; first and reopened: %,d queries;"
                    + " P50 and P99: queries %,d to %,d; one call: %,d queries; median of the rounds")
                .formatted(
                    set,
                    size.path("vectors").asInt(),
                    queries / 10,
                    2 * queries,
                    3 * queries,
                    queries));
    rounds.forEach((name, runs) -> {
      Report.Row row = table.row().put("package", name);
      runs.getFirst()
          .forEachEntry((column, value) ->
              row.put(column, value.isNumber() ? median(name, column) : value.asText()));
    });
    table.show();
  }

  private void showRatios() {
    Report.Table table = report.part("notebook_ratios", "Vecraft beside the best peer of each");
    for (Contest contest : CONTESTS) {
      Comparator<String> ascending = Comparator.comparing(name -> median(name, contest.column));
      rounds.keySet().stream()
          .filter(name -> !name.equals(OURS))
          .min(contest.largerWins ? ascending.reversed() : ascending)
          .ifPresent(peer ->
              table
                  .row()
                  .put("figure", contest.column)
                  .put("vecraft", median(OURS, contest.column))
                  .put("recall", median(OURS, contest.recall))
                  .put("best peer", peer)
                  .put("peer", median(peer, contest.column))
                  .put("peer's recall", median(peer, contest.recall))
                  .put(
                      "vecraft : peer",
                      median(OURS, contest.column) / median(peer, contest.column)));
    }
    table.show();
  }

  private double median(String name, String column) {
    double[] sorted =
        rounds.getOrDefault(name, List.of()).stream()
            .mapToDouble(figures -> figures.required(column).asDouble())
            .sorted()
            .toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
