package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The index compared with other libraries: one thread each, the same vectors, each engine in a
 * dedicated process, in turns, so that a machine whose speed changes does so for all.
 */
final class ComparisonPart {
  static final String HNSWLIB = Library.HNSWLIB.engines().getFirst();

  private interface Measurement {
    JsonNode of(Path set) throws IOException;
  }

  /**
   * What is compared.
   *
   * @param optional whether the others are compared without it when it fails
   */
  private record Engine(String title, boolean optional, Measurement measurement) {}

  private record Point(int ef, double recall, double perSecond) implements SearchWidths.Point {}

  /**
   * @param buildThreadSeconds without the compiler and the collector of a JVM
   * @param withoutEf the default search, of our own index
   */
  private record Run(
      double buildCpuSeconds,
      double buildThreadSeconds,
      long bytes,
      List<Point> points,
      Optional<Point> withoutEf) {
    double perSecondAt(double recall) {
      return SearchWidths.perSecondAt(points, recall);
    }
  }

  /** What an engine gave for one data set, round by round. */
  private record Turns(Engine engine, List<Run> runs) {
    Turns(Engine engine) {
      this(engine, new ArrayList<>());
    }
  }

  private final BenchPlan plan;
  private final PythonSide python;
  private final ReportOutput screen;
  private final Report.Table table;
  private final List<Engine> engines = new ArrayList<>();

  private ComparisonPart(BenchPlan plan, PythonSide python, Report report) {
    this.plan = plan;
    this.python = python;
    this.screen = report.screen();
    this.table =
        report.part(
            "hnswlib",
            ("Compared with other libraries: one thread, CPU time of the process; x: times as good"
                    + " as hnswlib (M %d, efConstruction %d); %s")
                .formatted(
                    IndexVariant.M, IndexVariant.EF_CONSTRUCTION, IndexVariant.DEFAULT_NOTE));
  }

  /**
   * @param kept where Python's environment and the embeddings stay for the next run
   * @param scratch for the data sets
   */
  static void run(BenchPlan plan, Path kept, Path scratch, Report report) throws IOException {
    PythonSide python = PythonSide.open(kept, report.screen());
    python.install(List.of("numpy"));
    var part = new ComparisonPart(plan, python, report);
    part.findEngines();
    List<Integer> generated = new ArrayList<>(plan.comparison().generated());
    for (Path set : part.embeddings(kept.resolve("embeddings"), scratch, generated)) {
      part.compare(set);
      WorkDirectory.delete(set);
    }
    for (int dimension : generated.stream().distinct().toList()) {
      Path set = DataSet.generated(plan, dimension).save(scratch);
      part.compare(set);
      WorkDirectory.delete(set);
    }
    part.table.show();
  }

  private void findEngines() {
    for (Library library : Library.values()) {
      try {
        python.install(library.requirement());
        for (String engine : library.engines()) {
          engines.add(new Engine(engine, true, set -> library(engine, set)));
        }
      } catch (IOException e) {
        screen.line("Not compared: " + library.distribution() + ": " + e.getMessage());
      }
    }
    for (IndexVariant variant : IndexVariant.values()) {
      engines.add(new Engine(variant.title(), false, set -> vecraft(variant, set)));
    }
  }

  /**
   * @param generated gets the dimensions of embeddings that are not made
   */
  private List<Path> embeddings(Path kept, Path scratch, List<Integer> generated)
      throws IOException {
    if (plan.comparison().embeddings().isPresent()) {
      return EmbeddingSets.take(python, plan, plan.comparison().embeddings().get(), scratch);
    }
    if (plan.comparison().sentences() == 0) {
      if (generated.isEmpty()) {
        generated.addAll(EmbeddingSets.DIMENSIONS);
      }
      return List.of();
    }
    try {
      return EmbeddingSets.make(python, plan, kept, scratch);
    } catch (IOException e) {
      screen.line("Generated vectors instead of sentence embeddings: " + e.getMessage());
      generated.addAll(EmbeddingSets.DIMENSIONS);
      return List.of();
    }
  }

  private void compare(Path set) throws IOException {
    int vectors = exactAnswers(set);
    List<Turns> all = new ArrayList<>(engines.stream().map(Turns::new).toList());
    int rounds = plan.size().rounds();
    for (int round = 1; round <= rounds; round++) {
      for (Turns turns : List.copyOf(all)) {
        String title = turns.engine.title;
        screen.working("%s, round %d of %d: %s".formatted(set.getFileName(), round, rounds, title));
        try {
          turns.runs.add(run(turns.engine.measurement.of(set)));
        } catch (IOException e) {
          if (!turns.engine.optional) {
            throw e;
          }
          screen.line(
              "Not compared: %s on %s: %s".formatted(title, set.getFileName(), e.getMessage()));
          all.remove(turns);
        }
      }
    }
    List<Run> hnswlib =
        all.stream()
            .filter(turns -> turns.engine.title.equals(HNSWLIB))
            .flatMap(turns -> turns.runs.stream())
            .toList();
    for (Turns turns : all) {
      Report.Row row =
          table.row().put("set", set.getFileName().toString()).put("engine", turns.engine.title);
      report(row, turns.runs, hnswlib);
      row.put("vectors", vectors);
      row.put("bytes/vector", Math.round(least(turns.runs, Run::bytes) / vectors));
    }
  }

  /** Stores what is right with the data set, where that is missing; returns how many vectors. */
  private static int exactAnswers(Path set) throws IOException {
    DataSet loaded = DataSet.load(set);
    NpyFile.write(set.resolve("worst.npy"), loaded.worst());
    return loaded.base().length;
  }

  private static void report(Report.Row row, List<Run> own, List<Run> hnswlib) {
    double build = least(own, Run::buildCpuSeconds);
    row.put("build cpu s", build).put("x", least(hnswlib, Run::buildCpuSeconds) / build);
    double thread = least(own, Run::buildThreadSeconds);
    row.put("build thread s", thread)
        .put("x thread", least(hnswlib, Run::buildThreadSeconds) / thread);
    row.put("build spread", spread(own, Run::buildCpuSeconds));
    for (double recall : SearchWidths.RECALLS) {
      double best = most(own, run -> run.perSecondAt(recall));
      row.put("qps@" + recall, best)
          .put("x@" + recall, best / most(hnswlib, run -> run.perSecondAt(recall)));
      row.put("spread@" + recall, spread(own, run -> run.perSecondAt(recall)));
    }
    own.stream()
        .flatMap(run -> run.withoutEf.stream())
        .max(Comparator.comparingDouble(Point::perSecond))
        .ifPresent(best -> row.put("recall no ef", best.recall).put("qps no ef", best.perSecond));
  }

  private static double least(List<Run> runs, ToDoubleFunction<Run> figure) {
    return runs.stream().mapToDouble(figure).min().orElse(0);
  }

  private static double most(List<Run> runs, ToDoubleFunction<Run> figure) {
    return runs.stream().mapToDouble(figure).max().orElse(0);
  }

  /** Largest over smallest. */
  private static double spread(List<Run> runs, ToDoubleFunction<Run> figure) {
    double min = least(runs, figure);
    return min > 0 ? most(runs, figure) / min : 0;
  }

  private static Run run(JsonNode result) {
    List<Point> points = new ArrayList<>();
    for (JsonNode point : result.path("points")) {
      points.add(point(point));
    }
    double build = result.path("buildCpuSeconds").asDouble();
    return new Run(
        build,
        result.path("buildThreadSeconds").asDouble(build),
        result.path("bytes").asLong(),
        points,
        Optional.ofNullable(result.get("withoutEf")).map(ComparisonPart::point));
  }

  private static Point point(JsonNode point) {
    return new Point(
        point.path("ef").asInt(),
        point.path("recall").asDouble(),
        point.path("perSecond").asDouble());
  }

  private JsonNode library(String engine, Path set) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                engine,
                set.toString(),
                Integer.toString(IndexVariant.M),
                Integer.toString(IndexVariant.EF_CONSTRUCTION),
                Integer.toString(plan.size().passes()),
                Double.toString(SearchWidths.ENOUGH)));
    SearchWidths.tried().forEach(ef -> arguments.add(Integer.toString(ef)));
    return python.script("library_run.py", arguments);
  }

  private JsonNode vecraft(IndexVariant variant, Path set) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> !argument.startsWith("-javaagent"))
        .forEach(command::add);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(IndexRun.class.getName(), set.toString(), variant.name()));
    command.add(Integer.toString(plan.size().passes()));
    return python.run(command);
  }
}
