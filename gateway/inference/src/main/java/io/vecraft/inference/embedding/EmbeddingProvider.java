package io.vecraft.inference.embedding;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.Warning;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.inference.model.EmbeddingWork;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Turns texts into vectors. Safe for many threads. */
public interface EmbeddingProvider {
  /** The code of the warning that vectors may not be those of the collection's model. */
  String MODEL_DIFFERS = "model_differs";

  /** Dimension of every vector. */
  int dimension();

  /** What a text is embedded for; a model may treat the two differently. */
  enum Purpose {
    QUERY,
    DOCUMENT
  }

  /**
   * The result for some texts.
   *
   * @param vectors one per text, in the order of the texts
   * @param cut empty if every text was embedded whole
   * @param warnings why the vectors may not be those that the collection's owner expects
   */
  record Embedded(float[][] vectors, Optional<Cut> cut, List<Warning> warnings) {
    Embedded(float[][] vectors, Optional<Cut> cut) {
      this(vectors, cut, List.of());
    }
  }

  /**
   * At least one text is longer than the model reads.
   *
   * @param positions of such texts, in ascending order
   * @param message the same for every call, so that clients can sum the texts of several
   */
  record Cut(List<Integer> positions, String message) {
    static Optional<Cut> of(List<Integer> positions, String message) {
      return positions.isEmpty() ? Optional.empty() : Optional.of(new Cut(positions, message));
    }
  }

  /**
   * Splits into passages of so many tokens. Without a tokenizer, four bytes of UTF-8 count as one.
   */
  default PassageSplitter splitter(int tokens, Deadline deadline) {
    return new PassageSplitter(
        text -> Math.ceilDiv(text.getBytes(StandardCharsets.UTF_8).length, 4), tokens, tokens);
  }

  /** Whether a call may wait long: for another service, or behind other calls. */
  boolean mayWait(Purpose purpose);

  /**
   * How many texts of a write may be embedded only to compare the vectors that came with them.
   *
   * @param given how many of its records have both
   */
  int comparedMax(int given);

  /**
   * One vector per text, in the order of the texts.
   *
   * @throws io.vecraft.common.error.VecraftException {@code embedding_unavailable} when the
   *     provider fails, {@code deadline_exceeded} when time ran out
   */
  float[][] embed(List<String> texts, Deadline deadline);

  /**
   * The same for a purpose, with what was cut.
   *
   * @param work has the vectors of earlier attempts; a provider that may wait adds its own
   */
  default Embedded embed(
      List<String> texts, Purpose purpose, EmbeddingWork work, Deadline deadline) {
    return new Embedded(embed(texts, deadline), Optional.empty());
  }
}
