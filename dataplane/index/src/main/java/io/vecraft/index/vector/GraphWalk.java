package io.vecraft.index.vector;

import java.util.Arrays;
import java.util.Optional;

/**
 * Walks and grows a {@link Graph} as described by Malkov and Yashunin, "Efficient and robust
 * approximate nearest neighbor search using Hierarchical Navigable Small World graphs".
 */
final class GraphWalk {
  /** Marks candidates that were selected together before: they need not be compared again. */
  private static final long TOGETHER = Scores.EXPANDED;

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
        scratch.edgeWriter.ifPresent(writer -> writer.join(ordinal, new int[0]));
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
    Selection selection = scratch.selection;
    Neighbours[] chosen = new Neighbours[Math.min(top, level) + 1];
    for (int l = chosen.length - 1; l >= 0; l--) {
      if (l == 0) {
        scratch.invert(ordinal);
      }
      candidates(scratch, l, ordinal, nearest, size);
      if (pool.size() > 0) {
        nearest = pool.ordinal(pool.get(0));
      }
      begin(scratch, ordinal, l == 0 && scratch.edgeWriter.isPresent());
      selection.selectLinks(m);
      if (l == 0) {
        padFromPool(scratch, ordinal, m);
      }
      chosen[l] = selected(scratch);
    }
    // Before the links, whose changes use the selection too.
    Optional<int[]> near = scratch.edgeWriter.map(writer -> filled(scratch, ordinal, writer));
    for (int l = 0; l < chosen.length; l++) {
      link(scratch, l, ordinal, chosen[l]);
      // Higher levels only lead searches to a start, so they are linked as searches score.
      scratch.restore();
    }
    near.ifPresent(neighbours -> scratch.edgeWriter.orElseThrow().join(ordinal, neighbours));
  }

  /** Collects in the pool what a node may be linked to on a level. */
  private void candidates(Scratch scratch, int level, int ordinal, int start, int size) {
    // Edge codes estimate the scores of the metric only.
    if (level == 0 && scratch.edges.isPresent() && !scratch.isInverted()) {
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

  /** Begins a selection among the pool. */
  private static void begin(Scratch scratch, int ordinal, boolean filled) {
    CandidatePool pool = scratch.pool;
    scratch.selection.begin(pool.size(), filled);
    for (int i = 0; i < pool.size(); i++) {
      int other = pool.ordinal(pool.get(i));
      if (other != ordinal) {
        scratch.selection.add(other, Scores.score(pool.get(i)), false);
      }
    }
  }

  /** The neighbours that get codes: the links, then the nearest in other directions. */
  private static int[] filled(Scratch scratch, int ordinal, EdgeWriter writer) {
    scratch.selection.fill(writer.slots());
    padFromPool(scratch, ordinal, writer.slots());
    return scratch.selection.ordinals();
  }

  private static void padFromPool(Scratch scratch, int ordinal, int max) {
    CandidatePool pool = scratch.pool;
    Padding.pad(scratch, ordinal, place -> pool.ordinal(pool.get(place)), pool.size(), max);
  }

  /** The selection, with the scores of those that were padded. */
  private static Neighbours selected(Scratch scratch) {
    int[] ordinals = scratch.selection.ordinals();
    float[] scores = scratch.selection.scores();
    for (int i = 0; i < scores.length; i++) {
      if (Float.isNaN(scores[i])) {
        scores[i] = scratch.scorer.score(ordinals[i]);
      }
    }
    return new Neighbours(ordinals, scores);
  }

  /** Writes the codes of a node that is linked already, in a layout that has codes. */
  void encode(Scratch scratch, int ordinal, int size) {
    EdgeWriter writer = scratch.edgeWriter.orElseThrow();
    scratch.scorer.queryStored(ordinal);
    scratch.invert(ordinal);
    scratch.pool.reset(writer.slots(), 2 * writer.slots(), salt(ordinal));
    scratch.newWalk(size);
    levels.from(scratch, ordinal, 0, OrdinalFilter.ALL, WalkLimit.NONE);
    begin(scratch, ordinal, true);
    int count = graph.links(0, ordinal, scratch.links);
    for (int i = 0; i < count; i++) {
      scratch.selection.keep(scratch.links[i]);
    }
    writer.join(ordinal, filled(scratch, ordinal, writer));
  }

  /** What a node is to be linked to on a level. */
  private record Neighbours(int[] ordinals, float[] scores) {}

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
      Selection selection = scratch.selection;
      selection.begin(count + 1, false);
      for (int i = 0; i <= count; i++) {
        long entry = candidates[i];
        selection.add(Scores.ordinal(entry) ^ salt, Scores.score(entry), (entry & TOGETHER) != 0);
      }
      selection.selectLinks(graph.width(level));
      if (level == 0) {
        // Some room is left, or each further link would need a selection.
        Padding.pad(
            scratch, node, place -> Scores.ordinal(candidates[place]) ^ salt, count + 1, m + m / 2);
      }
      int[] selected = selection.ordinals();
      graph.links(level, node, selected, selected.length);
    }
  }

  /** Bits that are different for every node. */
  private static int salt(int node) {
    return ((node + 1) * 0x9E3779B9) >>> 2;
  }
}
