package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;

/** Conditions on words as queries of Lucene. They are built from terms, never parsed. */
final class WordQueries {
  private WordQueries() {}

  /** The documents that match; for a phrase, those that have its terms. */
  static Query of(String field, Words words) {
    boolean any = words.match() == Words.Match.ANY;
    List<Query> groups = new ArrayList<>();
    for (List<String> group : words.groups()) {
      groups.add(
          join(
              group.stream().map(t -> term(field, t)).toList(), any ? Occur.FILTER : Occur.SHOULD));
    }
    return join(groups, any ? Occur.SHOULD : Occur.FILTER);
  }

  /**
   * The documents that have each word in some field. A word that is a stop word in the language of
   * one field is not required in the others either, unless no other word remains.
   *
   * @param fields by their names in Lucene
   */
  static Query allInAnyField(Map<String, Analysis> fields, String words) {
    // Languages count positions differently, so their words are aligned by offsets.
    List<NavigableMap<Integer, Word>> byField = new ArrayList<>();
    fields.forEach((field, analysis) -> byField.add(words(field, analysis, words)));
    List<Query> all = new ArrayList<>();
    List<Query> withoutStopWords = new ArrayList<>();
    for (int offset : byField.stream().flatMap(f -> f.keySet().stream()).distinct().toList()) {
      List<Query> anyField = new ArrayList<>();
      boolean stop = false;
      for (NavigableMap<Integer, Word> field : byField) {
        Map.Entry<Integer, Word> word = field.floorEntry(offset);
        if (word != null && offset < word.getValue().end()) {
          anyField.add(word.getValue().query());
          stop |= word.getValue().stop();
        }
      }
      all.add(join(anyField, Occur.SHOULD));
      if (!stop) {
        withoutStopWords.add(all.getLast());
      }
    }
    return join(withoutStopWords.isEmpty() ? all : withoutStopWords, Occur.FILTER);
  }

  /** What a field must have for the characters of the words from some offset up to {@code end}. */
  private record Word(Query query, int end, boolean stop) {}

  private static NavigableMap<Integer, Word> words(String field, Analysis analysis, String words) {
    List<Piece> pieces = analysis.queryPieces(words);
    // The narrowest piece of a position, which gives its offsets, is the last one that is no pair.
    Map<Integer, Piece> narrowest = new TreeMap<>();
    pieces.stream()
        .filter(piece -> piece.kind() != Piece.Kind.PAIR)
        .forEach(piece -> narrowest.put(piece.position(), piece));
    Map<Integer, List<Piece>> covers = Words.covers(Words.withoutPairedCharacters(pieces, false));
    NavigableMap<Integer, Word> byOffset = new TreeMap<>();
    narrowest.forEach((position, piece) -> {
      List<Piece> cover = covers.getOrDefault(position, List.of());
      Query query = join(cover.stream().map(p -> term(field, p.term())).toList(), Occur.SHOULD);
      // A part such as the "i" of "iPhone" belongs to a word that is no stop word.
      boolean stop = cover.stream().allMatch(Piece::stop);
      byOffset.merge(
          piece.start(),
          new Word(query, Math.max(piece.end(), piece.start() + 1), stop),
          // Parts share the offsets of their whole if a filter has changed its length.
          (a, b) ->
              new Word(
                  join(List.of(a.query(), b.query()), Occur.FILTER),
                  b.end(),
                  a.stop() && b.stop()));
    });
    return byOffset;
  }

  private static Query term(String field, String term) {
    return new TermQuery(new Term(field, term));
  }

  /** Without parts it matches nothing. */
  static Query join(List<Query> parts, Occur occur) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var query = new BooleanQuery.Builder();
    parts.forEach(part -> query.add(part, occur));
    return query.build();
  }
}
