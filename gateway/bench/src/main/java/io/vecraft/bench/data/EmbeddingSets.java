package io.vecraft.bench.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Python;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Data sets of embeddings, which Python makes or reads. Each is a directory of this run. */
public final class EmbeddingSets {
  private static final String SCRIPT = "embeddings.py";

  private EmbeddingSets() {}

  /**
   * The plan's file, else sentences of the JDK's documentation in those dimensions. The result is
   * empty if no sentences are wanted, or if they cannot be embedded.
   */
  public static List<Path> of(
      Harness harness, BenchPlan plan, int sentences, List<Integer> dimensions) throws IOException {
    if (plan.embeddings().isPresent()) {
      return List.of(take(harness, plan, plan.embeddings().get()));
    }
    try {
      return sentences == 0 ? List.of() : make(harness, sentences, plan.queries(), dimensions);
    } catch (IOException e) {
      harness.line("Generated vectors instead of sentence embeddings: %s", "" + e.getMessage());
      return List.of();
    }
  }

  /** Takes the rows of a file of NumPy. */
  public static Path take(Harness harness, BenchPlan plan, Path file) throws IOException {
    return take(harness, file, plan.vectors().orElse(Integer.MAX_VALUE), plan.queries());
  }

  /** One set of real embeddings: those of a file, else sentences in that dimension. */
  public static Path one(
      Harness harness, Optional<Path> file, int vectors, int queries, int dimension)
      throws IOException {
    return file.isPresent()
        ? take(harness, file.get(), vectors, queries)
        : make(harness, vectors, queries, List.of(dimension)).getFirst();
  }

  private static Path take(Harness harness, Path file, int vectors, int queries)
      throws IOException {
    var python = new Python(harness, "");
    python.install("numpy");
    return sets(python.script(SCRIPT, "take", file, vectors, queries, harness.scratch("")))
        .getFirst();
  }

  private static List<Path> make(Harness harness, int count, int queries, List<Integer> dimensions)
      throws IOException {
    Path sources = Path.of(System.getProperty("java.home"), "lib", "src.zip");
    if (!Files.exists(sources)) {
      throw new IOException("the JDK has no sources at " + sources);
    }
    var python = new Python(harness, "");
    python.install("onnxruntime", "huggingface_hub", "tokenizers>=1,<2");
    Path kept = harness.kept("embeddings");
    Path into = harness.scratch("");
    return sets(python.script(SCRIPT, "make", kept, sources, count, queries, into, dimensions));
  }

  private static List<Path> sets(JsonNode result) {
    return result.path("sets").valueStream().map(set -> Path.of(set.asText())).toList();
  }
}
