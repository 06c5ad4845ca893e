package io.vecraft.storage.read;

import io.vecraft.proto.journal.PassageVector;
import java.util.ArrayList;
import java.util.List;

/** The parts of a text that passages stand for. */
public final class PassageTexts {
  private PassageTexts() {}

  /**
   * The text of each passage. It is empty unless they are in order, do not overlap, and leave out
   * only white space.
   */
  public static List<String> of(String text, List<PassageVector> passages) {
    var parts = new ArrayList<String>(passages.size());
    int length = text.codePointCount(0, text.length());
    int codePoints = 0;
    int units = 0;
    for (PassageVector passage : passages) {
      if (passage.getStart() < codePoints
          || passage.getEnd() <= passage.getStart()
          || passage.getEnd() > length) {
        return List.of();
      }
      int start = text.offsetByCodePoints(units, passage.getStart() - codePoints);
      if (!text.substring(units, start).isBlank()) {
        return List.of();
      }
      units = text.offsetByCodePoints(start, passage.getEnd() - passage.getStart());
      codePoints = passage.getEnd();
      parts.add(text.substring(start, units));
    }
    return text.substring(units).isBlank() ? parts : List.of();
  }
}
