package io.vecraft.index.vector;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Divides a group of nodes into overlapping leaves of near ones, and offers the nearest pairs of
 * each leaf to the {@link Reservoirs}. Scratch space of one thread at a time.
 */
final class Division implements AutoCloseable {
  /** Divisions aim at leaves of so many nodes. */
  static final int LEAF = 192;

  /** The first division of a group puts each node with so many leaders, and later ones with one. */
  static final int FAN = 3;

  /** A leader moves to the mean of about so many nodes. */
  static final int SAMPLES_PER_LEADER = 24;

  private static final int LEAF_MAX = 512;

  /** A group that is still too large after so many divisions has nearly equal vectors. */
  private static final int DEPTH_MAX = 6;

  /** A node and so many others of its leaf are offered to each other. */
  private static final int NEAREST = 4;

  /** Two nodes are twins within this share of the usual squared distance in their leaf. */
  private static final float TWINS = 1 / 3f;

  /** A node is crowded if so many of its nearest are its twins. */
  private static final int CROWD = 2;

  /** The usual distance is the median of so many pairs. */
  private static final int PAIRS = 7;

  private final MatrixRows rows;
  private final Reservoirs reservoirs;
  private final Graph locks;
  private final MatrixKernel kernel;
  private final MatrixRows leaders;

  private final Reservoirs.Leaf leaf = new Reservoirs.Leaf();
  private final int[] keys = new int[LEAF_MAX * (NEAREST + 1)];

  /** The keys of the candidates of one place after the other, and where those of each end. */
  private final int[] offers = new int[2 * keys.length];

  private final int[] ends = new int[LEAF_MAX];
  private final int[] leading = new int[LEAF_MAX];
  private final int[] uncrowded = new int[LEAF_MAX];

  Division(MatrixRows rows, Reservoirs reservoirs, Graph locks, MatrixKernel kernel) {
    this.rows = rows;
    this.reservoirs = reservoirs;
    this.locks = locks;
    this.kernel = kernel;
    this.leaders = new MatrixRows(rows.length(), MatrixKernel.PLACES);
  }

  void divide(int[] nodes) {
    divide(nodes, 0);
  }

  private void divide(int[] nodes, int depth) {
    if (nodes.length <= LEAF_MAX) {
      offerNearest(nodes);
    } else if (depth == DEPTH_MAX) {
      for (int from = 0; from < nodes.length; from += LEAF) {
        offerNearest(Arrays.copyOfRange(nodes, from, Math.min(nodes.length, from + LEAF)));
      }
    } else {
      for (int[] group : groups(nodes, depth == 0 ? FAN : 1, depth)) {
        divide(group, depth + 1);
      }
    }
  }

  private int[][] groups(int[] nodes, int fan, int depth) {
    int count = Math.clamp(nodes.length * fan / LEAF, 4 * fan, MatrixKernel.PLACES);
    int[] sample = new int[Math.min(nodes.length, SAMPLES_PER_LEADER * count)];
    Arrays.setAll(sample, i -> nodes[(int) ((long) i * nodes.length / sample.length)]);
    long[] chosen = lead(sample, count, nodes[0] + depth, leaders);
    int[] nearest = nearest(nodes, nodes.length, chosen, fan);
    int[] sizes = new int[count];
    for (int key : nearest) {
      sizes[MatrixKernel.place(key)]++;
    }
    int[][] groups = new int[count][];
    Arrays.setAll(groups, leader -> new int[sizes[leader]]);
    for (int i = nearest.length - 1; i >= 0; i--) {
      int leader = MatrixKernel.place(nearest[i]);
      groups[leader][--sizes[leader]] = nodes[i / fan];
    }
    return groups;
  }

  /** The keys of the {@code k} nearest leaders of each of the first {@code count} nodes. */
  int[] nearest(int[] nodes, int count, long[] among, int k) {
    long[] addresses = new long[count];
    rows.addresses(nodes, count, addresses);
    int[] nearest = new int[count * k];
    kernel.nearest(addresses, count, among, among.length, k, nearest);
    return nearest;
  }

  /**
   * Draws leaders from a sample, and moves them by one step of k-means, which makes their groups
   * more even.
   *
   * @return the addresses of the leaders, which are rows of {@code into} or of the sample
   */
  long[] lead(int[] sample, int count, long seed, MatrixRows into) {
    var random = new SplittableRandom(seed);
    int stride = sample.length / count;
    long[] drawn = new long[count];
    Arrays.setAll(drawn, i -> rows.address(sample[i * stride + random.nextInt(stride)]));
    int[] nearest = nearest(sample, sample.length, drawn, 1);
    int[] byLeader = new int[sample.length];
    Arrays.setAll(byLeader, i -> MatrixKernel.place(nearest[i]) * sample.length + i);
    Arrays.sort(byLeader);
    float[] numbers = new float[rows.length()];
    float[] mean = new float[numbers.length];
    for (int from = 0, to; from < byLeader.length; from = to) {
      int leader = byLeader[from] / sample.length;
      Arrays.fill(mean, 0);
      for (to = from; to < byLeader.length && byLeader[to] / sample.length == leader; to++) {
        rows.read(rows.address(sample[byLeader[to] % sample.length]), numbers);
        add(numbers, mean);
      }
      for (int i = 0; i < mean.length; i++) {
        mean[i] /= to - from;
      }
      into.set(leader, mean, 0);
      drawn[leader] = into.address(leader);
    }
    return drawn;
  }

  private static void add(float[] numbers, float[] sums) {
    for (int i = 0; i < sums.length; i++) {
      sums[i] += numbers[i];
    }
  }

  /**
   * Versions of one text would be offered only each other. So one of each such crowd also gets the
   * nearest in the leaf without the others, and other leaves choose another one.
   */
  private void offerNearest(int[] nodes) {
    int count = nodes.length;
    if (count < 2) {
      return;
    }
    System.arraycopy(nodes, 0, leaf.nodes, 0, count);
    offerNearest(count, count);
    float twins = count > PAIRS ? TWINS * usualDistance(count) : 0;
    int salt = nodes[0] + count;
    for (int asked = count; asked > 0 && count > NEAREST; ) {
      int crowded = 0;
      int others = 0;
      for (int place = 0; place < count; place++) {
        if (place >= asked || Float.intBitsToFloat(keys[place * (NEAREST + 1) + CROWD]) >= twins) {
          uncrowded[others++] = leaf.nodes[place];
        } else if (leadsItsTwins(place, twins, salt)) {
          leading[crowded++] = leaf.nodes[place];
        }
      }
      if (crowded == 0 || crowded + others == count || crowded + others < 2) {
        return;
      }
      System.arraycopy(leading, 0, leaf.nodes, 0, crowded);
      System.arraycopy(uncrowded, 0, leaf.nodes, crowded, others);
      asked = crowded;
      count = crowded + others;
      offerNearest(asked, count);
    }
  }

  private float usualDistance(int count) {
    long[] sample = new long[PAIRS + 1];
    Arrays.setAll(sample, i -> leaf.matrixRows[i * count / sample.length]);
    float[] all = kernel.distances(sample, PAIRS);
    float[] pairs = new float[PAIRS];
    for (int i = 0; i < PAIRS; i++) {
      pairs[i] = all[(i + 1) * MatrixKernel.BLOCK + i];
    }
    Arrays.sort(pairs);
    return pairs[PAIRS / 2];
  }

  /** Whether a node comes before its nearest twins, in an order that differs between leaves. */
  private boolean leadsItsTwins(int place, float twins, int salt) {
    for (int at = place * (NEAREST + 1); at < (place + 1) * (NEAREST + 1); at++) {
      if (Float.intBitsToFloat(keys[at]) < twins
          && shuffled(MatrixKernel.place(keys[at]), salt) < shuffled(place, salt)) {
        return false;
      }
    }
    return true;
  }

  private int shuffled(int place, int salt) {
    return (leaf.nodes[place] + salt) * 0x9E3779B9;
  }

  /** Finds the nearest for the first places of the leaf, among its first {@code count}. */
  private void offerNearest(int asked, int count) {
    // A node is among its own nearest.
    int k = Math.min(NEAREST + 1, count);
    rows.addresses(leaf.nodes, count, leaf.matrixRows);
    kernel.nearest(leaf.matrixRows, asked, leaf.matrixRows, count, k, keys);
    reservoirs.load(leaf, count);
    listOffers(asked, count, k);
    for (int place = 0; place < count; place++) {
      int from = place == 0 ? 0 : ends[place - 1];
      if (from < ends[place]) {
        synchronized (locks.lock(leaf.nodes[place])) {
          reservoirs.offer(leaf, place, offers, from, ends[place]);
        }
      }
    }
  }

  /** Each pair is offered in both directions. */
  private void listOffers(int asked, int count, int k) {
    Arrays.fill(ends, 0, count, 0);
    for (int place = 0; place < asked; place++) {
      for (int at = place * k; at < (place + 1) * k; at++) {
        int other = MatrixKernel.place(keys[at]);
        if (other != place) {
          ends[place]++;
          ends[other]++;
        }
      }
    }
    for (int place = 0, begin = 0; place < count; place++) {
      int size = ends[place];
      ends[place] = begin;
      begin += size;
    }
    for (int place = 0; place < asked; place++) {
      for (int at = place * k; at < (place + 1) * k; at++) {
        int other = MatrixKernel.place(keys[at]);
        if (other != place) {
          offers[ends[place]++] = keys[at];
          offers[ends[other]++] = keys[at] - other + place;
        }
      }
    }
  }

  @Override
  public void close() {
    leaders.close();
  }
}
