package io.vecraft.index.vector;

import io.vecraft.index.vector.Paths.Dropped;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Walks and grows a {@link Graph} as described by Malkov and Yashunin, "Efficient and robust
 * approximate nearest neighbor search using Hierarchical Navigable Small World graphs".
 */
final class GraphWalk {
  /** Marks candidates that were selected together before: they need not be compared again. */
  private static final long TOGETHER = Scores.EXPANDED;

  /** An insert also starts at the nodes among so many vectors before it. */
  private static final int PREVIOUS = 8;

  /** A node is searched for again each time that the graph has grown so many times. */
  private static final int GROWTH_TO_REVIEW = 4;

  /** Candidates for the links above level 0 of a node that has those on level 0 already. */
  private static final int UPPER_CANDIDATES = 32;

  private final Graph graph;
  private final LevelWalk levels;
  private final Descent descent;
  private final Paths paths;
  private final int m;
  private final int efConstruction;

  GraphWalk(Graph graph, LevelWalk levels, Descent descent, int m, int efConstruction) {
    this.graph = graph;
    this.levels = levels;
    this.descent = descent;
    this.paths = new Paths(graph, levels);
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
    if (start == Graph.NO_NODE) {
      return true;
    }
    addStarts(scratch, scratch.starts, start, filter);
    return levels.from(scratch, start, 0, filter, limit);
  }

  private static void addStarts(Scratch scratch, int[] nodes, int except, OrdinalFilter filter) {
    for (int node : nodes) {
      if (node != except && !scratch.seen(node)) {
        LevelWalk.add(scratch, node, filter);
      }
    }
  }

  /** Links a node that no other thread is linking. */
  void insert(Scratch scratch, int ordinal, int size) {
    int entry = graph.entry();
    if (entry != Graph.NO_NODE && graph.level(ordinal) <= graph.level(entry)) {
      connect(scratch, ordinal, size, entry);
    } else {
      insertAtTheTop(scratch, ordinal, size);
    }
    review(scratch, ordinal, size);
    // Later nodes crowd out the one that links to an outlier, until searches no longer pass there.
    for (int earlier = ordinal; earlier > 0 && earlier % GROWTH_TO_REVIEW == 0; ) {
      earlier /= GROWTH_TO_REVIEW;
      if (graph.isNode(earlier)) {
        review(scratch, earlier, size);
      }
    }
  }

  /** A node above all others becomes the entry; only one at a time may. */
  private void insertAtTheTop(Scratch scratch, int ordinal, int size) {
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

  /** Makes sure that a short search for the vector of a node meets it on level 0. */
  void review(Scratch scratch, int node, int size) {
    scratch.compareWith(node);
    // Also where a higher level leads to it, other queries come by level 0.
    scratch.hide(node);
    int start = descent.start(scratch, size, graph.entry(), 0, 1);
    scratch.hide(Graph.NO_NODE);
    paths.ensure(scratch, 0, start, node, size);
    paths.joinNearer(scratch, node);
    // Outliers are about equally far from all, so a search for one may start anywhere later.
    if (paths.isOutlier(scratch, node)) {
      paths.surround(scratch, node, size);
      for (int other = Math.max(0, node - PREVIOUS); other < node; other++) {
        if (graph.hasLinks(other)) {
          paths.ensure(scratch, 0, other, node, size);
        }
      }
      paths.ensure(scratch, 0, graph.entry(), node, size);
    }
    // Inverted, very long vectors lie close together. A search reaches one by its products.
    if (scratch.isInverted() && scratch.lengths.isVeryLong(node)) {
      scratch.restore();
      scratch.scorer.queryStored(node);
      paths.surround(scratch, node, size);
    }
  }

  /**
   * Links a node again if that needs an {@link InvertedScorer}. Earlier releases linked most such
   * nodes by their products.
   */
  void relinkIfInverted(Scratch scratch, int node, int size) {
    scratch.compareWith(node);
    if (scratch.isInverted()) {
      relink(scratch, node, size);
    }
  }

  /** Replaces the links of a node by those that an insert would give it now. */
  void relink(Scratch scratch, int node, int size) {
    connect(scratch, node, size, graph.entry());
  }

  /** Links a node on its levels above 0. */
  void linkAbove(Scratch scratch, int node, int size) {
    int entry = graph.entry();
    if (entry != Graph.NO_NODE && graph.level(node) <= graph.level(entry)) {
      connectAbove(scratch, node, size, entry);
      return;
    }
    synchronized (graph.entryLock) {
      int present = graph.entry();
      if (present != Graph.NO_NODE) {
        connectAbove(scratch, node, size, present);
      }
      if (present == Graph.NO_NODE || graph.level(node) > graph.level(present)) {
        graph.entry(node);
      }
    }
  }

  private void connectAbove(Scratch scratch, int node, int size, int entry) {
    if (Math.min(graph.level(node), graph.level(entry)) > 0) {
      connect(scratch, node, size, entry, 1, Math.min(efConstruction, UPPER_CANDIDATES));
    }
  }

  /**
   * Adds links on level 0 to a node, in directions in which it has none, while no other thread
   * links. The node is the query of the scratch's scorer.
   *
   * @param candidates as entries of {@link Scores}, sorted
   * @param max links that it then has at most
   */
  void addLinks(Scratch scratch, int node, long[] candidates, int max) {
    Selection selection = scratch.selection;
    selection.begin(candidates.length, /* filled= */ true);
    for (long candidate : candidates) {
      selection.add(Scores.ordinal(candidate), Scores.score(candidate), false);
    }
    int count = graph.links(0, node, scratch.links);
    for (int i = 0; i < count; i++) {
      selection.keep(scratch.links[i]);
    }
    selection.selectLinks(max);
    selection.fill(max);
    Padding.pad(scratch, node, place -> Scores.ordinal(candidates[place]), candidates.length, max);
    int[] links = selection.ordinals();
    for (int i = count; i < links.length; i++) {
      graph.append(0, node, i, links[i]);
    }
    scratch.edgeWriter.ifPresent(writer -> {
      selection.fill(writer.slots());
      writer.add(node, selection.ordinals(), selection.ordinals().length);
    });
  }

  boolean hasFewLinksBack(Scratch scratch, int node) {
    return paths.hasFewLinksBack(scratch, node);
  }

  /** Makes sure that level 0 leads from one node to another. */
  void lead(Scratch scratch, int from, int to, int size) {
    scratch.compareWith(to);
    paths.ensure(scratch, 0, from, to, size);
  }

  /**
   * Chooses neighbours from the top down, then links from the bottom up: whoever meets the node on
   * a level finds its links on all levels below.
   */
  private void connect(Scratch scratch, int ordinal, int size, int entry) {
    connect(scratch, ordinal, size, entry, 0, efConstruction);
  }

  private void connect(Scratch scratch, int ordinal, int size, int entry, int lowest, int ef) {
    int level = graph.level(ordinal);
    int top = graph.level(entry);
    scratch.compareWith(ordinal);
    int nearest = descent.start(scratch, size, entry, level, ef);
    CandidatePool pool = scratch.pool;
    Selection selection = scratch.selection;
    Neighbours[] chosen = new Neighbours[Math.min(top, level) + 1];
    for (int l = chosen.length - 1; l >= lowest; l--) {
      candidates(scratch, l, ordinal, nearest, size, ef);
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
    Optional<int[]> near =
        scratch.edgeWriter.filter(_ -> lowest == 0).map(writer -> filled(scratch, ordinal, writer));
    List<Dropped> dropped = new ArrayList<>();
    for (int l = lowest; l < chosen.length; l++) {
      link(scratch, l, ordinal, chosen[l], dropped);
    }
    near.ifPresent(neighbours -> scratch.edgeWriter.orElseThrow().join(ordinal, neighbours));
    for (Dropped links : dropped) {
      paths.replace(scratch, links, size);
      for (int node : links.to()) {
        // A detour may lead through nodes that no search for this one would pass.
        if (links.level() == 0 && paths.hasFewLinksBack(scratch, node)) {
          review(scratch, node, size);
        }
      }
    }
  }

  /** Collects in the pool what a node may be linked to on a level. */
  private void candidates(Scratch scratch, int level, int ordinal, int start, int size, int ef) {
    int[] previous = level == 0 ? previous(ordinal) : new int[0];
    // Edge codes estimate the scores of the metric only.
    if (level == 0 && scratch.edges.isPresent() && !scratch.isInverted()) {
      scratch.pool.reset(ef, ef, salt(ordinal));
      if (scratch.edges.get().candidates(ordinal, start, previous, size, m, ef)) {
        return;
      }
    }
    scratch.pool.reset(ef, ef, salt(ordinal));
    scratch.newWalk(size);
    scratch.see(ordinal);
    if (start != ordinal) {
      addStarts(scratch, previous, start, OrdinalFilter.ALL);
      levels.from(scratch, start, level, OrdinalFilter.ALL, WalkLimit.NONE);
    }
  }

  /**
   * The nodes just before a vector. Where records come cluster by cluster, no descent leads to the
   * first few of a new one. Each would begin an island of its own.
   */
  private int[] previous(int ordinal) {
    int[] nodes = new int[PREVIOUS];
    int count = 0;
    for (int other = Math.max(0, ordinal - PREVIOUS); other < ordinal; other++) {
      if (graph.isNode(other)) {
        nodes[count++] = other;
      }
    }
    return Arrays.copyOf(nodes, count);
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
    scratch.compareWith(ordinal);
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

  private void link(
      Scratch scratch, int level, int ordinal, Neighbours neighbours, List<Dropped> dropped) {
    int[] ordinals = neighbours.ordinals();
    if (ordinals.length == 0) {
      return;
    }
    synchronized (graph.lock(ordinal)) {
      // It has links already if it was being linked during the last checkpoint.
      int count = graph.links(level, ordinal, scratch.links);
      replaceLinks(level, ordinal, scratch.links, count, ordinals, dropped);
    }
    for (int i = 0; i < ordinals.length; i++) {
      linkBack(scratch, level, ordinals[i], ordinal, neighbours.scores()[i], dropped);
    }
    if (!graph.hasLink(level, ordinals[0], ordinal)) {
      dropped.add(new Dropped(level, ordinals[0], new int[] {ordinal}));
    }
  }

  /** Replaces the {@code count} links that a node had, and notes those that are gone. */
  private void replaceLinks(
      int level, int node, int[] before, int count, int[] links, List<Dropped> dropped) {
    graph.links(level, node, links, links.length);
    int[] gone = new int[count];
    int goneCount = 0;
    for (int i = 0; i < count; i++) {
      if (!graph.hasLink(level, node, before[i])) {
        gone[goneCount++] = before[i];
      }
    }
    if (goneCount > 0) {
      dropped.add(new Dropped(level, node, Arrays.copyOf(gone, goneCount)));
    }
  }

  private void linkBack(
      Scratch scratch, int level, int node, int link, float score, List<Dropped> dropped) {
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
      replaceLinks(level, node, links, count, selection.ordinals(), dropped);
    }
  }

  /** Bits that are different for every node. */
  private static int salt(int node) {
    return ((node + 1) * 0x9E3779B9) >>> 2;
  }
}
