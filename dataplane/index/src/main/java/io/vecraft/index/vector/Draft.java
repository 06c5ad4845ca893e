package io.vecraft.index.vector;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * Level 0 of the graph that a {@link BulkBuild} is making, before any search can see it. Threads
 * work on different nodes at the same time, each with its own {@link Editor}.
 */
final class Draft implements AutoCloseable {
  /** The distance to the candidate of this rank is the spacing of a node. */
  static final int SPACING_RANK = 8;

  /** A node is blurred unless its spacing is so many times the squared error of its row. */
  private static final float SHARP = 16;

  /** A node may be an outlier if its spacing is so many times the usual one. */
  private static final float WIDE = 2;

  private final MatrixRows rows;
  private final Reservoirs reservoirs;
  private final Graph lists;
  private final int m;

  private final LongAdder selected = new LongAdder();
  private final LongAdder blurred = new LongAdder();

  /** The bits of a float grow with its logarithm, so their mean is about the geometric one. */
  private final LongAdder spacingBits = new LongAdder();

  Draft(MatrixRows rows, Reservoirs reservoirs, int m) {
    this.rows = rows;
    this.reservoirs = reservoirs;
    this.lists = Graph.create(m);
    this.m = m;
  }

  /** Makes room for a range of ordinals; one thread at a time, and in their order. */
  void add(int from, int to) {
    for (int ordinal = from; ordinal < to; ordinal++) {
      lists.add(ordinal);
    }
  }

  /** Whether rounding has hidden which of its candidates are the nearest. */
  boolean isBlurred(int node) {
    return reservoirs.spacing(node) <= blur(rows, node);
  }

  /** The squared distance from a node within which rounding hides the order of others. */
  static float blur(MatrixRows rows, int node) {
    return SHARP * rows.squaredError(rows.address(node));
  }

  /** Whether a node or one of its links is blurred. Such a node loses its links back. */
  boolean isNearBlurred(int node, int[] buffer) {
    return blurred.sum() > 0
        && (isBlurred(node)
            || Arrays.stream(buffer, 0, lists.links(0, node, buffer)).anyMatch(this::isBlurred));
  }

  /** A blurred node that is the nearest link of one of a node's links, or {@link Graph#NO_NODE}. */
  int blurredBehindLinks(int node, int[] buffer) {
    if (blurred.sum() > 0) {
      for (int link : Arrays.copyOf(buffer, lists.links(0, node, buffer))) {
        if (lists.links(0, link, buffer) > 0 && isBlurred(buffer[0])) {
          return buffer[0];
        }
      }
    }
    return Graph.NO_NODE;
  }

  long blurredCount() {
    return blurred.sum();
  }

  boolean mayBeOutlier(int node) {
    float usual = Float.intBitsToFloat((int) (spacingBits.sum() / selected.sum()));
    return reservoirs.spacing(node) > WIDE * usual;
  }

  /** Scratch space of one thread at a time. */
  final class Editor {
    private final MatrixKernel kernel;
    private final Selection selection = new Selection(this::compare, Reservoirs.SLOTS);
    private final int[] candidates = new int[Reservoirs.SLOTS + 1];
    private final int[] neighbours = new int[Reservoirs.SLOTS + 1];
    private final long[] addresses = new long[Reservoirs.SLOTS + 1];
    private final int[] keys = new int[Reservoirs.SLOTS];
    private final int[] byDistance = new int[Reservoirs.SLOTS];
    private final float[] space = new float[3 * rows.length()];
    private float[] distances = {};

    Editor(MatrixKernel kernel) {
      this.kernel = kernel;
    }

    /** The selection knows the candidates by their places. */
    private void compare(int place, int[] others, int count, float[] into) {
      for (int i = 0; i < count; i++) {
        into[i] = distances[place * MatrixKernel.BLOCK + others[i]];
      }
    }

    /**
     * Selects the links of a node, and orders its candidates: the links, and then by distance.
     *
     * @param sample of all nodes, in a random order
     */
    void select(Scratch scratch, int node, int[] sample) {
      int own = reservoirs.candidates(node, candidates);
      int count = addFarOnes(node, own, sample);
      candidates[count] = node;
      rows.addresses(candidates, count + 1, addresses);
      distances = kernel.distances(addresses, count);
      int toNode = count * MatrixKernel.BLOCK;
      sort(toNode, count);
      selection.begin(count, /* filled= */ false);
      for (int rank = 0; rank < count; rank++) {
        selection.add(byDistance[rank], distances[toNode + byDistance[rank]], false);
      }
      // Some room is left for links back.
      selection.selectLinks(m + m / 2);
      int links = selection.count();
      int kept = order(selection.ordinals(), own, count);
      if (Padding.isDue(scratch, node, rank -> candidates[byDistance[rank]], own, links, m)) {
        links = Math.min(kept, m);
      }
      // Equal rows have one hash, so a blurred node may have few own candidates.
      float spacing =
          own == 0 ? 0 : distances[toNode + byDistance[Math.min(own, SPACING_RANK) - 1]];
      reservoirs.keep(node, spacing, neighbours, kept);
      lists.links(0, node, neighbours, links);
      selected.increment();
      spacingBits.add(Float.floatToRawIntBits(spacing));
      blurred.add(isBlurred(node) ? 1 : 0);
    }

    /**
     * Fills the free places with nodes from anywhere. Such a one is selected only by a node that
     * lies nearer to it than all its links do, so the rims of clusters are linked to other
     * clusters. A query between clusters needs these links, and no leaf offers them.
     */
    private int addFarOnes(int node, int own, int[] sample) {
      assert own < Reservoirs.SLOTS : "a reservoir has left no place free";
      int count = own;
      int first = Math.floorMod(node * 0x9E3779B9, sample.length);
      for (int i = 0; i < Math.min(Reservoirs.SLOTS - own, sample.length); i++) {
        int other = sample[(first + i) % sample.length];
        if (other != node && !contains(candidates, own, other)) {
          candidates[count++] = other;
        }
      }
      return count;
    }

    /** So few keys are sorted fastest by counting the smaller ones, which needs no branch. */
    private void sort(int line, int count) {
      for (int place = 0; place < count; place++) {
        keys[place] = Float.floatToRawIntBits(distances[line + place]) & -Reservoirs.SLOTS | place;
      }
      for (int place = 0; place < count; place++) {
        int rank = 0;
        for (int other = 0; other < count; other++) {
          rank += (keys[other] - keys[place]) >>> 31;
        }
        byDistance[rank] = place;
      }
    }

    /**
     * Lists the links and then the node's own other candidates, and returns how many these are. Far
     * ones that are no links get no codes, because their coarse estimates would crowd a beam.
     */
    private int order(int[] links, int own, int count) {
      long isLeft = (1L << own) - 1;
      int next = 0;
      for (int place : links) {
        neighbours[next++] = candidates[place];
        isLeft &= ~(1L << place);
      }
      for (int rank = 0; rank < count; rank++) {
        neighbours[next] = candidates[byDistance[rank]];
        next += (int) (isLeft >>> byDistance[rank] & 1);
      }
      return next;
    }

    /** Adds a link back to a node from those of its selected links that have some ranks. */
    void linkBack(int node, int fromRank, int toRank) {
      lists.links(0, node, candidates);
      int end = Math.clamp(lists.selected(0, node), fromRank, toRank);
      lists.prefetchLinks(candidates, fromRank, end, addresses);
      for (int rank = fromRank; rank < end; rank++) {
        int other = candidates[rank];
        // No other thread adds this link.
        if (!lists.hasLink(0, other, node)) {
          synchronized (lists.lock(other)) {
            int count = lists.links(0, other, neighbours);
            if (count < lists.width(0)) {
              lists.append(0, other, count, node);
            }
          }
        }
      }
    }

    /**
     * Gives a node its links in the real graph, and their codes if the layout has some.
     *
     * @param centre what was subtracted from the rotated vectors
     */
    void publish(Scratch scratch, Graph graph, int node, float[] centre) {
      int links = lists.links(0, node, neighbours);
      EdgeCodes codes = scratch.access.edgeCodes().filter(_ -> !isBlurred(node)).orElse(null);
      int count = codes == null ? 0 : fill(node, links, codes.slots());
      synchronized (graph.lock(node)) {
        graph.links(0, node, neighbours, lists.selected(0, node), links);
        if (codes != null) {
          codes.replace(node, neighbours, count, rows, addresses, centre, space);
        }
      }
    }

    /** The slots that the links leave go to the nearest other candidates. */
    private int fill(int node, int links, int slots) {
      int count = links;
      int end = reservoirs.kept(node, candidates);
      for (int i = lists.selected(0, node); i < end && count < slots; i++) {
        if (!contains(neighbours, links, candidates[i])) {
          neighbours[count++] = candidates[i];
        }
      }
      neighbours[count] = node;
      rows.addresses(neighbours, count + 1, addresses);
      MatrixKernel.prefetch(addresses, 0, count + 1, MatrixRows.bytes(rows.length()));
      return count;
    }
  }

  private static boolean contains(int[] nodes, int count, int node) {
    boolean found = false;
    for (int i = 0; i < count; i++) {
      found |= nodes[i] == node;
    }
    return found;
  }

  @Override
  public void close() {
    lists.close();
  }
}
