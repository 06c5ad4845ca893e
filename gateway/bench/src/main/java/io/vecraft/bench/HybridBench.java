package io.vecraft.bench;

import static io.vecraft.bench.PythonDatabases.OURS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Text and hybrid queries from Python, beside other embedded databases, on generated documents and
 * vectors. Each runs in its own process with all cores, and times are those of the clock on the
 * wall.
 */
public final class HybridBench {
  /** Names on PyPI. What follows a colon is a second way in which that package ranks by BM25. */
  public static final List<String> PEERS =
      List.of("lancedb", "zvec", "qdrant-edge-py", "qdrant-edge-py:sparse");

  private static final String SCRIPT = "hybrid_run.py";
  private static final int QUERY_WORDS = 3;
  private static final List<String> KINDS = List.of("text", "hybrid");

  /** Queries that warm up, for each one that is timed. */
  private static final int WARM_UP = 2;

  /**
   * What to measure.
   *
   * @param queries that are timed, of each kind
   * @param peers some of {@link #PEERS}
   */
  public record Plan(int documents, int dimension, int queries, List<String> peers, long seed) {}

  private final Plan plan;
  private final PythonDatabases databases;
  private final Path scratch;
  private final Report report;
  private final ArrayNode notCompared;
  private final Map<String, JsonNode> figures = new LinkedHashMap<>();

  private HybridBench(Plan plan, PythonDatabases databases, Path scratch, Report report) {
    this.plan = plan;
    this.databases = databases;
    this.scratch = scratch;
    this.report = report;
    this.notCompared = report.root().putArray("not_compared");
  }

  /**
   * Measures and shows the figures.
   *
   * @param work keeps Python's environment for the next run
   * @return the machine and all that was shown
   */
  public static ObjectNode run(Plan plan, Path work, ReportOutput screen) throws IOException {
    if (!PythonDatabases.available()) {
      throw new IOException("bench hybrid" + PythonDatabases.MISSING);
    }
    Report report = new Report(screen);
    report.root().set("machine", Report.JSON.valueToTree(Machine.describe()));
    report.root().set("plan", Report.JSON.valueToTree(plan));
    screen.line("Machine: " + report.root().get("machine"));
    PythonDatabases databases = PythonDatabases.open(work, screen);
    Path scratch = Files.createTempDirectory(work, "hybrid-");
    try {
      new HybridBench(plan, databases, scratch, report).run();
    } finally {
      WorkDirectory.delete(scratch);
    }
    report.root().set("load_average_at_end", Report.JSON.valueToTree(Machine.loadAverage()));
    return report.root();
  }

  private void run() throws IOException {
    generate();
    // The script imports that of the notebook.
    databases.python().place(NotebookPart.SCRIPT);
    measure(OURS);
    for (String peer : plan.peers) {
      try {
        databases.install(peer.replaceFirst(":.*", ""));
        measure(peer);
      } catch (IOException e) {
        leaveOut(peer, "all", "" + e.getMessage());
      }
    }
    showFigures();
    showRatios();
  }

  private void generate() throws IOException {
    report.screen().working("Generating %,d documents".formatted(plan.documents));
    var texts = new GeneratedTexts(plan.seed);
    int queries = KINDS.size() * (WARM_UP + 1) * plan.queries;
    write("documents.txt", Stream.generate(texts::document).limit(plan.documents));
    write("queries.txt", Stream.generate(() -> texts.query(QUERY_WORDS)).distinct().limit(queries));
    NpyFile.Rows rows = Mixture.rows(plan.dimension, plan.seed);
    NpyFile.write(scratch.resolve("documents.npy"), plan.documents, plan.dimension, rows);
    NpyFile.write(
        scratch.resolve("queries.npy"), queries, plan.dimension, i -> rows.row(plan.documents + i));
  }

  private void write(String name, Stream<String> lines) throws IOException {
    Iterable<String> once = lines::iterator;
    Files.write(scratch.resolve(name), once);
  }

  private void measure(String name) throws IOException {
    report.screen().working("Measuring " + name);
    Path folder = scratch.resolve("database");
    try {
      JsonNode result =
          databases.script(SCRIPT, "" + scratch, "" + plan.queries, name, "" + folder);
      result.path("failures").forEachEntry((kind, why) -> leaveOut(name, kind, why.asText()));
      figures.put(name, result.required("figures"));
    } finally {
      WorkDirectory.delete(folder);
    }
  }

  private void leaveOut(String name, String queries, String reason) {
    notCompared.addObject().put("package", name).put("queries", queries).put("reason", reason);
    report.screen().line("Not compared: %s, %s queries: %s".formatted(name, queries, reason));
  }

  private void showFigures() {
    Report.Table table =
        report.part(
            "hybrid",
            ("From Python with default settings: %,d generated documents, generated vectors of %,d"
                    + " dimensions; %,d queries of %d words after %,d others; 10 hits with their text")
                .formatted(
                    plan.documents,
                    plan.dimension,
                    plan.queries,
                    QUERY_WORDS,
                    WARM_UP * plan.queries));
    figures.forEach((name, values) -> {
      Report.Row row = table.row().put("package", name);
      values.forEachEntry(
          (column, value) -> row.put(column, value.isNumber() ? value.asDouble() : value.asText()));
    });
    table.show();
  }

  private void showRatios() {
    Report.Table table = report.part("hybrid_ratios", "Vecraft beside the fastest peer of each");
    compare(table, "searchable s");
    for (String kind : KINDS) {
      compare(table, kind + " P50 ms");
      compare(table, kind + " P99 ms");
    }
    table.show();
  }

  private void compare(Report.Table table, String column) {
    double ours = figure(OURS, column);
    Report.Row row = table.row().put("figure", column).put("vecraft", ours);
    figures.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(OURS) && entry.getValue().has(column))
        .map(Map.Entry::getKey)
        .min(Comparator.comparing(name -> figure(name, column)))
        .ifPresentOrElse(
            peer ->
                row.put("fastest peer", peer)
                    .put("peer", figure(peer, column))
                    .put("vecraft : peer", ours / figure(peer, column)),
            () -> row.put("fastest peer", "none"));
  }

  private double figure(String name, String column) {
    return Objects.requireNonNull(figures.get(name)).required(column).asDouble();
  }
}
