package io.vecraft.storage.shard.read;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.vector.Estimate;
import io.vecraft.index.vector.IntIterator;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.Quantization;
import io.vecraft.index.vector.SearchResult;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.index.vector.WalkLimit;
import io.vecraft.proto.storage.Estimates;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.VersionTable;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.roaringbitmap.BatchIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * One search of a shard at a stamp. The planner estimates how many records match and takes the
 * graph or an exact scan of the matching ones; vectors that wait for the graph are scanned exactly
 * beside it; and where the graph finds fewer than k, the scan decides whether more exist. A search
 * without an {@code ef} is planned again if its query lies among refused records. Many ended
 * vectors count as a filter.
 *
 * <p>Used by one thread.
 */
public final class ShardSearch {
  /** The strategy that compares all matching records. */
  public static final String SCAN = "scan";

  private static final String GRAPH = "graph";
  private static final int SHORT_SCAN_MAX = 16_384;
  private static final double SHORT_WALK_SHARE_MIN = 0.5;
  private static final int NONE = VersionTable.NONE;

  private static final int CHECKS_PER_LOOK_AT_THE_CLOCK = 256;

  /** A search without an {@code ef} is planned as one with so many candidates. */
  private static final int EF_PLANNED = 64;

  private final ShardState state;
  private final Optional<TenantRows> tenant;

  private final VersionTable rows;
  private final ShardVectors vectors;
  private final IntUnaryOperator visibleRows;
  private final NearestTask task;
  private final float[] query;
  private final long stamp;
  private final Deadline deadline;
  private int checks;
  private Runnable beforeLongWork = () -> {};

  /** The hits that are wanted. */
  private int k;

  /** Whether walks of the graph leave exact values unread, and by how much they were wrong. */
  private final boolean estimating;

  private float error;

  /** When a walk began beside waiting vectors, which it or the scan in its place has to read. */
  private OptionalLong metWaitingAt = OptionalLong.empty();

  /**
   * A search of one of the state's {@link ShardState#graphs}, perhaps for one tenant.
   *
   * @param query the vector of the task
   */
  public ShardSearch(
      ShardState state,
      Optional<TenantRows> tenant,
      ShardVectors vectors,
      NearestTask task,
      float[] query,
      long stamp,
      Deadline deadline) {
    this.tenant = tenant;
    this.state = state;
    this.rows = state.rows();
    this.vectors = vectors;
    this.visibleRows = vectors.visibleRows(stamp);
    this.task = task;
    this.query = query;
    this.stamp = stamp;
    this.deadline = deadline;
    this.estimating = task.getEstimatesSuffice() && hasCoarseCodes();
  }

  /**
   * What a search has found.
   *
   * @param result ordinals of the vectors, nearest first
   * @param strategy {@code scan}, {@code graph} or {@code graph_filtered}
   * @param visited vectors that were compared
   */
  public record Found(SearchResult result, boolean exact, String strategy, long visited) {}

  /** Present if the distances are only those of the codes. A scan has read the exact ones. */
  public Optional<Estimates> estimates(Found found) {
    if (!estimating || found.strategy().equals(SCAN)) {
      return Optional.empty();
    }
    var estimates = Estimates.newBuilder().setError(error);
    for (int i = 0; i < found.result().size(); i++) {
      estimates.addDistances(found.result().distances()[i]);
    }
    return Optional.of(estimates.build());
  }

  private boolean hasCoarseCodes() {
    return vectors
        .index()
        .filter(i -> i.configInUse().quantization() == Quantization.RQ4)
        .isPresent();
  }

  /**
   * Finds so many vectors, and the next one if that needs no longer walk. It shows whether others
   * are as near as the last. Estimates come without it.
   */
  public Found find(Optional<Filter> filter, int count) {
    k = count;
    try {
      return find(filter);
    } finally {
      if (metWaitingAt.isPresent()) {
        vectors.scannedWaiting(metWaitingAt.getAsLong());
        metWaitingAt = OptionalLong.empty();
      }
    }
  }

  private Found find(Optional<Filter> filter) {
    Optional<VectorIndex> index = vectors.index();
    if (index.isEmpty()) {
      return new Found(new SearchResult(new int[0], new float[0], 0, 0), true, SCAN, 0);
    }
    Optional<Narrowing> narrowing = Narrowing.of(state, tenant, filter, stamp, deadline);
    if (narrowing.isPresent()) {
      return filtered(index.get(), narrowing.get(), "graph_filtered");
    }
    double visible = vectors.visibleShare(stamp);
    if (visible < SHORT_WALK_SHARE_MIN && visible * vectors.size() > SHORT_SCAN_MAX) {
      beforeLongWork.run();
    }
    return SearchPlanner.areManyEnded(visible)
        ? filtered(index.get(), new Narrowing(state, tenant, Filter.ALL, stamp, deadline), GRAPH)
        : unfiltered(index.get());
  }

  /** Runs a check before a search without a filter does long work to avoid ended vectors. */
  public void beforeLongWork(Runnable check) {
    beforeLongWork = check;
  }

  private Found unfiltered(VectorIndex index) {
    OrdinalFilter visible = ordinal -> look() && visibleRows.applyAsInt(ordinal) != NONE;
    int size = index.size();
    if (task.getExact() || SearchPlanner.scanAll(size, effort())) {
      return scan(index, IntIterator.range(0, size), visible, 0);
    }
    SearchResult result = throughGraph(index, visible, WalkLimit.NONE);
    if (result.size() < Math.min(k, vectors.visibleAtMost(stamp))) {
      return scan(index, IntIterator.range(0, size), visible, result.visited());
    }
    return new Found(result, false, GRAPH, result.visited());
  }

  private Found filtered(VectorIndex index, Narrowing narrowing, String strategy) {
    if (tenant.isPresent()
        && SearchPlanner.scanTenant(vectorsOf(tenant.get().records()), task.getEf())) {
      return scanMatching(index, narrowing, 0);
    }
    long possible = narrowing.possible().getLongCardinality();
    double share;
    if (SearchPlanner.areFewVectors(index.size(), possible)) {
      // The rows would say little about the records that have the vector.
      int size = index.size();
      possible = size;
      share = SearchPlanner.sampledShare(size, 1, new CountedMatches(narrowing)::accepts);
    } else {
      int open = (int) possible;
      double ofRecords = (double) open / Math.max(1, records());
      // A walk meets the ended vectors too.
      share = ofRecords * vectors.visibleShare(stamp);
      possible = vectorsOf(possible);
      // Fewer matches would only speak more for a scan.
      if (!narrowing.exact() && !scans(index, possible, share)) {
        IntPredicate matches = i -> look() && narrowing.confirms(narrowing.possible().select(i));
        share *= SearchPlanner.sampledShare(open, ofRecords, matches);
      }
    }
    return filtered(index, narrowing, possible, share, strategy);
  }

  private boolean scans(VectorIndex index, long possible, double share) {
    return task.getExact()
        || SearchPlanner.scanMatching(index, possible, share, task.getLimit(), effort());
  }

  private int records() {
    int end = rows.firstAbove(stamp);
    return end == 0 ? 0 : rows.live(end - 1);
  }

  /** About how many vectors so many records have. */
  private int vectorsOf(long records) {
    return (int) (records * vectors.perRecord());
  }

  private Found filtered(
      VectorIndex index, Narrowing narrowing, long possible, double share, String strategy) {
    if (scans(index, possible, share)) {
      return scanMatching(index, narrowing, 0);
    }
    var matches = new CountedMatches(narrowing);
    long visitMax = SearchPlanner.visitMax(possible);
    boolean scanAmongRefused = task.getEf() == 0 && scansAmongRefused(index, possible, share / 2);
    WalkLimit limit =
        compared -> compared > visitMax || scanAmongRefused && matches.isClearlyBelow(share);
    SearchResult result = throughGraph(index, matches, limit);
    long visited = result.visited();
    boolean scanAfterAll =
        task.getEf() == 0
            && SearchPlanner.isAmongRefused(share, matches.share())
            && scansAmongRefused(index, possible, matches.share());
    if (scanAfterAll || result.size() < k) {
      return scanMatching(index, narrowing, visited);
    }
    return new Found(result, false, strategy, visited);
  }

  /** A tenant always does: a walk among its neighbours' vectors misses some of its own. */
  private boolean scansAmongRefused(VectorIndex index, long possible, double met) {
    return tenant.isPresent()
        || SearchPlanner.scanAmongRefused(index, possible, met, task.getLimit(), effort());
  }

  private Found scanMatching(VectorIndex index, Narrowing narrowing, long visited) {
    long possible = narrowing.possible().getLongCardinality();
    if (tenant.isEmpty() && Math.min(index.size(), vectorsOf(possible)) > SHORT_SCAN_MAX) {
      beforeLongWork.run();
    }
    if (SearchPlanner.areFewVectors(index.size(), possible)) {
      IntIterator all = IntIterator.range(0, index.size());
      return scan(index, all, new CountedMatches(narrowing), visited);
    }
    int nearest = SearchPlanner.nearestToConfirm(k + 1, possible, records());
    if (nearest > 0 && !narrowing.exact() && !task.getExact() && !hasCoarseCodes()) {
      var all = new Matching(narrowing.possible(), _ -> true);
      SearchResult hits =
          confirmed(index.scanCodes(query, nearest, all, OrdinalFilter.ALL), narrowing);
      if (hits.size() > k) {
        return new Found(hits, true, SCAN, visited + hits.visited());
      }
      visited += hits.visited();
    }
    var matching = new Matching(narrowing.possible(), narrowing::confirms);
    return scan(index, matching, OrdinalFilter.ALL, visited);
  }

  /** The first hits that match. */
  private SearchResult confirmed(SearchResult hits, Narrowing narrowing) {
    int[] ordinals = new int[k + 1];
    float[] distances = new float[k + 1];
    int size = 0;
    for (int i = 0; i < hits.size() && size <= k; i++) {
      if (look() && narrowing.confirms(visibleRows.applyAsInt(hits.ordinals()[i]))) {
        ordinals[size] = hits.ordinals()[i];
        distances[size++] = hits.distances()[i];
      }
    }
    return new SearchResult(ordinals, distances, size, hits.visited());
  }

  private Found scan(VectorIndex index, IntIterator ordinals, OrdinalFilter filter, long visited) {
    SearchResult result =
        task.getExact()
            ? index.scan(query, k + 1, ordinals, filter)
            : index.scanCodes(query, k + 1, ordinals, filter);
    return new Found(
        result, task.getExact() || !hasCoarseCodes(), SCAN, visited + result.visited());
  }

  /** The graph, and exactly the vectors that were not in it when the search began. */
  private SearchResult throughGraph(VectorIndex index, OrdinalFilter filter, WalkLimit limit) {
    int ef = task.getEf() > 0 ? task.getEf() : VectorIndex.EF_AUTO;
    int size = index.size();
    RoaringBitmap unlinked = index.unlinked();
    if (!unlinked.isEmpty()) {
      metWaitingAt = OptionalLong.of(System.nanoTime());
    }
    SearchResult graph;
    if (estimating) {
      Estimate estimate = index.estimate(query, k, ef, filter, limit);
      graph = estimate.result();
      error = estimate.error();
    } else {
      graph = index.search(query, k + 1, k, ef, filter, limit);
    }
    // A walk that gave up has no hits; those of the tail alone must not pass for its result.
    if (unlinked.isEmpty() || graph.size() == 0 && unlinked.getCardinality() < size) {
      return graph;
    }
    SearchResult tail = index.scanCodes(query, k + 1, IntIterator.of(unlinked), filter);
    return merge(graph, tail);
  }

  private SearchResult merge(SearchResult graph, SearchResult tail) {
    int[] ordinals = new int[Math.min(estimating ? k : k + 1, graph.size() + tail.size())];
    float[] distances = new float[ordinals.length];
    int size = 0;
    int g = 0;
    int t = 0;
    while (size < ordinals.length && (g < graph.size() || t < tail.size())) {
      boolean fromGraph = t == tail.size() || g < graph.size() && isBefore(graph, g, tail, t);
      int ordinal = fromGraph ? graph.ordinals()[g] : tail.ordinals()[t];
      float distance = fromGraph ? graph.distances()[g++] : tail.distances()[t++];
      if (isNew(ordinals, size, ordinal)) {
        ordinals[size] = ordinal;
        distances[size++] = distance;
      }
    }
    return new SearchResult(ordinals, distances, size, graph.visited() + tail.visited());
  }

  /** The order of {@link SearchResult}: of equally near ones the smaller ordinal first. */
  private static boolean isBefore(SearchResult a, int i, SearchResult b, int j) {
    int nearer = Float.compare(a.distances()[i], b.distances()[j]);
    return nearer < 0 || nearer == 0 && a.ordinals()[i] <= b.ordinals()[j];
  }

  /** A vector linked while the search ran may come from both sides, at places close together. */
  private static boolean isNew(int[] ordinals, int size, int ordinal) {
    for (int i = size - 1; i >= 0; i--) {
      if (ordinals[i] == ordinal) {
        return false;
      }
    }
    return true;
  }

  private int effort() {
    return Math.max(task.getLimit(), task.getEf() > 0 ? task.getEf() : EF_PLANNED);
  }

  /** Looks at the clock once in a while; always true. */
  private boolean look() {
    if (++checks % CHECKS_PER_LOOK_AT_THE_CLOCK == 0) {
      deadline.check("searching shard " + state.id().shard());
    }
    return true;
  }

  /** Accepts the vectors of visible records that match, and counts them. */
  private final class CountedMatches implements OrdinalFilter {
    private final Narrowing narrowing;
    private long met;
    private long accepted;

    CountedMatches(Narrowing narrowing) {
      this.narrowing = narrowing;
    }

    @Override
    public boolean accepts(int ordinal) {
      look();
      int row = visibleRows.applyAsInt(ordinal);
      met++;
      boolean matches = row != NONE && narrowing.matches(row);
      accepted += matches ? 1 : 0;
      return matches;
    }

    double share() {
      return (double) accepted / Math.max(1, met);
    }

    boolean isClearlyBelow(double share) {
      return SearchPlanner.isClearlyAmongRefused(share, met, accepted);
    }
  }

  /** The ordinals of the vectors of those rows that pass a test. */
  private final class Matching implements IntIterator {
    private static final int BATCH = 128;

    private final BatchIterator possible;
    private final IntPredicate test;

    /** Some rows and their ordinals. */
    private final int[] batch;

    private final int[] firsts;
    private int count;
    private int next;
    private int first;

    /** The positions among the vectors of the current row that are left. */
    private int ahead;

    private int aheadEnd;

    Matching(RoaringBitmap possible, IntPredicate test) {
      this.possible = possible.getBatchIterator();
      this.test = test;
      this.batch = new int[Math.min(BATCH, possible.getCardinality())];
      this.firsts = new int[batch.length];
    }

    @Override
    public boolean hasNext() {
      while (ahead == aheadEnd && (next < count || readBatch())) {
        look();
        int row = batch[next];
        first = firsts[next++];
        if (first != NONE && test.test(row)) {
          ahead = 0;
          aheadEnd = vectors.countAt(first);
        }
      }
      return ahead < aheadEnd;
    }

    private boolean readBatch() {
      next = 0;
      count = 0;
      while (count == 0 && possible.hasNext()) {
        count = possible.nextBatch(batch);
      }
      vectors.ordinals(batch, count, firsts);
      return count > 0;
    }

    @Override
    public int next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return vectors.vector(first, ahead++);
    }
  }
}
