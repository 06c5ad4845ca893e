package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * Walks and grows a {@link Graph} as described by Malkov and Yashunin, "Efficient and robust
 * approximate nearest neighbor search using Hierarchical Navigable Small World graphs".
 */
final class GraphWalk {
  /** Marks candidates that were selected together before: they need not be compared again. */
  private static final long TOGETHER = Scores.EXPANDED;

  /**
   * A neighbour that is not a link gets a code unless its score with one that has a code is below
   * this share of that with the node: a milder form of the rule of {@link #select}.
   */
  private static final float APART = 0.77f;

  private final Graph graph;
  private final LevelWalk levels;
  private final Descent descent;
  private final int m;
  private final int efConstruction;

  GraphWalk(Graph graph, LevelWalk levels, Descent descent, int m, int efConstruction) {
    this.graph = graph;
    this.levels = levels;
    this.descent = descent;
    this.m = m;
    this.efConstruction = efConstruction;
  }

  /**
   * Collects in the pool what is nearest to the query of the scratch's scorer.
   *
   * @param k accepted candidates that are wanted
   * @param ef accepted candidates to be kept
   * @return whether it came to its end
   */
  boolean nearest(Scratch scratch, int size, int k, int ef, OrdinalFilter filter, WalkLimit limit) {
    int entry = graph.entry();
    int start = entry == Graph.NO_NODE ? entry : descent.start(scratch, size, entry, 0, ef);
    scratch.pool.reset(k, ef, 0);
    scratch.newWalk(size);
    return start == Graph.NO_NODE || levels.from(scratch, start, 0, filter, limit);
  }

  /** Links a node that no other thread is linking. */
  void insert(Scratch scratch, int ordinal, int size) {
    int entry = graph.entry();
    if (entry != Graph.NO_NODE && graph.level(ordinal) <= graph.level(entry)) {
      connect(scratch, ordinal, size, entry);
      return;
    }
    // A node above all others becomes the entry; only one at a time may.
    synchronized (graph.entryLock) {
      int present = graph.entry();
      if (present != Graph.NO_NODE) {
        connect(scratch, ordinal, size, present);
      } else {
        scratch.edgeWriter.ifPresent(writer -> writer.join(ordinal, scratch.near, 0));
      }
      if (present == Graph.NO_NODE || graph.level(ordinal) > graph.level(present)) {
        graph.entry(ordinal);
      }
    }
  }

  /**
   * Chooses neighbours from the top down, then links from the bottom up: whoever meets the node on
   * a level finds its links on all levels below.
   */
  private void connect(Scratch scratch, int ordinal, int size, int entry) {
    int level = graph.level(ordinal);
    int top = graph.level(entry);
    scratch.scorer.queryStored(ordinal);
    int nearest = descent.start(scratch, size, entry, level, efConstruction);
    CandidatePool pool = scratch.pool;
    Neighbours[] chosen = new Neighbours[Math.min(top, level) + 1];
    for (int l = chosen.length - 1; l >= 0; l--) {
      candidates(scratch, l, ordinal, nearest, size);
      if (pool.size() > 0) {
        nearest = pool.ordinal(pool.get(0));
      }
      chosen[l] = choose(scratch, ordinal);
    }
    for (int l = 0; l < chosen.length; l++) {
      link(scratch, l, ordinal, chosen[l]);
    }
    writeCodes(scratch, ordinal, chosen[0].ordinals());
  }

  /** Collects in the pool what a node may be linked to on a level. */
  private void candidates(Scratch scratch, int level, int ordinal, int start, int size) {
    if (level == 0 && scratch.edges.isPresent()) {
      scratch.pool.reset(efConstruction, efConstruction, salt(ordinal));
      if (scratch.edges.get().candidates(ordinal, start, size, m, efConstruction)) {
        return;
      }
    }
    scratch.pool.reset(efConstruction, efConstruction, salt(ordinal));
    scratch.newWalk(size);
    scratch.see(ordinal);
    if (start != ordinal) {
      levels.from(scratch, start, level, OrdinalFilter.ALL, WalkLimit.NONE);
    }
  }

  private static void writeCodes(Scratch scratch, int ordinal, int[] links) {
    scratch.edgeWriter.ifPresent(
        writer -> writer.join(ordinal, scratch.near, near(scratch, ordinal, links, scratch.near)));
  }

  /** A node's links, then the nearest of the pool in other directions; returns how many. */
  private static int near(Scratch scratch, int ordinal, int[] links, int[] into) {
    CandidatePool pool = scratch.pool;
    int count = Math.min(links.length, into.length);
    System.arraycopy(links, 0, into, 0, count);
    for (int i = 0; i < pool.size() && count < into.length; i++) {
      int other = pool.ordinal(pool.get(i));
      boolean linked = other == ordinal;
      for (int link : links) {
        linked |= link == other;
      }
      float score = Scores.score(pool.get(i));
      float limit = score - (1 - APART) * Math.abs(score);
      if (!linked && isApart(scratch, other, limit, into, count)) {
        into[count++] = other;
      }
    }
    return count;
  }

  /** Writes the codes of a node that is linked already. */
  void encode(Scratch scratch, int ordinal, int size) {
    scratch.scorer.queryStored(ordinal);
    scratch.pool.reset(scratch.near.length, 2 * scratch.near.length, salt(ordinal));
    scratch.newWalk(size);
    levels.from(scratch, ordinal, 0, OrdinalFilter.ALL, WalkLimit.NONE);
    int count = graph.links(0, ordinal, scratch.links);
    writeCodes(scratch, ordinal, Arrays.copyOf(scratch.links, count));
  }

  /** What a node is to be linked to on a level. */
  private record Neighbours(int[] ordinals, float[] scores) {}

  private Neighbours choose(Scratch scratch, int ordinal) {
    CandidatePool pool = scratch.pool;
    long[] candidates = pool.arrivals(pool.size());
    int count = pool.size();
    for (int i = 0; i < count; i++) {
      candidates[i] = pool.get(i) & ~TOGETHER;
    }
    int selected = select(scratch, candidates, count, m, salt(ordinal));
    return new Neighbours(
        Arrays.copyOf(scratch.selected, selected), Arrays.copyOf(scratch.selectedScores, selected));
  }

  private void link(Scratch scratch, int level, int ordinal, Neighbours neighbours) {
    int[] ordinals = neighbours.ordinals();
    if (ordinals.length == 0) {
      return;
    }
    synchronized (graph.lock(ordinal)) {
      graph.links(level, ordinal, ordinals, ordinals.length);
    }
    for (int i = 0; i < ordinals.length; i++) {
      linkBack(scratch, level, ordinals[i], ordinal, neighbours.scores()[i]);
    }
  }

  private void linkBack(Scratch scratch, int level, int node, int link, float score) {
    synchronized (graph.lock(node)) {
      int[] links = scratch.links;
      int count = graph.links(level, node, links);
      for (int i = 0; i < count; i++) {
        if (links[i] == link) {
          return;
        }
      }
      if (count < graph.width(level)) {
        graph.append(level, node, count, link);
        return;
      }
      scratch.between.queryStored(node);
      scratch.between.score(links, 0, count, scratch.scores);
      int salt = salt(node);
      long[] candidates = scratch.pool.arrivals(count + 1);
      int together = graph.selected(level, node);
      for (int i = 0; i < count; i++) {
        long mark = i < together ? TOGETHER : 0;
        candidates[i] = Scores.pack(scratch.scores[i], links[i] ^ salt, mark);
      }
      candidates[count] = Scores.pack(score, link ^ salt, 0);
      Arrays.sort(candidates, 0, count + 1);
      int selected = select(scratch, candidates, count + 1, graph.width(level), salt);
      graph.links(level, node, scratch.selected, selected);
    }
  }

  /**
   * Selects neighbours in many directions: of the sorted candidates each that is nearer to the node
   * than to all selected before it (algorithm 4 of the paper).
   */
  private int select(Scratch scratch, long[] candidates, int count, int max, int salt) {
    int[] selected = scratch.selected;
    int[] alone = scratch.alone;
    int size = 0;
    int aloneSize = 0;
    for (int i = 0; i < count && size < max; i++) {
      int candidate = Scores.ordinal(candidates[i]) ^ salt;
      float score = Scores.score(candidates[i]);
      boolean together = (candidates[i] & TOGETHER) != 0;
      boolean apart =
          together
              ? isApart(scratch, candidate, score, alone, aloneSize)
              : isApart(scratch, candidate, score, selected, size);
      if (apart) {
        selected[size] = candidate;
        scratch.selectedScores[size++] = score;
        if (!together) {
          alone[aloneSize++] = candidate;
        }
      }
    }
    return size;
  }

  /** Bits that are different for every node. */
  private static int salt(int node) {
    return ((node + 1) * 0x9E3779B9) >>> 2;
  }

  private static boolean isApart(
      Scratch scratch, int candidate, float score, int[] selected, int size) {
    float[] scores = scratch.scores;
    if (size == 0) {
      return true;
    }
    scratch.between.queryStored(candidate);
    for (int from = 0; from < size; from += 4) {
      int to = Math.min(size, from + 4);
      scratch.between.score(selected, from, to, scores);
      for (int i = from; i < to; i++) {
        if (scores[i] < score) {
          return false;
        }
      }
    }
    return true;
  }
}
