package io.vecraft.bench.python;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.Table;
import io.vecraft.bench.data.GeneratedTexts;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.data.NpyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Text and hybrid queries from Python, compared with other embedded databases, on generated
 * vectors, and on generated documents or real sentences. The components are the plan in the report.
 *
 * @param queries that are timed, of each kind
 */
public record HybridBench(
    int documents, int dimension, int queries, List<String> peers, long seed) {
  public static final List<String> PEERS =
      List.of("lancedb", "zvec", "qdrant-edge-py", "qdrant-edge-py:sparse");

  private static final int QUERY_WORDS = 3;

  /** Queries that warm up, for each one that is timed. */
  private static final int WARM_UP = 2;

  private static final List<String> COMPARED =
      List.of("searchable s", "text P50 ms", "text P99 ms", "hybrid P50 ms", "hybrid P99 ms");

  public void run(Harness harness, Lineup lineup, Optional<Path> corpus) throws IOException {
    harness.put("plan", this).put("not_compared", List.of());
    var databases = new Databases(harness, "bench hybrid", peers, lineup);
    generate(harness);
    Path set = harness.scratch("");
    if (corpus.isPresent()) {
      harness.put(
          "texts",
          databases.python.script(
              "hybrid_run.py", "use_sentences", set, corpus.get().toAbsolutePath(), seed));
    }
    Databases.Turn turn =
        (name, folder) -> {
          JsonNode all =
              databases.python.script("hybrid_run.py", "run", set, queries, name, folder);
          all.path("failures")
              .forEachEntry((kind, why) -> harness.leaveOut(name, kind, why.asText()));
          return all.required("figures");
        };
    Databases.Results results = databases.compare("Hybrid", turn);
    String title =
        "From Python with default settings: %,d %s, generated vectors of %,d"
            + " dimensions; %,d queries of %d words after %,d others; 10 hits with their text";
    int warmUps = WARM_UP * queries;
    results.show(
        harness.table(
            "hybrid",
            title,
            documents,
            corpus.isPresent() ? "real sentences" : "generated documents",
            dimension,
            queries,
            QUERY_WORDS,
            warmUps));
    Table ratios = harness.table("hybrid_ratios", "Vecraft beside the fastest peer of each");
    for (String column : COMPARED) {
      Optional<String> fastest = results.bestPeer(column, false);
      Table.Row row = results.row(ratios, column).put("fastest peer", fastest.orElse("none"));
      fastest.ifPresent(peer -> results.compare(row, column, peer));
    }
    ratios.show();
  }

  private void generate(Harness harness) throws IOException {
    harness.progress("Generating %,d documents", documents);
    var texts = new GeneratedTexts(seed);
    // Text queries and hybrid queries get one half each.
    int all = 2 * (WARM_UP + 1) * queries;
    write(harness.scratch("documents.txt"), Stream.generate(texts::document).limit(documents));
    Stream<String> words = Stream.generate(() -> texts.query(QUERY_WORDS)).distinct();
    write(harness.scratch("queries.txt"), words.limit(all));
    IntFunction<float[]> rows = Mixture.rows(dimension, seed);
    NpyFile.write(harness.scratch("documents.npy"), documents, dimension, rows);
    NpyFile.write(harness.scratch("queries.npy"), all, dimension, i -> rows.apply(documents + i));
  }

  private static void write(Path file, Stream<String> lines) throws IOException {
    Iterable<String> once = lines::iterator;
    Files.write(file, once);
  }
}
