package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds the passages of a field that show why it matched. The best passage has the most different
 * terms, then the most matches, then the earliest place. Passages do not overlap, and end between
 * words where there are spaces. All offsets count code points. Safe for concurrent use.
 */
public final class Highlighter {
  /** How far the end of a passage moves to reach a space. */
  private static final int WORD_LENGTH_MAX = 24;

  /**
   * A part of a text.
   *
   * @param element the position of the text among those of the field
   * @param start of the passage in that text
   * @param text the passage as it stands there
   * @param ranges the start and the end of each match in the passage
   */
  public record Passage(int element, int start, String text, List<Integer> ranges) {}

  /** Tokens that overlap, such as an identifier and its parts, are one match. */
  private record Match(int start, int end, List<String> terms) {}

  /** The part of a text from {@code start} to {@code end}, with the matches in it. */
  private record Span(int element, int[] text, int start, int end, List<Match> matches) {
    Span part(int from, int to) {
      return new Span(
          element,
          text,
          from,
          to,
          matches.stream().filter(m -> m.start >= from && m.end <= to).toList());
    }
  }

  /** The matches from {@code first} to {@code last} of a span that no passage has taken yet. */
  private record Window(Span free, int first, int last, int terms) {}

  private static final Comparator<Window> BEST_FIRST =
      Comparator.<Window>comparingInt(window -> -window.terms)
          .thenComparingInt(window -> window.first - window.last)
          .thenComparingInt(window -> window.free.element)
          .thenComparingInt(window -> window.free.start);

  private final Analysis analysis;
  private final Set<String> terms;
  private final int passagesMax;
  private final int length;

  /**
   * A highlighter of terms of that analysis.
   *
   * @param length the most code points of a passage, unless one match is longer
   */
  public Highlighter(Analysis analysis, Set<String> terms, int passagesMax, int length) {
    this.analysis = analysis;
    this.terms = Set.copyOf(terms);
    this.passagesMax = passagesMax;
    this.length = length;
  }

  /** The passages of a field with these texts, the best first; none without a match. */
  public List<Passage> passages(List<String> texts) {
    var windows = new PriorityQueue<Window>(BEST_FIRST);
    for (int element = 0; element < texts.size(); element++) {
      List<Match> matches = matches(texts.get(element));
      if (!matches.isEmpty()) {
        int[] text = texts.get(element).codePoints().toArray();
        best(new Span(element, text, 0, text.length, matches)).ifPresent(windows::add);
      }
    }
    var passages = new ArrayList<Passage>();
    while (passages.size() < passagesMax && !windows.isEmpty()) {
      Window window = windows.remove();
      Span taken = withContext(window);
      passages.add(passage(taken));
      best(window.free.part(window.free.start, taken.start)).ifPresent(windows::add);
      best(window.free.part(taken.end, window.free.end)).ifPresent(windows::add);
    }
    return passages;
  }

  private List<Match> matches(String text) {
    List<Token> tokens =
        analysis.tokens(text).stream()
            .filter(token -> terms.contains(token.term()))
            .sorted(Comparator.comparingInt(Token::start))
            .toList();
    var matches = new ArrayList<Match>();
    int units = 0;
    int codePoints = 0;
    for (Token token : tokens) {
      codePoints += text.codePointCount(units, token.start());
      units = token.start();
      int end = codePoints + text.codePointCount(token.start(), token.end());
      var match = new Match(codePoints, end, new ArrayList<>());
      if (!matches.isEmpty() && codePoints < matches.getLast().end) {
        Match before = matches.removeLast();
        match = new Match(before.start, Math.max(before.end, end), before.terms);
      }
      match.terms.add(token.term());
      matches.add(match);
    }
    return matches;
  }

  /** Slides a window of the passage's length over the matches. */
  private Optional<Window> best(Span free) {
    Optional<Window> best = Optional.empty();
    var counts = new HashMap<String, Integer>();
    int first = 0;
    for (int last = 0; last < free.matches.size(); last++) {
      Match added = free.matches.get(last);
      added.terms.forEach(term -> counts.merge(term, 1, Integer::sum));
      for (; first < last && added.end - free.matches.get(first).start > length; first++) {
        for (String term : free.matches.get(first).terms) {
          counts.computeIfPresent(term, (_, count) -> count == 1 ? null : count - 1);
        }
      }
      var window = new Window(free, first, last, counts.size());
      if (best.isEmpty() || BEST_FIRST.compare(window, best.get()) < 0) {
        best = Optional.of(window);
      }
    }
    return best;
  }

  /** Puts the matches into the middle of a passage, which cuts no other match. */
  private Span withContext(Window window) {
    Span free = window.free;
    List<Match> matches = free.matches;
    int from = matches.get(window.first).start;
    int to = matches.get(window.last).end;
    int lowest = window.first == 0 ? free.start : matches.get(window.first - 1).end;
    int highest = window.last + 1 == matches.size() ? free.end : matches.get(window.last + 1).start;
    int spare = Math.max(0, length - (to - from));
    int before = Math.min(from - lowest, Math.max(spare / 2, spare - (highest - to)));
    int after = Math.min(highest - to, spare - before);
    int start = atSpace(free.text, from - before, from);
    int end = atSpace(free.text, to + after, to);
    while (start < from && Character.isWhitespace(free.text[start])) {
      start++;
    }
    while (end > to && Character.isWhitespace(free.text[end - 1])) {
      end--;
    }
    return free.part(start, end);
  }

  /** The nearest border of a word on the way to a match; the place itself if none is near. */
  private static int atSpace(int[] text, int place, int match) {
    int step = Integer.signum(match - place);
    for (int moved = 0; moved <= Math.min(WORD_LENGTH_MAX, Math.abs(match - place)); moved++) {
      int at = place + step * moved;
      if (at == 0
          || at == text.length
          || Character.isWhitespace(text[at - 1])
          || Character.isWhitespace(text[at])) {
        return at;
      }
    }
    return place;
  }

  private static Passage passage(Span span) {
    var ranges = new ArrayList<Integer>();
    for (Match match : span.matches) {
      ranges.add(match.start - span.start);
      ranges.add(match.end - span.start);
    }
    String text = new String(span.text, span.start, span.end - span.start);
    return new Passage(span.element, span.start, text, ranges);
  }
}
