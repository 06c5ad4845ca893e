package io.vecraft.storage.read;

import io.vecraft.index.filter.Filter;
import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.Words;

/** Analyses the words of a filter. */
public final class FilterWords {
  private FilterWords() {}

  /**
   * The terms of a condition by the analysis that it names.
   *
   * @throws io.vecraft.common.error.VecraftException {@code unavailable} when only a later release
   *     has that analysis
   */
  public static Words of(Filter.Words condition) {
    Analysis analysis;
    try {
      analysis = Analysis.of(condition.language(), condition.revision());
    } catch (IllegalArgumentException e) {
      throw OlderProcess.doesNotKnow(
          OlderProcess.EITHER,
          "revision %d of the analysis \"%s\""
              .formatted(condition.revision(), condition.language()));
    }
    return analysis.words(
        condition.words(),
        switch (condition.match()) {
          case ALL -> Words.Match.ALL;
          case ANY -> Words.Match.ANY;
          case PHRASE -> Words.Match.PHRASE;
        });
  }
}
