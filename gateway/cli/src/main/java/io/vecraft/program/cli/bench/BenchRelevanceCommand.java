package io.vecraft.program.cli.bench;

import io.vecraft.bench.Harness;
import io.vecraft.bench.python.Relevance;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.cli.arguments.ModelArgument;
import io.vecraft.program.cli.output.ModelDownloads;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures the quality of searches on a labelled set. */
@Command(
    name = "relevance",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measure nDCG@10 of text, vector and hybrid search on a labelled set, and the speed of"
            + " embedding. Needs python3.")
final class BenchRelevanceCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SET",
      description =
          "A folder in the form of BEIR (Thakur and others, 2021): corpus.jsonl, queries.jsonl, and"
              + " qrels.tsv or qrels/test.tsv.")
  Path set = Path.of("");

  @Option(
      names = "--model",
      paramLabel = "MODEL",
      converter = ModelArgument.class,
      description = "The local model. Default: " + ModelSource.EXAMPLE + ".")
  ModelSource model = ModelSource.parse(ModelSource.EXAMPLE);

  @Option(
      names = "--no-peers",
      description = "Do not install and measure LanceDB and ONNX Runtime for Python.")
  boolean noPeers;

  @Mixin ReportOptions report = new ReportOptions();

  @Override
  public Integer call() throws IOException {
    if (!Files.isRegularFile(set.resolve("corpus.jsonl"))) {
      throw new UsageException(set + " is not a folder with corpus.jsonl");
    }
    Path modelFolder = ModelDownloads.download(model);
    try (Harness harness = Harnesses.open(report)) {
      new Relevance(harness, set).run(model, modelFolder, !noPeers);
      return report.save(harness.finish());
    }
  }
}
