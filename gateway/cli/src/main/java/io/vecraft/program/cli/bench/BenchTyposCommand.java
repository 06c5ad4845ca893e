package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.python.TyposBench;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures searches with misspelt and incomplete words. */
@Command(
    name = "typos",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure nDCG@10 of misspelt queries, and the time of corrections and keystrokes, compared"
            + " with tantivy and Meilisearch. Needs python3.")
final class BenchTyposCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SET",
      arity = "1..*",
      description = "Folders of English sets, as for bench relevance.")
  List<Path> sets = List.of();

  @Option(
      names = "--meilisearch",
      paramLabel = "FILE",
      description = "The program of Meilisearch; without it, that is left out.")
  Optional<Path> meilisearch = Optional.empty();

  @Option(
      names = "--titles",
      paramLabel = "N",
      description = "Titles for the timed searches; with 0 nothing is timed. Default: 1000000.")
  int titles = 1_000_000;

  @Option(names = "--no-quality", description = "Do not measure nDCG@10.")
  boolean noQuality;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    for (Path set : sets) {
      if (!Files.isRegularFile(set.resolve("corpus.jsonl"))) {
        throw new UsageException(set + " is not a folder with corpus.jsonl");
      }
    }
    if (meilisearch.isPresent() && !Files.isExecutable(meilisearch.get())) {
      throw new UsageException("--meilisearch: " + meilisearch.get() + " is not a program");
    }
    if (titles < (noQuality ? 1 : 0)) {
      throw new UsageException("--titles must be above 0, or 0 without --no-quality");
    }
    try (Harness harness = Harnesses.open(report)) {
      new TyposBench(harness, sets).run(meilisearch, !noQuality, titles);
      return report.save(harness.finish());
    }
  }
}
