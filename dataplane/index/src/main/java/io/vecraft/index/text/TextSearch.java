package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TermStates;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.BulkScorer;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * A ranking query in a {@link TextView}: its statistics, its best records and its rows.
 *
 * <p>A score is Lucene's BM25 (k1 1.2, b 0.75) with the statistics that the caller gives. The
 * scores of the terms are floats that Lucene adds as doubles, which leaves 29 bits to spare: the
 * order of the terms, which differs between segments, does not change the sum. For the same reason
 * conditions are never clauses of the scored query, where Lucene would round partial sums.
 *
 * <p>Used by one thread.
 */
public final class TextSearch {
  /** The rows that are scored between two checks, whether or not they are collected. */
  private static final int WINDOW_ROWS = 1 << 18;

  /** Scoring in bulk allocates buffers, which the small segments of single writes do not repay. */
  private static final int BULK_ROWS_MIN = 256;

  /** What a search asks about rows. */
  public interface Records {
    /** Whether a row that has a term is visible and passes the filter. */
    boolean accepts(int row);

    /** The id of the row's record in UTF-8. */
    byte[] id(int row);
  }

  /** A record and its score. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Hit(byte[] id, float score) {}

  /**
   * @param hits best first; equal scores by the bytes of their ids
   * @param visited rows whose score was computed in full
   */
  public record Hits(List<Hit> hits, long visited) {}

  private final TextView view;
  private final RankingQuery query;
  private final Runnable check;
  private final List<Field> fields = new ArrayList<>();

  TextSearch(TextView view, RankingQuery query, Runnable check) throws IOException {
    this.view = view;
    this.query = query;
    this.check = check;
    for (RankingQuery.Terms terms : query.fields()) {
      check.run();
      fields.add(new Field(terms));
    }
  }

  /** The most postings that {@link #best} reads; those of ended versions count. */
  public long postings() {
    long postings = 0;
    for (Field field : fields) {
      for (long rows : field.added) {
        postings += rows;
      }
    }
    return postings;
  }

  /** The statistics of the versions that are current at the bound, for each field of the query. */
  public List<FieldStatistics> statistics() {
    return fields.stream().map(field -> TextView.unchecked(field::statistics)).toList();
  }

  /**
   * The statistics of some rows alone, such as those of one tenant. It walks the postings.
   *
   * @param visible rows of versions that are current at the bound
   */
  public List<FieldStatistics> statistics(RoaringBitmap visible) {
    return fields.stream().map(f -> TextView.unchecked(() -> f.statistics(visible))).toList();
  }

  /** The rows that match, those of ended versions too. */
  public RoaringBitmap rows() {
    List<Query> terms = new ArrayList<>();
    for (Field field : fields) {
      field.distinct.forEach(term -> terms.add(new TermQuery(new Term(field.names.terms(), term))));
    }
    Query any = WordQueries.join(terms, Occur.SHOULD);
    Query all =
        allOf().map(words -> WordQueries.join(List.of(any, words), Occur.FILTER)).orElse(any);
    return TextView.unchecked(() -> view.rows(all, _ -> _ -> true, check));
  }

  private Optional<Query> allOf() {
    return query
        .allOf()
        .map(words -> {
          Map<String, Analysis> analyses = new LinkedHashMap<>();
          fields.forEach(f -> analyses.put(f.names.terms(), f.terms.field().analysis()));
          return WordQueries.allInAnyField(analyses, words);
        });
  }

  /**
   * The best records. Blocks of postings that cannot reach the cut are skipped; their bounds are
   * computed from frequencies and lengths with the given statistics.
   *
   * @param statistics for each field of the query
   * @param among if few rows can be accepted, these; only they are scored then
   */
  public Hits best(
      int limit, List<FieldStatistics> statistics, Optional<RoaringBitmap> among, Records records) {
    if (limit == 0) {
      return new Hits(List.of(), 0);
    }
    var best = new BestRows(limit, records, check);
    return TextView.unchecked(() -> {
      Weight scores = scores(statistics);
      Optional<Query> allOf = allOf();
      Weight required = allOf.isPresent() ? view.matching(allOf.get()) : null;
      for (LeafReaderContext leaf : view.leaves()) {
        ScorerSupplier supplier = scores.scorerSupplier(leaf);
        if (supplier == null) {
          continue;
        }
        supplier.setTopLevelScoringClause();
        LeafCollector collector = best.collector(leaf.docBase);
        if (required == null && among.isEmpty() && view.bound(leaf) >= BULK_ROWS_MIN) {
          scoreAll(supplier.bulkScorer(), collector, view.bound(leaf));
        } else {
          var wanted =
              new Wanted(
                  required == null ? null : TextView.documents(required, leaf),
                  among.map(RoaringBitmap::getIntIterator).orElse(null),
                  leaf.docBase);
          scoreSome(supplier.get(Long.MAX_VALUE), wanted, collector, view.bound(leaf));
        }
      }
      return best.hits();
    });
  }

  private void scoreAll(BulkScorer scorer, LeafCollector collector, int bound) throws IOException {
    for (int from = 0; from < bound; ) {
      check.run();
      from = scorer.score(collector, null, from, (int) Math.min(bound, (long) from + WINDOW_ROWS));
    }
  }

  private void scoreSome(Scorer scorer, Wanted wanted, LeafCollector collector, int bound)
      throws IOException {
    collector.setScorer(scorer);
    DocIdSetIterator scored = scorer.iterator();
    int steps = 0;
    for (int document = wanted.from(0); document < bound; ) {
      if (++steps % TextView.ROWS_PER_CHECK == 0) {
        check.run();
      }
      int found = scored.docID() < document ? scored.advance(document) : scored.docID();
      if (found == document) {
        collector.collect(document);
        found++;
      }
      document = found < bound ? wanted.from(found) : bound;
    }
  }

  private Weight scores(List<FieldStatistics> statistics) throws IOException {
    var searcher = new GivenStatistics(view);
    List<Query> terms = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      fields.get(i).addScored(terms, statistics.get(i), searcher);
    }
    Query any = WordQueries.join(terms, Occur.SHOULD);
    return searcher.createWeight(searcher.rewrite(any), ScoreMode.TOP_SCORES, 1);
  }

  /** The terms of one field, looked up in each segment. */
  private final class Field {
    final RankingQuery.Terms terms;
    final FieldNames names;
    final List<BytesRef> distinct = new ArrayList<>();

    /** For each term of the query, its place in {@link #distinct}. */
    final int[] places;

    final List<TermStates> states = new ArrayList<>();
    final long[] added;

    Field(RankingQuery.Terms terms) throws IOException {
      this.terms = terms;
      this.names = view.names(terms.field());
      this.places = new int[terms.terms().size()];
      Map<String, Integer> seen = new HashMap<>();
      for (int i = 0; i < places.length; i++) {
        places[i] = seen.computeIfAbsent(terms.terms().get(i), _ -> distinct.size());
        if (places[i] == distinct.size()) {
          distinct.add(new BytesRef(terms.terms().get(i)));
          states.add(new TermStates(view.reader().getContext()));
        }
      }
      this.added = TermCounts.rowsWith(view.reader(), names.terms(), distinct, view.end(), states);
    }

    FieldStatistics statistics() throws IOException {
      FieldStatistics sums = TermCounts.sums(view.reader(), names, view.end());
      long[] ended =
          TermCounts.rowsWith(view.reader(), names.ended(), distinct, view.end(), List.of());
      return new FieldStatistics(
          sums.documents(),
          sums.tokens(),
          Arrays.stream(places).mapToObj(term -> added[term] - ended[term]).toList());
    }

    FieldStatistics statistics(RoaringBitmap visible) throws IOException {
      long documents = 0;
      long tokens = 0;
      for (LeafReaderContext leaf : view.leaves()) {
        NumericDocValues lengths = DocValues.getNumeric(leaf.reader(), names.length());
        var rows = new Wanted(null, visible.getIntIterator(), leaf.docBase);
        for (int row = rows.from(0); row < view.bound(leaf); row = rows.from(row + 1)) {
          long length = TermCounts.value(lengths, row);
          documents += length > 0 ? 1 : 0;
          tokens += length;
        }
      }
      List<Long> counts = new ArrayList<>();
      for (BytesRef term : distinct) {
        Query with = new TermQuery(new Term(names.terms(), term));
        counts.add(
            (long) RoaringBitmap.andCardinality(visible, view.rows(with, _ -> _ -> true, check)));
      }
      return new FieldStatistics(
          documents, tokens, Arrays.stream(places).mapToObj(counts::get).toList());
    }

    void addScored(List<Query> scored, FieldStatistics given, GivenStatistics searcher) {
      int[] repetitions = new int[distinct.size()];
      long[] frequencies = new long[distinct.size()];
      for (int i = 0; i < places.length; i++) {
        repetitions[places[i]]++;
        frequencies[places[i]] = given.frequencies().get(i);
      }
      searcher.fields.put(names.terms(), given);
      for (int i = 0; i < frequencies.length; i++) {
        // Only ended versions have a term whose frequency is 0.
        if (frequencies[i] > 0 && added[i] > 0) {
          var term = new Term(names.terms(), distinct.get(i));
          searcher.frequencies.put(term, frequencies[i]);
          scored.add(
              new BoostQuery(new TermQuery(term, states.get(i)), terms.weight() * repetitions[i]));
        }
      }
    }
  }

  /** Scores with the statistics of the visible records instead of Lucene's own. */
  private static final class GivenStatistics extends IndexSearcher {
    final Map<String, FieldStatistics> fields = new HashMap<>();
    final Map<Term, Long> frequencies = new HashMap<>();

    GivenStatistics(TextView view) {
      super(view.reader());
      setQueryCache(null);
    }

    @Override
    public CollectionStatistics collectionStatistics(String field) {
      FieldStatistics given = Objects.requireNonNull(fields.get(field));
      long documents = given.documents();
      return new CollectionStatistics(field, documents, documents, given.tokens(), documents);
    }

    @Override
    public TermStatistics termStatistics(Term term, int ownFrequency, long ownOccurrences) {
      long frequency = Objects.requireNonNull(frequencies.get(term));
      return new TermStatistics(term.bytes(), frequency, frequency);
    }
  }

  /** The documents of a segment that have the required words and are among some rows. */
  private record Wanted(
      @Nullable DocIdSetIterator required, @Nullable PeekableIntIterator rows, int firstRow) {

    /** The first one from {@code target} on; targets ascend. */
    int from(int target) throws IOException {
      int document = target;
      while (true) {
        if (rows != null) {
          rows.advanceIfNeeded(firstRow + document);
          if (!rows.hasNext()) {
            return DocIdSetIterator.NO_MORE_DOCS;
          }
          document = rows.peekNext() - firstRow;
        }
        if (required == null) {
          return document;
        }
        int found = required.docID() < document ? required.advance(document) : required.docID();
        if (found == document || found == DocIdSetIterator.NO_MORE_DOCS) {
          return found;
        }
        document = found;
      }
    }
  }
}
