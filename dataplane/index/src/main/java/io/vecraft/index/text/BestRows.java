package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Scorable;
import org.jspecify.annotations.Nullable;

/**
 * Collects the best rows of all segments. Equal scores are decided by id, also at the cut, so the
 * result does not depend on the order of the rows. Only rows that would enter are tested.
 */
final class BestRows {
  private final int limit;
  private final TextSearch.Records records;
  private final Runnable check;

  /** The worst is first. */
  private final PriorityQueue<Entry> best = new PriorityQueue<>();

  /** Rows below this score cannot enter. */
  private float cut;

  private long visited;

  BestRows(int limit, TextSearch.Records records, Runnable check) {
    this.limit = limit;
    this.records = records;
    this.check = check;
  }

  LeafCollector collector(int firstRow) {
    return new LeafCollector() {
      private @Nullable Scorable scorer;

      @Override
      public void setScorer(Scorable next) throws IOException {
        scorer = next;
        next.setMinCompetitiveScore(cut);
      }

      @Override
      public void collect(int document) throws IOException {
        Scorable current = Objects.requireNonNull(scorer);
        if (++visited % TextView.ROWS_PER_CHECK == 0) {
          check.run();
        }
        float score = current.score();
        if (score >= cut && offer(new Entry(firstRow + document, score))) {
          current.setMinCompetitiveScore(cut);
        }
      }
    };
  }

  /** Returns whether the cut has risen. */
  private boolean offer(Entry entry) {
    boolean full = best.size() == limit;
    if ((full && entry.compareTo(best.element()) <= 0) || !records.accepts(entry.row)) {
      return false;
    }
    if (full) {
      best.remove();
    }
    best.add(entry);
    if (best.size() < limit || best.element().score == cut) {
      return false;
    }
    cut = best.element().score;
    return true;
  }

  TextSearch.Hits hits() {
    List<TextSearch.Hit> hits = new ArrayList<>(best.size());
    while (!best.isEmpty()) {
      Entry entry = best.remove();
      hits.add(new TextSearch.Hit(entry.id(), entry.score));
    }
    return new TextSearch.Hits(hits.reversed(), visited);
  }

  private final class Entry implements Comparable<Entry> {
    final int row;
    final float score;
    private byte @Nullable [] id;

    Entry(int row, float score) {
      this.row = row;
      this.score = score;
    }

    byte[] id() {
      if (id == null) {
        id = records.id(row);
      }
      return id;
    }

    @Override
    public int compareTo(Entry other) {
      int byScore = Float.compare(score, other.score);
      return byScore != 0 ? byScore : Arrays.compareUnsigned(other.id(), id());
    }
  }
}
