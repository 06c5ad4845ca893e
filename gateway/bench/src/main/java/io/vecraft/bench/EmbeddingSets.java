package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Data sets of embeddings, which Python makes or reads. */
final class EmbeddingSets {
  /** In which the embeddings of the sentences are compared; {@code embeddings.py} says how. */
  static final List<Integer> DIMENSIONS = List.of(128, 384, 768, 1536);

  private static final List<String> PACKAGES =
      List.of("onnxruntime", "huggingface_hub", "tokenizers>=1,<2");

  /** How many sentences to embed, queries included, and the dimensions of their data sets. */
  record Wanted(int sentences, List<Integer> dimensions) {}

  private EmbeddingSets() {}

  /** Makes the data sets of the comparison with other libraries. */
  static List<Path> make(PythonSide python, BenchPlan plan, Path kept, Path scratch)
      throws IOException {
    return make(python, plan, new Wanted(plan.comparison().sentences(), DIMENSIONS), kept, scratch);
  }

  /**
   * Embeds sentences of the JDK's documentation comments.
   *
   * @param kept where the embeddings stay for the next run
   * @param scratch for the data sets
   */
  static List<Path> make(PythonSide python, BenchPlan plan, Wanted wanted, Path kept, Path scratch)
      throws IOException {
    Path sources = Path.of(System.getProperty("java.home"), "lib", "src.zip");
    if (!Files.exists(sources)) {
      throw new IOException("the JDK has no sources at " + sources);
    }
    python.install(PACKAGES);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "make",
                kept.toString(),
                sources.toString(),
                Integer.toString(wanted.sentences),
                Integer.toString(plan.size().queries()),
                scratch.toString()));
    wanted.dimensions.forEach(dimension -> arguments.add(Integer.toString(dimension)));
    return sets(python.script("embeddings.py", arguments));
  }

  /** Takes the rows of a file of NumPy. */
  static List<Path> take(PythonSide python, BenchPlan plan, Path file, Path scratch)
      throws IOException {
    return sets(
        python.script(
            "embeddings.py",
            List.of(
                "take",
                file.toString(),
                Integer.toString(plan.vectors().orElse(Integer.MAX_VALUE)),
                Integer.toString(plan.size().queries()),
                scratch.toString())));
  }

  private static List<Path> sets(JsonNode result) {
    List<Path> sets = new ArrayList<>();
    result.path("sets").forEach(set -> sets.add(Path.of(set.asText())));
    return sets;
  }
}
