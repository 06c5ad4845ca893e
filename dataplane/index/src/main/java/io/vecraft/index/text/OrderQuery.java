package io.vecraft.index.text;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.ConstantScoreScorer;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/** The documents that have the steps of a {@link Clause} in their order. */
final class OrderQuery extends Query {
  private static final int[] NOWHERE = {};

  private final String field;
  private final Clause clause;
  private final Query candidates;
  private final Runnable check;

  /**
   * Reads positions only in the candidates.
   *
   * @param check may throw to end the search
   */
  OrderQuery(String field, Clause clause, Query candidates, Runnable check) {
    this.field = field;
    this.clause = clause;
    this.candidates = candidates;
    this.check = check;
  }

  @Override
  public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost)
      throws IOException {
    Weight ofTerms = searcher.createWeight(searcher.rewrite(candidates), mode, 1);
    return new ConstantScoreWeight(this, boost) {
      @Override
      public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext leaf) throws IOException {
        Scorer found = ofTerms.scorer(leaf);
        return found == null
            ? null
            : new DefaultScorerSupplier(
                new ConstantScoreScorer(score(), mode, new Positions(leaf, found.iterator())));
      }

      @Override
      public boolean isCacheable(LeafReaderContext leaf) {
        return false;
      }
    };
  }

  @Override
  public void visit(QueryVisitor visitor) {
    candidates.visit(visitor.getSubVisitor(Occur.FILTER, this));
  }

  @Override
  public String toString(String defaultField) {
    return field + ":" + clause.steps();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof OrderQuery query
        && field.equals(query.field)
        && clause.equals(query.clause);
  }

  @Override
  public int hashCode() {
    return Objects.hash(field, clause);
  }

  /** Moves postings forwards to a document; null if they lack it. */
  static @Nullable PostingsEnum at(@Nullable PostingsEnum term, int document) {
    if (term == null) {
      return null;
    }
    int found =
        term.docID() < document ? TextView.unchecked(() -> term.advance(document)) : term.docID();
    return found == document ? term : null;
  }

  /** The {@link Clause.Places} of a term in the document at which its postings stand. */
  static int[] places(@Nullable PostingsEnum term) {
    if (term == null) {
      return NOWHERE;
    }
    return TextView.unchecked(() -> {
      int[] places = new int[2 * term.freq()];
      for (int i = 0; i < places.length; i += 2) {
        places[i] = term.nextPosition();
        places[i + 1] = places[i] + TokenBuffer.length(term.getPayload());
      }
      return places;
    });
  }

  /** Tests ascending documents of a segment. */
  private final class Positions extends TwoPhaseIterator {

    private final Map<String, PostingsEnum> postings = new HashMap<>();

    Positions(LeafReaderContext leaf, DocIdSetIterator documents) throws IOException {
      super(documents);
      for (String term : clause.terms()) {
        postings.put(term, leaf.reader().postings(new Term(field, term), PostingsEnum.PAYLOADS));
      }
    }

    /** Positions can be read only once, and Lucene asks once for each document. */
    @Override
    public boolean matches() {
      // A long phrase in a long text takes as long as many ordinary rows.
      check.run();
      return clause.isInOrder(term -> places(at(postings.get(term), approximation.docID())));
    }

    @Override
    public float matchCost() {
      return clause.steps().size();
    }
  }
}
