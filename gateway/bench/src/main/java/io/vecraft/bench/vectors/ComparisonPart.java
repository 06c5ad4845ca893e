package io.vecraft.bench.vectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Python;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.data.EmbeddingSets;
import io.vecraft.bench.data.IndexVariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The index compared with other libraries: each has one thread and a separate process. */
public final class ComparisonPart {
  private static final String HNSWLIB_PEER = "hnswlib";

  static final String HNSWLIB = "hnswlib float32";

  public static final List<String> PEERS =
      List.of(HNSWLIB_PEER, "rabitqlib", "rabitqlib:8-bit", "pyglass-portable");

  /** The names of the peers in the report and in {@code library_run.py}. */
  private static final Map<String, String> TITLES =
      Map.ofEntries(
          Map.entry(HNSWLIB_PEER, HNSWLIB),
          Map.entry("rabitqlib", "SymphonyQG float32"),
          Map.entry("rabitqlib:8-bit", "SymphonyQG 8-bit"),
          Map.entry("pyglass-portable", "Glass 4-bit"));

  /** Of the embeddings of sentences; {@code embeddings.py} says how it gets them. */
  private static final List<Integer> DIMENSIONS = List.of(128, 384, 768, 1536);

  private static final int SENTENCES = 10_000;

  private final Harness harness;
  private final BenchPlan plan;
  private final Python python;
  private final Table table;
  private final List<String> engines = new ArrayList<>();

  private ComparisonPart(Harness harness, BenchPlan plan) throws IOException {
    this.harness = harness;
    this.plan = plan;
    this.python = new Python(harness, "");
    String title =
        "Compared with other libraries: one thread, CPU time of the process; x: times as good as"
            + " hnswlib (M %d, efConstruction %d); %s";
    this.table =
        harness.table(
            "hnswlib",
            title,
            IndexVariant.M,
            IndexVariant.EF_CONSTRUCTION,
            IndexVariant.DEFAULT_NOTE);
  }

  public static void run(Harness harness, BenchPlan plan) throws IOException {
    var part = new ComparisonPart(harness, plan);
    part.install();
    var generated = new LinkedHashSet<>(plan.askedDimensions());
    if (plan.quick() && generated.isEmpty()) {
      generated.add(64);
    }
    List<Path> embeddings = EmbeddingSets.of(harness, plan, plan.sentences(SENTENCES), DIMENSIONS);
    if (embeddings.isEmpty() && (generated.isEmpty() || plan.sentences(SENTENCES) > 0)) {
      generated.addAll(DIMENSIONS);
    }
    for (Path set : embeddings) {
      part.compare(set);
    }
    for (int dimension : generated) {
      part.compare(DataSet.generated(plan, dimension).save(harness));
    }
    part.table.show();
  }

  private void install() throws IOException {
    python.install("numpy");
    for (String peer : plan.lineup().among(PEERS)) {
      // Only hnswlib is also built from its sources, where a compiler exists.
      Harness.PeerStep install =
          peer.equals(HNSWLIB_PEER)
              ? () -> python.install(peer)
              : () -> python.installWheel(Lineup.packageOf(peer));
      if (harness.withPeer(peer, install)) {
        engines.add(peer);
      }
    }
    Stream.of(IndexVariant.values())
        .filter(variant -> variant == IndexVariant.DEFAULT || !plan.onlyDefault())
        .forEach(variant -> engines.add(variant.title()));
  }

  private static String title(String engine) {
    return TITLES.getOrDefault(engine, engine);
  }

  private void compare(Path set) throws IOException {
    int vectors = DataSet.load(set).base().length;
    String name = set.getFileName().toString();
    var contest = new Contest<>(harness, name, plan.lineup(), engines, engine -> turn(engine, set));
    for (String engine : contest.engines()) {
      Table.Row row = table.row("set", name).put("engine", title(engine));
      figures(row, contest, engine);
      row.put("rounds", contest.of(engine).size())
          .put("vectors", vectors)
          .put("bytes/vector", Math.round(contest.least(engine, IndexRun::bytes) / vectors));
    }
    Harness.delete(set);
  }

  private IndexRun turn(String engine, Path set) throws IOException {
    Optional<IndexVariant> ours =
        Stream.of(IndexVariant.values()).filter(one -> one.title().equals(engine)).findFirst();
    var graph = List.of(IndexVariant.M, IndexVariant.EF_CONSTRUCTION);
    var sweep = Programs.words(plan.passes(), SearchWidths.ENOUGH, SearchWidths.TRIED);
    JsonNode result =
        ours.isPresent()
            ? python.run(Programs.java(), IndexRun.class.getName(), set, ours.get(), plan.passes())
            : python.script("library_run.py", "run", title(engine), set, graph, sweep);
    return Harness.JSON.treeToValue(result, IndexRun.class);
  }

  private static void figures(Table.Row row, Contest<IndexRun> contest, String engine) {
    double build = contest.least(engine, IndexRun::buildCpuSeconds);
    double thread = contest.least(engine, IndexRun::buildThreadSeconds);
    row.put("build cpu s", build)
        .put("x", contest.least(HNSWLIB_PEER, IndexRun::buildCpuSeconds) / build)
        .put("build thread s", thread)
        .put("x thread", contest.least(HNSWLIB_PEER, IndexRun::buildThreadSeconds) / thread)
        .put("build spread", contest.spread(engine, IndexRun::buildCpuSeconds));
    for (double recall : SearchWidths.RECALLS) {
      ToDoubleFunction<IndexRun> rate = run -> SearchWidths.perSecondAt(run.points(), recall);
      row.put("qps@" + recall, contest.most(engine, rate))
          .put("x@" + recall, contest.most(engine, rate) / contest.most(HNSWLIB_PEER, rate))
          .put("spread@" + recall, contest.spread(engine, rate));
    }
    contest.of(engine).stream()
        .flatMap(run -> Stream.ofNullable(run.withoutEf()))
        .max(Comparator.comparingDouble(SearchWidths.Point::perSecond))
        .ifPresent(
            best -> row.put("recall no ef", best.recall()).put("qps no ef", best.perSecond()));
  }
}
