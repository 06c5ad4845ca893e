package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a field must have for one word, or for a phrase.
 *
 * @param groups it must have some term of each group
 * @param steps unless there are none, some way along these must also be in one of its texts
 */
record Clause(List<List<String>> groups, List<Step> steps) {
  /** A term that leads from one position of the words to a later one; the first position is 0. */
  record Step(String term, int from, int to) {}

  /** Where a text has the terms of a clause; each term is asked for once at most. */
  interface Places {
    /** For each occurrence its position, then the position after it. */
    int[] of(String term);
  }

  static Clause anyOf(List<Piece> pieces) {
    return new Clause(List.of(pieces.stream().map(Piece::term).toList()), List.of());
  }

  static Clause allOf(List<Piece> pieces) {
    return new Clause(pieces.stream().map(piece -> List.of(piece.term())).toList(), List.of());
  }

  /** The pieces next to each other and in their order; a whole stands for its parts. */
  static Clause inOrder(List<Piece> pieces) {
    List<Step> steps = steps(pieces);
    if (steps.isEmpty()) {
      return anyOf(pieces);
    }
    return new Clause(
        covers(pieces).values().stream().map(c -> c.stream().map(Piece::term).toList()).toList(),
        steps);
  }

  /** There are none if all pieces begin at one position. */
  static List<Step> steps(List<Piece> pieces) {
    int first = pieces.getFirst().position();
    int last = pieces.getLast().position() + pieces.getLast().length();
    List<Step> steps = new ArrayList<>();
    if (pieces.getLast().position() != first) {
      for (Piece p : pieces) {
        steps.add(
            new Step(
                p.term(), p.position() - first, Math.min(last, p.position() + p.length()) - first));
      }
    }
    return steps;
  }

  /** For each position, the pieces that cover it. */
  static Map<Integer, List<Piece>> covers(List<Piece> pieces) {
    Map<Integer, List<Piece>> covers = new TreeMap<>();
    for (Piece piece : pieces) {
      for (int position = piece.position(); position < piece.coversUpTo(); position++) {
        covers.computeIfAbsent(position, _ -> new ArrayList<>()).add(piece);
      }
    }
    return covers;
  }

  Set<String> terms() {
    return groups.stream().flatMap(List::stream).collect(Collectors.toSet());
  }

  /** Walks the graphs of the steps and of a text together. */
  boolean isInOrder(Places places) {
    int last = steps.getLast().to;
    // For each position of the words, the positions of the text at which the way continues.
    BitSet[] reached = new BitSet[last + 1];
    Map<String, int[]> read = new HashMap<>();
    for (Step step : steps) {
      BitSet from = reached[step.from];
      if (from == null && step.from != 0) {
        continue;
      }
      int[] at = read.computeIfAbsent(step.term, places::of);
      for (int i = 0; i < at.length; i += 2) {
        if (from == null || from.get(at[i])) {
          if (step.to == last) {
            return true;
          }
          if (reached[step.to] == null) {
            reached[step.to] = new BitSet();
          }
          reached[step.to].set(at[i + 1]);
        }
      }
    }
    return false;
  }
}
