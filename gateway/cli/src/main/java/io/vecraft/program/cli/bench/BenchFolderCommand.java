package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Lineup;
import io.vecraft.bench.python.FolderBench;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares the search of a folder with that of other embedded databases. */
@Command(
    name = "folder",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Sync a folder and ask questions from Python, beside other embedded databases with the same"
            + " model. Needs Linux and python3, installs the peers with pip, and downloads the model.")
final class BenchFolderCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SET",
      description =
          "A folder with corpus.jsonl and queries.jsonl as in BEIR, and spans.tsv: a header, then"
              + " the query, the document, and the start and end of each answer.")
  Path set = Path.of("");

  @Option(
      names = "--documents",
      defaultValue = "60",
      paramLabel = "N",
      description = "The first ones of the set become the files. Default: ${DEFAULT-VALUE}.")
  int documents = 60;

  @Option(
      names = "--questions",
      defaultValue = "370",
      paramLabel = "N",
      description = "Of each of two scripts, at most. Default: ${DEFAULT-VALUE}.")
  int questions = 370;

  @Option(
      names = "--pause",
      defaultValue = "30",
      paramLabel = "N",
      description = "Seconds between the two scripts. Default: ${DEFAULT-VALUE}.")
  int pause = 30;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description =
          "Of qdrant-edge-py, qdrant-edge-py:int8 (with the model's own 8-bit file), fastembed,"
              + " lancedb and chromadb, separated by commas; all by default.")
  List<String> peers = List.of();

  @Mixin LineupOptions turns = new LineupOptions();

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    ReportOptions.requireWithin("--documents", documents, 1, Integer.MAX_VALUE);
    ReportOptions.requireWithin("--questions", questions, 2, Integer.MAX_VALUE);
    ReportOptions.requireWithin("--pause", pause, 0, 500);
    for (String file : List.of("corpus.jsonl", "queries.jsonl", "spans.tsv")) {
      if (!Files.isRegularFile(set.resolve(file))) {
        throw new UsageException(set + " has no " + file);
      }
    }
    Lineup lineup = Harnesses.lineup(turns.rounds, peers, turns.once, FolderBench.PEERS);
    try (Harness harness = Harnesses.open(report)) {
      new FolderBench(documents, questions, pause, lineup.among(FolderBench.PEERS))
          .run(harness, lineup, set);
      return report.save(harness.finish());
    }
  }
}
