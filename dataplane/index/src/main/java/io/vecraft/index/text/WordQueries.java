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

  /**
   * The documents that match.
   *
   * @param check may throw to end the search
   */
  static Query of(String field, Words words, Runnable check) {
    return join(
        words.clauses().stream().map(clause -> of(field, clause, check)).toList(),
        words.match() == Words.Match.ANY ? Occur.SHOULD : Occur.FILTER);
  }

  private static Query of(String field, Clause clause, Runnable check) {
    List<Query> groups = new ArrayList<>();
    for (List<String> group : clause.groups()) {
      groups.add(
          join(
              group.stream().<Query>map(term -> new TermQuery(new Term(field, term))).toList(),
              Occur.SHOULD));
    }
    Query terms = join(groups, Occur.FILTER);
    return clause.steps().isEmpty() ? terms : new OrderQuery(field, clause, terms, check);
  }

  /**
   * The documents that have each word in some field. A word that is a stop word in the language of
   * one field is not required in the others either, unless no other word remains.
   *
   * @param fields by their names in Lucene
   * @param corrections by the offset of a word, another that serves as well
   * @param groups each serves for the words that it covers
   */
  static Query allInAnyField(
      Map<String, Analysis> fields,
      String words,
      Map<Integer, String> corrections,
      List<MergedGroup> groups,
      Runnable check) {
    // Languages count positions differently, so their words are aligned by offsets.
    List<NavigableMap<Integer, Word>> byField = new ArrayList<>();
    fields.forEach((field, analysis) -> byField.add(words(field, analysis, words, check)));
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
      for (Word other : wordsInFields(fields, corrections.getOrDefault(offset, ""), check)) {
        anyField.add(other.query());
        stop |= other.stop();
      }
      for (MergedGroup merged : groups) {
        if (merged.group().covers(offset)) {
          anyField.add(merged);
          // "the" may become "theory".
          stop &= merged.group().prefix().isEmpty();
        }
      }
      all.add(join(anyField, Occur.SHOULD));
      if (!stop) {
        withoutStopWords.add(all.getLast());
      }
    }
    return join(
        (withoutStopWords.isEmpty() ? all : withoutStopWords).stream().distinct().toList(),
        Occur.FILTER);
  }

  private static List<Word> wordsInFields(
      Map<String, Analysis> fields, String text, Runnable check) {
    List<Word> all = new ArrayList<>();
    if (!text.isEmpty()) {
      fields.forEach((field, analysis) -> all.addAll(words(field, analysis, text, check).values()));
    }
    return all;
  }

  /** What a field must have for the characters of the words from some offset up to {@code end}. */
  private record Word(Query query, int end, boolean stop) {
    Word and(Word next) {
      return new Word(join(List.of(query, next.query), Occur.FILTER), next.end, stop && next.stop);
    }
  }

  private static NavigableMap<Integer, Word> words(
      String field, Analysis analysis, String words, Runnable check) {
    List<Piece> all = analysis.queryPieces(words);
    NavigableMap<Integer, Word> byOffset = new TreeMap<>();
    for (List<Piece> compound : analysis.compounds(all)) {
      int end = compound.stream().mapToInt(Piece::end).max().orElseThrow();
      Query query = of(field, Clause.inOrder(compound), check);
      byOffset.merge(
          compound.getFirst().start(), new Word(query, end, isStop(compound)), Word::and);
    }
    List<Piece> pieces = analysis.outsideCompounds(all);
    // The narrowest piece of a position, which gives its offsets, is the last one that is no pair.
    Map<Integer, Piece> narrowest = new TreeMap<>();
    pieces.stream()
        .filter(piece -> piece.kind() != Piece.Kind.PAIR)
        .forEach(piece -> narrowest.put(piece.position(), piece));
    Map<Integer, List<Piece>> covers = Clause.covers(Words.withoutPairedCharacters(pieces, false));
    narrowest.forEach((position, piece) -> {
      List<Piece> cover = covers.getOrDefault(position, List.of());
      Query query = of(field, Clause.anyOf(cover), check);
      // Parts share the offsets of their whole if a filter has changed its length.
      byOffset.merge(
          piece.start(),
          new Word(query, Math.max(piece.end(), piece.start() + 1), isStop(cover)),
          Word::and);
    });
    return byOffset;
  }

  /** A part such as the "i" of "iPhone" belongs to a word that is no stop word. */
  private static boolean isStop(List<Piece> pieces) {
    return pieces.stream().allMatch(Piece::stop);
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
