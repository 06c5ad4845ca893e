package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The condition that a field has any, all or the phrase of some words.
 *
 * <p>A field has an identifier if it has the whole or all of its parts, so {@code iPhone}, {@code
 * iphone} and {@code i-phone} find {@code iPhone}. In scripts without spaces a pair of characters
 * counts as a word, and "all" asks that each character is in a pair that the field has. Words
 * without terms match nothing.
 *
 * <p>Immutable and safe for many threads.
 */
public final class Words {
  /** How many of the words a field must have. */
  public enum Match {
    ANY,
    /** They may be in different elements of an array. */
    ALL,
    /** Next to each other, in their order, in one element of an array. */
    PHRASE
  }

  /** Where a field has the terms of a phrase; each term is asked for once at most. */
  interface Places {
    /** For each occurrence its position, then the position after it. */
    int[] of(String term);
  }

  private final Analysis analysis;
  private final Match match;
  private final List<Piece> pieces;
  private final List<List<String>> groups;
  private final Set<String> terms = new HashSet<>();

  Words(Analysis analysis, List<Piece> all, Match match) {
    this.analysis = analysis;
    this.match = match;
    this.pieces = withoutPairedCharacters(all, match == Match.PHRASE);
    this.groups =
        match == Match.ANY
            ? alternatives(pieces)
            : covers(pieces).values().stream()
                .map(c -> c.stream().map(Piece::term).toList())
                .toList();
    pieces.forEach(piece -> terms.add(piece.term()));
  }

  public Analysis analysis() {
    return analysis;
  }

  public Match match() {
    return match;
  }

  /** The number of terms, with repetitions; with none it matches nothing. */
  public int size() {
    return pieces.size();
  }

  /** Whether a field with these strings matches. The index gives the same answer. */
  public boolean foundIn(List<String> texts) {
    if (pieces.isEmpty()) {
      return false;
    }
    if (match == Match.PHRASE) {
      return texts.stream().anyMatch(this::hasPhrase);
    }
    Set<String> found = new HashSet<>();
    for (String text : texts) {
      analysis.analyse(text, chain -> found.add(chain.term().toString()));
    }
    return match == Match.ANY
        ? groups.stream().anyMatch(found::containsAll)
        : groups.stream().allMatch(group -> group.stream().anyMatch(found::contains));
  }

  /**
   * With {@link Match#ANY} a field must have all terms of some group, otherwise some term of each
   * group.
   */
  List<List<String>> groups() {
    return groups;
  }

  Set<String> terms() {
    return terms;
  }

  private boolean hasPhrase(String text) {
    Map<String, List<Integer>> found = new HashMap<>();
    analysis.analyse(
        text,
        chain -> {
          String term = chain.term().toString();
          if (terms.contains(term)) {
            List<Integer> places = found.computeIfAbsent(term, _ -> new ArrayList<>());
            places.add(chain.position());
            places.add(chain.position() + chain.length());
          }
        });
    return isPhrase(t -> found.getOrDefault(t, List.of()).stream().mapToInt(i -> i).toArray());
  }

  /** Walks the graphs of the words and of the field together. */
  boolean isPhrase(Places places) {
    int first = pieces.getFirst().position();
    int last = pieces.getLast().position() + pieces.getLast().length();
    // For each position of the words, the positions of the field at which the phrase continues.
    BitSet[] reached = new BitSet[last + 1];
    Map<String, int[]> read = new HashMap<>();
    for (Piece piece : pieces) {
      BitSet from = reached[piece.position()];
      if (from == null && piece.position() != first) {
        continue;
      }
      int to = Math.min(last, piece.position() + piece.length());
      int[] at = read.computeIfAbsent(piece.term(), places::of);
      for (int i = 0; i < at.length; i += 2) {
        if (from == null || from.get(at[i])) {
          if (to == last) {
            return true;
          }
          if (reached[to] == null) {
            reached[to] = new BitSet();
          }
          reached[to].set(at[i + 1]);
        }
      }
    }
    return false;
  }

  /** A phrase keeps the last character of a run, which leads to what follows the run. */
  static List<Piece> withoutPairedCharacters(List<Piece> all, boolean keepLast) {
    List<Piece> kept = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      boolean begins = i + 1 < all.size() && all.get(i + 1).kind() == Piece.Kind.PAIR;
      boolean ends = i > 0 && all.get(i - 1).kind() == Piece.Kind.PAIR;
      if (all.get(i).kind() != Piece.Kind.CHARACTER || !(begins || (ends && !keepLast))) {
        kept.add(all.get(i));
      }
    }
    return kept;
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

  private static List<List<String>> alternatives(List<Piece> pieces) {
    List<List<String>> alternatives = new ArrayList<>();
    boolean inParts = false;
    for (Piece piece : pieces) {
      boolean part = piece.kind() == Piece.Kind.PART;
      if (!(part && inParts)) {
        alternatives.add(new ArrayList<>());
      }
      alternatives.getLast().add(piece.term());
      inParts = part;
    }
    return alternatives;
  }
}
