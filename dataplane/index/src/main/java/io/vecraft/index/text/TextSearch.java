package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.Weight;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity.SimScorer;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A ranking query in a {@link TextView}: its statistics, its best records and its rows.
 *
 * <p>A score is Lucene's BM25 (k1 1.2, b 0.75) with the statistics that the caller gives. The
 * scores of the terms are floats that are added as doubles, as Lucene does, which leaves 29 bits to
 * spare: the order of the terms, which differs between segments, does not change the sum.
 *
 * <p>Used by one thread.
 */
public final class TextSearch {
  private static final BM25Similarity BM25 = new BM25Similarity();

  /** What a search asks about rows. */
  public interface Records {
    /** Whether a row that has a term is visible and passes the filter. */
    boolean accepts(int row);

    /** The id of the row's record in UTF-8. */
    byte[] id(int row);

    /** The ids of several rows, which may be faster than one by one. */
    default byte[][] ids(int[] rows) {
      return Arrays.stream(rows).mapToObj(this::id).toArray(byte[][]::new);
    }
  }

  /** A record and its score. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Hit(int row, byte[] id, float score) {}

  /**
   * @param hits best first; equal scores by the bytes of their ids
   * @param visited rows that were scored, in full or in part
   */
  public record Hits(List<Hit> hits, long visited) {}

  private final TextView view;
  private final RankingQuery query;
  private final Runnable check;
  private final List<Field> fields = new ArrayList<>();

  TextSearch(TextView view, RankingQuery query, Supplier<VisibleRows> visible, Runnable check)
      throws IOException {
    this.view = view;
    this.query = query;
    this.check = check;
    for (RankingQuery.Terms terms : query.fields()) {
      check.run();
      fields.add(new Field(terms, visible));
    }
  }

  /** The most postings and positions that {@link #best} reads; those of ended versions count. */
  public long postings() {
    long postings = 0;
    for (Field field : fields) {
      for (long rows : field.added) {
        postings += rows;
      }
      if (field.terms.window() > 0) {
        for (TermCursor.Entry entry : field.entries) {
          postings += entry == null ? 0 : entry.occurrences();
        }
      }
    }
    return postings;
  }

  /** The statistics of the versions that are current at the bound, for each field of the query. */
  public List<FieldStatistics> statistics() {
    List<FieldStatistics> statistics = new ArrayList<>(fields.size());
    for (Field field : fields) {
      statistics.add(TextView.unchecked(field::statistics));
    }
    return statistics;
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
      terms.addAll(field.groups);
    }
    Query any = WordQueries.join(terms, Occur.SHOULD);
    Query all =
        allOf().map(words -> WordQueries.join(List.of(any, words), Occur.FILTER)).orElse(any);
    return TextView.unchecked(() -> view.rows(all, check));
  }

  private Optional<Query> allOf() {
    return query
        .allOf()
        .map(words -> {
          Map<String, Analysis> analyses = new LinkedHashMap<>();
          fields.forEach(f -> analyses.put(f.names.terms(), f.terms.field().analysis()));
          List<MergedGroup> groups = fields.stream().flatMap(f -> f.groups.stream()).toList();
          return WordQueries.allInAnyField(analyses, words, query.corrections(), groups, check);
        });
  }

  /**
   * The best records. Postings that cannot reach the cut are skipped; their bounds are computed
   * from frequencies and lengths with the given statistics.
   *
   * @param statistics for each field of the query
   * @param among if few rows can be accepted, these; only they are scored then
   */
  public Hits best(
      int limit, List<FieldStatistics> statistics, Optional<RoaringBitmap> among, Records records) {
    if (limit == 0) {
      return new Hits(List.of(), 0);
    }
    var best = new BestRows(limit, records, new Exactness(query, view, check), check);
    return TextView.unchecked(() -> {
      for (int i = 0; i < fields.size(); i++) {
        fields.get(i).scoreWith(statistics.get(i));
      }
      Optional<Query> allOf = allOf();
      Weight required = allOf.isPresent() ? view.matching(allOf.get()) : null;
      SegmentScorer scorer = SegmentScorer.take();
      for (LeafReaderContext leaf : view.leaves()) {
        List<TermCursor> terms = new ArrayList<>();
        List<BestWindow> windows = new ArrayList<>();
        for (Field field : fields) {
          field.addCursors(leaf, terms);
          field.addWindow(leaf, windows);
        }
        if (!terms.isEmpty()) {
          var wanted =
              new WantedRows(
                  required == null ? null : TextView.documents(required, leaf),
                  among.map(RoaringBitmap::getIntIterator).orElse(null),
                  leaf.docBase);
          scorer.score(terms, windows, wanted, view.bound(leaf), best, check);
        }
      }
      scorer.giveBack();
      return best.hits();
    });
  }

  /** The terms of one field, looked up in each segment. */
  private final class Field {
    final RankingQuery.Terms terms;
    final FieldNames names;
    final List<BytesRef> distinct = new ArrayList<>();
    final List<MergedGroup> groups = new ArrayList<>();

    /** For each term of the query, its place in {@link #distinct}. */
    final int[] places;

    final long[] added;

    /** By segment, then by distinct term; null where the segment lacks it. */
    final TermCursor.@Nullable Entry[] entries;

    /** By distinct term, then by group; null if no visible record has it. */
    final @Nullable SimScorer[] scorers;

    Field(RankingQuery.Terms terms, Supplier<VisibleRows> visible) throws IOException {
      this.terms = terms;
      this.names = view.names(terms.field());
      this.places = new int[terms.terms().size()];
      Map<String, Integer> seen = new HashMap<>();
      for (int i = 0; i < places.length; i++) {
        places[i] = seen.computeIfAbsent(terms.terms().get(i), _ -> distinct.size());
        if (places[i] == distinct.size()) {
          distinct.add(new BytesRef(terms.terms().get(i)));
        }
      }
      for (TermGroup group : terms.groups()) {
        groups.add(new MergedGroup(group, names, view, visible.get()));
      }
      this.scorers = new SimScorer[distinct.size() + groups.size()];
      this.entries = new TermCursor.Entry[view.reader().leaves().size() * distinct.size()];
      this.added =
          TermCounts.rowsWith(view.reader(), names.terms(), distinct, view.end(), this::found);
    }

    private void found(LeafReaderContext leaf, int term, TermsEnum dictionary) throws IOException {
      entries[leaf.ord * distinct.size() + term] =
          TermCursor.Entry.of(dictionary, distinct.get(term));
    }

    FieldStatistics statistics() throws IOException {
      FieldStatistics sums = TermCounts.sums(view.reader(), names, view.end());
      long[] ended =
          TermCounts.rowsWith(view.reader(), names.ended(), distinct, view.end(), (_, _, _) -> {});
      List<Long> frequencies = new ArrayList<>(places.length);
      for (int term : places) {
        frequencies.add(added[term] - ended[term]);
      }
      groups.forEach(group -> frequencies.add(group.records()));
      return new FieldStatistics(sums.documents(), sums.tokens(), frequencies);
    }

    FieldStatistics statistics(RoaringBitmap visible) throws IOException {
      long documents = 0;
      long tokens = 0;
      for (LeafReaderContext leaf : view.leaves()) {
        NumericDocValues lengths = DocValues.getNumeric(leaf.reader(), names.length());
        var rows = new WantedRows(null, visible.getIntIterator(), leaf.docBase);
        for (int row = rows.from(0); row < view.bound(leaf); row = rows.from(row + 1)) {
          long length = TermCounts.value(lengths, row);
          documents += length > 0 ? 1 : 0;
          tokens += length;
        }
      }
      List<Long> counts = new ArrayList<>();
      for (BytesRef term : distinct) {
        check.run();
        counts.add(SubsetCounts.rowsWith(view, new Term(names.terms(), term), visible));
      }
      return new FieldStatistics(
          documents,
          tokens,
          Stream.concat(
                  Arrays.stream(places).mapToObj(counts::get),
                  groups.stream().map(MergedGroup::records))
              .toList());
    }

    void scoreWith(FieldStatistics given) {
      int[] repetitions = new int[distinct.size()];
      long[] frequencies = new long[distinct.size()];
      for (int i = 0; i < places.length; i++) {
        repetitions[places[i]]++;
        frequencies[places[i]] = given.frequencies().get(i);
      }
      for (int i = 0; i < frequencies.length; i++) {
        // Only ended versions have a term whose frequency is 0.
        boolean occurs = frequencies[i] > 0 && added[i] > 0;
        scorers[i] = occurs ? scorer(repetitions[i], frequencies[i], given) : null;
      }
      for (int i = 0; i < groups.size(); i++) {
        long frequency = given.frequencies().get(places.length + i);
        scorers[distinct.size() + i] = frequency > 0 ? scorer(1, frequency, given) : null;
      }
    }

    /** Scores with the statistics of the visible records instead of Lucene's own. */
    private SimScorer scorer(int repetitions, long frequency, FieldStatistics given) {
      long documents = given.documents();
      int window = terms.window();
      long tokens = window == 0 ? given.tokens() : Math.min(given.tokens(), documents * window);
      SimScorer scorer =
          BM25.scorer(
              terms.weight() * repetitions,
              new CollectionStatistics(names.terms(), documents, documents, tokens, documents),
              new TermStatistics(new BytesRef(), frequency, frequency));
      return window == 0 ? scorer : BestWindow.capped(scorer, window);
    }

    void addWindow(LeafReaderContext leaf, List<BestWindow> windows) throws IOException {
      BestWindow window = null;
      for (int term = 0; terms.window() > 0 && term < distinct.size(); term++) {
        TermCursor.Entry entry = entries[leaf.ord * distinct.size() + term];
        SimScorer scorer = scorers[term];
        if (entry != null && scorer != null) {
          if (window == null) {
            window = new BestWindow(terms.window(), view.norms(leaf, names));
            windows.add(window);
          }
          window.add(entry, scorer);
        }
      }
    }

    void addCursors(LeafReaderContext leaf, List<TermCursor> cursors) {
      Norms norms = null;
      for (int term = 0; term < distinct.size(); term++) {
        TermCursor.Entry entry = entries[leaf.ord * distinct.size() + term];
        SimScorer scorer = scorers[term];
        if (entry != null && scorer != null) {
          norms = norms == null ? view.norms(leaf, names) : norms;
          cursors.add(new TermCursor(entry, scorer, norms));
        }
      }
      for (int i = 0; i < groups.size(); i++) {
        MergedPostings postings = groups.get(i).in(leaf);
        SimScorer scorer = scorers[distinct.size() + i];
        if (postings.size() > 0 && scorer != null) {
          cursors.add(new TermCursor(postings, scorer, view.norms(leaf, names)));
        }
      }
    }
  }
}
