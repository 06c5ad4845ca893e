package io.vecraft.index.vector;

import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * Keeps a path to every node of a {@link Graph}. A full list drops links, and those to an outlier
 * go first, although no later node may ever link to it. So a link is only gone for good if a detour
 * leads to its node. Where a walk finds none, the nearest node of that walk gets a link instead.
 * What could be reached on level 0 before can then still be reached.
 *
 * <p>A link is dropped first and checked afterwards. So of two threads that each drop one of the
 * last two links to a node, at least one sees that both are gone. Callers hold no lock of a node.
 */
final class Paths {
  /** Candidates of a walk: half of those that a search without {@code ef} covers at least. */
  private static final int WIDTH = 16;

  /** While all candidates have full lists, the walk is repeated with so many times more. */
  private static final int WIDENING = 8;

  /**
   * The widest walk above level 0. In many dimensions nearly all lists are full there, so each link
   * would walk the whole level. A node that is lost there is still found on level 0.
   */
  private static final int UPPER_WIDTH_MAX = WIDTH * WIDENING;

  /** Of a node's first links, which are its nearest, so many should lead back to it. */
  private static final int LINKS_BACK_MIN = 2;

  private static final int FIRST_LINKS = 6;

  /** The squared distances around an outlier are so many times those around other nodes. */
  private static final float OUTLIER = 3;

  /** Nodes that it is compared with. */
  private static final int OTHERS = 5;

  private static final double GOLDEN_RATIO = 1.618_033_988_749_895;

  private final Graph graph;
  private final LevelWalk levels;

  /** Links that a node's list has lost or refused on a level. */
  @SuppressWarnings("ArrayRecordComponent")
  record Dropped(int level, int from, int[] to) {}

  Paths(Graph graph, LevelWalk levels) {
    this.graph = graph;
    this.levels = levels;
  }

  /** Replaces dropped links by detours. Changes the query of the scratch's scorer. */
  void replace(Scratch scratch, Dropped dropped, int size) {
    VarHandle.fullFence();
    for (int to : withoutShortDetour(scratch, dropped, size)) {
      scratch.compareWith(to);
      ensure(scratch, dropped.level(), dropped.from(), to, size);
    }
  }

  /** Most nodes are within three steps, which shows without comparing vectors. */
  private int[] withoutShortDetour(Scratch scratch, Dropped dropped, int size) {
    int level = dropped.level();
    int[] links = scratch.links;
    scratch.newWalk(size);
    for (int first : Arrays.copyOf(links, graph.links(level, dropped.from(), links))) {
      scratch.see(first);
      int count = graph.links(level, first, links);
      for (int i = 0; i < count; i++) {
        scratch.see(links[i]);
      }
    }
    int[] left = new int[dropped.to().length];
    int count = 0;
    for (int to : dropped.to()) {
      if (!scratch.seen(to) && !isLinkedFromSeen(scratch, level, to)) {
        left[count++] = to;
      }
    }
    return Arrays.copyOf(left, count);
  }

  /** Asks the node's own neighbours only: most links to it come from those. */
  private boolean isLinkedFromSeen(Scratch scratch, int level, int node) {
    int count = graph.links(level, node, scratch.links);
    for (int i = 0; i < count; i++) {
      if (scratch.seen(scratch.links[i]) && graph.hasLink(level, scratch.links[i], node)) {
        return true;
      }
    }
    return false;
  }

  /** Whether few of a node's nearest neighbours on level 0 link to it. */
  boolean hasFewLinksBack(Scratch scratch, int node) {
    int count = Math.min(FIRST_LINKS, graph.links(0, node, scratch.links));
    int back = 0;
    for (int i = 0; i < count && back < LINKS_BACK_MIN; i++) {
      back += graph.hasLink(0, scratch.links[i], node) ? 1 : 0;
    }
    return back < LINKS_BACK_MIN;
  }

  /**
   * Makes sure that a walk of a level leads from one node to another, which is the query of the
   * scratch's scorer. Overwrites the pool.
   */
  void ensure(Scratch scratch, int level, int from, int to, int size) {
    CandidatePool pool = scratch.pool;
    for (int width = WIDTH; ; width *= WIDENING) {
      pool.reset(width, width, 0);
      scratch.newWalk(size);
      // A wider walk only looks for room: that it meets the node says nothing of a search.
      boolean first = width == WIDTH;
      levels.from(scratch, from, level, OrdinalFilter.ALL, visited -> first && scratch.seen(to));
      if (first && scratch.seen(to)) {
        return;
      }
      for (int place = 0; place < pool.size(); place++) {
        int node = pool.ordinal(pool.get(place));
        if (node != to && append(scratch, level, node, to)) {
          return;
        }
      }
      if (pool.size() < width || (level > 0 && width >= UPPER_WIDTH_MAX)) {
        return;
      }
    }
  }

  /**
   * Links a node, which is the query of the scratch's scorer, with a neighbour of its first link
   * that is nearer still. Two near vectors that are linked at the same time do not see each other,
   * and a search for one would end at the other.
   */
  void joinNearer(Scratch scratch, int node) {
    VarHandle.fullFence();
    if (graph.links(0, node, scratch.links) == 0) {
      return;
    }
    int first = scratch.links[0];
    int nearest = first;
    float least = scratch.scorer.score(first);
    int count = graph.links(0, first, scratch.links);
    scratch.scorer.score(scratch.links, 0, count, scratch.scores);
    for (int i = 0; i < count; i++) {
      if (scratch.links[i] != node && scratch.scores[i] < least) {
        least = scratch.scores[i];
        nearest = scratch.links[i];
      }
    }
    if (nearest != first) {
      append(scratch, 0, nearest, node);
      append(scratch, 0, node, nearest);
    }
  }

  /**
   * Links an outlier, which is the query of the scratch's scorer, with the nodes nearest to it, in
   * both directions. The walk that has linked it may have missed those, and a search for it ends
   * among them. Overwrites the pool.
   */
  void surround(Scratch scratch, int node, int size) {
    CandidatePool pool = scratch.pool;
    pool.reset(WIDTH * WIDENING, WIDTH * WIDENING, 0);
    scratch.newWalk(size);
    levels.from(scratch, node, 0, OrdinalFilter.ALL, WalkLimit.NONE);
    for (int place = 0; place < Math.min(pool.size(), 1 + FIRST_LINKS); place++) {
      int near = pool.ordinal(pool.get(place));
      if (near != node) {
        append(scratch, 0, near, node);
        append(scratch, 0, node, near);
      }
    }
  }

  /**
   * Whether the neighbours of a node, which is the query of the scratch's scorer, are much farther
   * from it than most of a few other nodes are from theirs.
   */
  boolean isOutlier(Scratch scratch, int node) {
    float own = spacing(scratch, node);
    int nearer = 0;
    for (int i = 1; i <= OTHERS; i++) {
      // Equal steps would meet only outliers in data that has them at equal steps.
      int other = (int) (node * (i * GOLDEN_RATIO % 1));
      nearer += graph.hasLinks(other) && own > OUTLIER * spacing(scratch, other) ? 1 : 0;
    }
    return own > 0 && 2 * nearer > OTHERS;
  }

  /** The score of a node with one of its links; the first ones may lead to nearly equal vectors. */
  private float spacing(Scratch scratch, int node) {
    int count = graph.links(0, node, scratch.links);
    if (count == 0) {
      return 0;
    }
    scratch.between.queryStored(node);
    return scratch.between.score(scratch.links[count / 2]);
  }

  /** False if the node's list is full. */
  private boolean append(Scratch scratch, int level, int node, int link) {
    synchronized (graph.lock(node)) {
      if (graph.hasLink(level, node, link)) {
        return true;
      }
      int count = graph.links(level, node, scratch.links);
      if (count == graph.width(level)) {
        return false;
      }
      graph.append(level, node, count, link);
    }
    if (level == 0) {
      scratch.edgeWriter.ifPresent(writer -> writer.addLinks(node, scratch.links));
    }
    return true;
  }
}
