package io.vecraft.index.vector;

import io.vecraft.index.memory.DamagedBlockException;
import io.vecraft.index.memory.Releasable;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjIntConsumer;
import org.roaringbitmap.RoaringBitmap;

/**
 * Nearest-neighbour index: vectors outside the heap, found exactly by {@link #scan} or through a
 * graph by {@link #search}.
 *
 * <p>Vectors enter the graph one by one through {@link #link}, or all at once by its {@link
 * #builds}.
 *
 * <p>Vectors get ordinals from 0 in the order of {@link #append}; they are never changed or
 * removed: what is visible is said by the filter of each search. All methods are thread-safe except
 * that {@link #close} must not run beside others; searches take no lock. Should it do so all the
 * same, it waits for searches, scans and links; what comes later is an {@link
 * IllegalStateException}.
 */
public final class VectorIndex implements Releasable, AutoCloseable {
  /** Most hits of a search. */
  public static final int K_MAX = 10_240;

  /** As the {@code ef} of a search: it walks as far as the query needs. */
  public static final int EF_AUTO = 0;

  private static final int STEPS_PER_LOOK = 16;

  /** For so long after a search, further ones are expected. */
  private static final long SEARCHED_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final FloatEncoding exact;
  private final Graph graph;
  private final Copies copies;
  private final Object appendLock = new Object();
  private final AtomicInteger linked = new AtomicInteger();
  private final LongAdder searches = new LongAdder();
  private final AccessChanges changes;
  private final Upkeep upkeep;
  private final IndexCheckpoints checkpoints;
  private final BulkBuilds builds;

  /** Vectors that exist; written under {@link #appendLock}, after their rows. */
  private volatile int size;

  /** All vectors below are linked. */
  private volatile int linkedBelow;

  private volatile OrdinalFilter current = OrdinalFilter.ALL;
  private volatile long searchedNanos = System.nanoTime() - SEARCHED_NANOS;

  private VectorIndex(
      FloatEncoding exact,
      Graph graph,
      Copies copies,
      GraphAccess access,
      int size,
      boolean wasQuantized,
      Upkeep.State kept) {
    this.exact = exact;
    this.graph = graph;
    this.copies = copies;
    this.size = size;
    this.changes = new AccessChanges(exact, access, wasQuantized, appendLock, this::size);
    this.upkeep = new Upkeep(graph, exact, copies, kept, size);
    this.checkpoints =
        new IndexCheckpoints(exact, graph, copies, changes, upkeep, linked::get, this::size);
    this.builds = new BulkBuilds(this, changes, upkeep, checkpoints);
  }

  /** An empty index. */
  public static VectorIndex create(VectorIndexConfig config) {
    FloatEncoding exact = FloatEncoding.create(config);
    VectorEncoding encoding =
        config.quantization() == Quantization.NONE ? exact : CodeEncoding.create(config, exact);
    Graph graph = Graph.create(config.m());
    var access = new GraphAccess(config, graph, exact, encoding, 0, Optional.empty());
    return new VectorIndex(
        exact, graph, Copies.create(graph, exact), access, 0, false, Upkeep.State.NEW);
  }

  /** A shape with the layout and the quantization that a checkpoint of it was written in. */
  public static VectorIndexConfig asStored(
      VectorIndexConfig config, Path directory, List<StoredFile> files) throws IOException {
    return IndexHeader.read(config, new IndexFiles(directory, files)).config();
  }

  /** Whether a checkpoint has 4-bit codes, which earlier releases cannot read. */
  public static boolean hasFourBitCodes(List<StoredFile> files) {
    return files.stream().anyMatch(file -> file.name().startsWith(Rq4Encoding.NAME));
  }

  /**
   * Opens what {@link #checkpoint} stored: maps the files, reads little. The vectors that were
   * linked then are linked.
   *
   * @param config as it was; {@code efConstruction} and {@code maxVectors} may differ. Another
   *     layout or quantization than {@link #asStored} is a {@link #change}
   * @param files what {@code checkpoint} returned
   * @throws DamagedBlockException if a file is missing or is not the one that was stored; damage
   *     inside a file is thrown by the call that touches it first
   */
  public static VectorIndex open(VectorIndexConfig config, Path directory, List<StoredFile> files)
      throws IOException {
    IndexFiles index = new IndexFiles(directory, files);
    IndexHeader header = IndexHeader.read(config, index);
    int count = header.count();
    List<AutoCloseable> opened = new ArrayList<>();
    try {
      FloatEncoding exact = FloatEncoding.open(config, index, count);
      opened.add(exact);
      EarlyLinks.start();
      VectorIndexConfig first = untilEncoded(config, header.config().quantization());
      VectorEncoding encoding =
          first.quantization() == Quantization.NONE
              ? exact
              : CodeEncoding.open(
                  first, exact, index, count, header.mean().map(IndexHeader.Mean::numbers));
      opened.add(encoding);
      Graph graph = Graph.open(config.m(), index, count, header.upperRows(), header.entry());
      opened.add(graph);
      Copies copies = Copies.open(graph, exact, index, count, header.copies());
      opened.add(copies);
      var access = new GraphAccess(first, graph, exact, encoding, count, Optional.of(index));
      opened.add(access);
      var opening =
          new VectorIndex(
              exact, graph, copies, access, count, header.wasQuantized(), header.upkeep());
      opening.countLinked();
      opening.checkpoints.opened(header.config());
      if (graph.entry() == Graph.NO_NODE) {
        // The first nodes were linked between the choice of the entry and the cut of the states.
        graph.entry(graph.entryBelow(count));
      }
      opening.changes.want(config);
      if (!config.equals(header.config())) {
        opening.upkeep.walksChange();
      }
      return opening;
    } catch (IOException | RuntimeException e) {
      for (AutoCloseable part : opened) {
        closeQuietly(part, e);
      }
      if (e instanceof UncheckedIOException unchecked) {
        throw unchecked.getCause();
      }
      throw e;
    }
  }

  /** Codes that are wanted and were not stored are written in the background. */
  private static VectorIndexConfig untilEncoded(VectorIndexConfig wanted, Quantization stored) {
    if (wanted.quantization() == stored || wanted.quantization() == Quantization.NONE) {
      return wanted;
    }
    return stored == Quantization.RQ4
        ? wanted.with(stored).with(Layout.COMPACT)
        : wanted.with(stored);
  }

  private static void closeQuietly(AutoCloseable part, Exception cause) {
    try {
      part.close();
    } catch (Exception e) {
      cause.addSuppressed(e);
    }
  }

  private void countLinked() {
    int missing = 0;
    int first = size;
    for (int ordinal = graph.nextUnlinked(0, size);
        ordinal < size;
        ordinal = graph.nextUnlinked(ordinal + 1, size)) {
      first = Math.min(first, ordinal);
      missing++;
    }
    linked.set(size - missing);
    linkedBelow = first;
  }

  /** The shape of the index, with the layout and the quantization that were asked for last. */
  public VectorIndexConfig config() {
    return changes.wanted();
  }

  /** The shape that searches use now. It follows {@link #config} through {@link #encodeNext}. */
  public VectorIndexConfig configInUse() {
    return changes.access().config();
  }

  /** {@link #change} of the layout alone. */
  public void layout(Layout wanted) {
    change(wanted, config().quantization());
  }

  /**
   * Changes what is kept beside the graph and what it is searched with; the graph stays. Codes of
   * the vectors that exist are written by {@link #encodeNext}. Runs beside everything else; memory
   * that is no longer needed is freed once nothing uses it, that of exact values by the next {@link
   * #checkpoint}.
   */
  public void change(Layout layout, Quantization quantization) {
    VectorIndexConfig before = config();
    changes.want(before.with(layout).with(quantization));
    if (!config().equals(before)) {
      upkeep.walksChange();
    }
  }

  /**
   * Stores a vector and returns its ordinal; it is not in the graph yet.
   *
   * @throws IllegalArgumentException if its length is not the dimension or a number is not finite
   * @throws IllegalStateException if the index is full
   */
  public int append(float[] vector) {
    check(vector);
    synchronized (appendLock) {
      int ordinal = size;
      if (ordinal >= config().maxVectors()) {
        throw new IllegalStateException(
            "maxVectors: the index is full with %d vectors".formatted(ordinal));
      }
      exact.add(ordinal, vector);
      changes.add(ordinal, vector);
      graph.add(ordinal);
      copies.add(ordinal);
      size = ordinal + 1;
      return ordinal;
    }
  }

  private void check(float[] vector) {
    int dimension = config().dimension();
    if (vector.length != dimension) {
      throw new IllegalArgumentException(
          "vector: %d numbers, not %d".formatted(vector.length, dimension));
    }
    // One pass with SIMD is enough for all but very large numbers.
    if (Float.isFinite(Kernels.dot(vector, vector))) {
      return;
    }
    for (int i = 0; i < vector.length; i++) {
      if (!Float.isFinite(vector[i])) {
        throw new IllegalArgumentException("vector[%d]: %s is not finite".formatted(i, vector[i]));
      }
    }
  }

  /**
   * Links the vectors as an index of the same shape has linked them, if that is cheaper than to
   * {@link #link} each. No vector may be linked yet, and no other thread may use this index.
   *
   * @param origins for each vector, the ordinal of the same one in the original, or -1
   * @param bulk whether the caller would otherwise {@link BulkBuilds#begin}
   * @param stop is asked between steps, and may {@link #change} this index
   * @return false if it was stopped; this index can then only be closed
   */
  public boolean inherit(
      VectorIndex original, IntUnaryOperator origins, boolean bulk, BooleanSupplier stop) {
    assert linked.get() == 0 : "the index has a graph";
    Upkeep.PathsKnown paths = original.upkeep.state().paths();
    // The graphs of earlier releases may have faults that a new one has not.
    if (original.unchecked() || paths == Upkeep.PathsKnown.NONE) {
      return true;
    }
    try (var copy = new GraphCopy(original.parts(), parts(), paths != Upkeep.PathsKnown.ALL)) {
      copy.findOldNodes(origins);
      return !copy.isWorthwhile(bulk) || inherit(original, copy, stop);
    }
  }

  private boolean inherit(VectorIndex original, GraphCopy copy, BooleanSupplier stop) {
    ObjIntConsumer<Scratch> copying =
        (scratch, node) -> {
          Scratch theirs = original.changes.borrow();
          try {
            copy.copy(scratch, theirs.access, node);
          } finally {
            theirs.giveBack();
          }
        };
    boolean done = pass(OrdinalFilter.ALL, copy::claim, stop) && pass(graph::isNode, copying, stop);
    for (ObjIntConsumer<Scratch> repair : copy.repairs()) {
      done = done && pass(graph::isNode, repair, stop);
    }
    linked.set(copy.nodes());
    return done;
  }

  IndexParts parts() {
    return parts(size);
  }

  IndexParts parts(int count) {
    return new IndexParts(graph, exact, copies, count);
  }

  /** Whether a vector from an ordinal on is in the graph. */
  boolean hasLinkedFrom(int ordinal) {
    int end = size;
    return graph.nextLinked(ordinal, end) < end;
  }

  private boolean pass(OrdinalFilter which, ObjIntConsumer<Scratch> step, BooleanSupplier stop) {
    for (int ordinal = 0; ordinal < size; ordinal++) {
      if (ordinal % STEPS_PER_LOOK == 0 && stop.getAsBoolean()) {
        return false;
      }
      if (which.accepts(ordinal)) {
        Scratch scratch = changes.borrow();
        try {
          step.accept(scratch, ordinal);
        } finally {
          scratch.giveBack();
        }
      }
    }
    return true;
  }

  /** The other way into the graph, which links all stored vectors at once. */
  public BulkBuilds builds() {
    return builds;
  }

  void countNodes(int count) {
    linked.addAndGet(count);
  }

  /**
   * Does a short step of what the first link or build after a start would otherwise do at once: it
   * fills the table that finds equal vectors. Does nothing while no vector waits.
   *
   * @return whether further steps are needed
   */
  public boolean prepareLinks() {
    if (copies.isRestored() || linked.get() == size) {
      return false;
    }
    Scratch scratch = changes.borrow();
    try {
      copies.restoreNext();
      return !copies.isRestored();
    } finally {
      scratch.giveBack();
    }
  }

  /** Puts a stored vector into the graph; runs beside searches and other links; idempotent. */
  public void link(int ordinal) {
    Objects.checkIndex(ordinal, size);
    if (!claim(ordinal)) {
      return;
    }
    boolean done = false;
    Scratch scratch = changes.borrow();
    upkeep.linkBegins();
    try {
      int node = copies.nodeFor(ordinal, scratch.access.encoding());
      if (node == ordinal) {
        scratch.access.insert(scratch, ordinal, size);
        graph.linked(ordinal);
      } else {
        copies.add(node, ordinal);
        graph.copied(ordinal);
      }
      linked.incrementAndGet();
      done = true;
    } finally {
      if (!done) {
        graph.unlinked(ordinal);
      }
      upkeep.linkEnds();
      scratch.giveBack();
    }
    // Either this thread sees a new layout, or the encoding of that layout sees the node.
    VarHandle.fullFence();
    if (scratch.access != changes.access()) {
      encode(ordinal);
    }
    // Also here, because a graph that is written to all the time has no idle moment.
    reviewNext();
  }

  /**
   * Does a step of what keeps all vectors findable: it looks for a node that a stored graph may
   * have lost, or measures how far searches without {@code ef} have to walk. Runs beside everything
   * else.
   *
   * @return false if none is left, or if codes have to be written first
   */
  public boolean reviewNext() {
    if (!upkeep.isDue(linked.get()) || unencoded() > 0 || builds.isRunning()) {
      return false;
    }
    Scratch scratch = changes.borrow();
    try {
      return upkeep.next(scratch, linked.get(), size, current);
    } finally {
      scratch.giveBack();
    }
  }

  /** Vectors that searches may miss until {@link #reviewNext} is done. */
  public int unreviewed() {
    return upkeep.waiting(linked.get());
  }

  private void encode(int ordinal) {
    Scratch scratch = changes.borrow();
    try {
      scratch.access.encode(scratch, ordinal, size);
    } finally {
      scratch.giveBack();
    }
  }

  /** Whether this thread is to link the node; waits while another one does. */
  private boolean claim(int ordinal) {
    while (true) {
      synchronized (graph.lock(ordinal)) {
        if (graph.isLinked(ordinal)) {
          return false;
        }
        if (!graph.isLinking(ordinal)) {
          graph.linking(ordinal);
          return true;
        }
      }
      Thread.yield();
    }
  }

  /**
   * Writes codes that the next vectors lack after a start or a {@link #change}. Until all have
   * them, searches do without. Runs beside everything else.
   *
   * @return false if none is left
   */
  public boolean encodeNext() {
    if (changes.quantizeNext()) {
      return true;
    }
    if (builds.isRunning()) {
      // The codes of neighbours are written by the build, or for its graph afterwards.
      return false;
    }
    Scratch scratch = changes.borrow();
    try {
      return scratch.access.encodeNext(scratch, size);
    } finally {
      scratch.giveBack();
    }
  }

  /** Vectors that wait for {@link #encodeNext}. */
  public int unencoded() {
    return changes.unencoded();
  }

  /** Names the vectors that searches of the present may find, by which their effort is measured. */
  public void current(OrdinalFilter vectors) {
    current = vectors;
  }

  /** Whether the graph was searched in the last seconds. */
  public boolean isSearched() {
    return System.nanoTime() - searchedNanos < SEARCHED_NANOS;
  }

  private void countSearch() {
    searches.increment();
    long now = System.nanoTime();
    // Each write would take the field out of the caches of the other cores.
    if (now - searchedNanos > SEARCHED_NANOS / 10) {
      searchedNanos = now;
    }
  }

  /** Searches of the graph since the last call. */
  public long takeSearchCount() {
    return searches.sumThenReset();
  }

  /** {@link #append} and {@link #link}. */
  public int add(float[] vector) {
    int ordinal = append(vector);
    link(ordinal);
    return ordinal;
  }

  /** Vectors stored. */
  public int size() {
    return size;
  }

  /** Vectors in the graph. */
  public int linkedCount() {
    return linked.get();
  }

  /** Vectors in the graph of the last checkpoint, at least. */
  public int storedLinkedCount() {
    return checkpoints.storedLinked();
  }

  /** Whether a vector is in the graph. */
  public boolean isLinked(int ordinal) {
    Objects.checkIndex(ordinal, size);
    return graph.isLinked(ordinal);
  }

  /**
   * Stored vectors that are not in the graph. To cover all vectors take this before {@link #search}
   * and scan it after: a vector linked in between may be found twice.
   */
  public RoaringBitmap unlinked() {
    int end = size;
    int from = graph.nextUnlinked(linkedBelow, end);
    linkedBelow = from;
    var found = new RoaringBitmap();
    while (from < end) {
      int to = graph.nextLinked(from + 1, end);
      found.add((long) from, to);
      from = graph.nextUnlinked(to, end);
    }
    // A search that begins now sees the links of all others.
    VarHandle.acquireFence();
    return found;
  }

  /** The first vector of a range that is not in the graph, or else the end of the range. */
  public int nextUnlinked(int from, int end) {
    return graph.nextUnlinked(from, end);
  }

  /** The vector as it was appended. */
  public void read(int ordinal, float[] into) {
    Objects.checkIndex(ordinal, size);
    exact.read(ordinal, into);
  }

  /**
   * The nearest accepted vectors in the graph, approximately. The graph is walked through vectors
   * that the filter refuses; with a filter that accepts few, {@link #scan} is faster and exact, and
   * a walk that meets too few accepted vectors gives up with an empty result.
   *
   * @param k at most so many hits, 1 to 10,000
   * @param ef candidates kept while searching; {@code k} if less; or {@link #EF_AUTO}
   */
  public SearchResult search(float[] query, int k, int ef, OrdinalFilter filter) {
    return search(query, k, ef, filter, WalkLimit.NONE);
  }

  /** The same, for a caller that has a cheaper way than a long filtered walk. */
  public SearchResult search(float[] query, int k, int ef, OrdinalFilter filter, WalkLimit limit) {
    return search(query, k, k, ef, filter, limit);
  }

  /**
   * The same, but a walk without {@code ef} goes only as far as the first {@code needed} results
   * require. The others are the next that it has met.
   */
  public SearchResult search(
      float[] query, int k, int needed, int ef, OrdinalFilter filter, WalkLimit limit) {
    check(query);
    checkK(k);
    Scratch scratch = changes.borrow();
    try {
      countSearch();
      return new IndexSearch(scratch, exact, copies, size, query, k, filter)
          .search(needed, ef, upkeep.effort(), limit, changes.wasQuantized());
    } finally {
      scratch.giveBack();
    }
  }

  /** The same without reading exact values. */
  public Estimate estimate(float[] query, int k, int ef, OrdinalFilter filter, WalkLimit limit) {
    check(query);
    checkK(k);
    Scratch scratch = changes.borrow();
    try {
      countSearch();
      return new IndexSearch(scratch, exact, copies, size, query, k, filter)
          .estimate(ef, upkeep.effort(), limit);
    } finally {
      scratch.giveBack();
    }
  }

  private static void checkK(int k) {
    if (k < 1 || k > K_MAX) {
      throw new IllegalArgumentException("k: %d is not in 1..%d".formatted(k, K_MAX));
    }
  }

  /** The nearest accepted vectors among {@code ordinals}, by the exact values of all of them. */
  public SearchResult scan(float[] query, int k, IntIterator ordinals, OrdinalFilter filter) {
    return scan(query, k, ordinals, filter, /* byCodes= */ false);
  }

  /**
   * The same result. If the index has codes, it reads those, and few exact values. With 4-bit codes
   * the result is the same with a high probability only.
   */
  public SearchResult scanCodes(float[] query, int k, IntIterator ordinals, OrdinalFilter filter) {
    return scan(query, k, ordinals, filter, /* byCodes= */ true);
  }

  /** The exact distance of each of the vectors, in their order. */
  public float[] distances(float[] query, int[] ordinals) {
    check(query);
    Scratch scratch = changes.borrow();
    try {
      float[] distances = Scan.scores(scratch.exact, query, ordinals, size);
      for (int i = 0; i < distances.length; i++) {
        distances[i] = exact.distance(distances[i]);
      }
      return distances;
    } finally {
      scratch.giveBack();
    }
  }

  private SearchResult scan(
      float[] query, int k, IntIterator ordinals, OrdinalFilter filter, boolean byCodes) {
    check(query);
    checkK(k);
    Scratch scratch = changes.borrow();
    try {
      return new IndexSearch(scratch, exact, copies, size, query, k, filter)
          .scan(ordinals, byCodes);
    } finally {
      scratch.giveBack();
    }
  }

  /**
   * Whether the graph is of an older version and may have to be built again: there equal vectors
   * have a node each, and many of them hide others from a search. {@link #check} decides.
   */
  public boolean unchecked() {
    return copies.unchecked();
  }

  /**
   * Compares the nodes of a graph that is {@link #unchecked}; runs beside searches and links.
   *
   * @param stop ends it early when true
   * @return whether no two are equal, so that the graph is as good as a new one
   */
  public boolean check(BooleanSupplier stop) {
    Scratch scratch = changes.borrow();
    try {
      return copies.check(size, stop);
    } finally {
      scratch.giveBack();
    }
  }

  /** Bytes outside the heap, mapped files included. */
  public long offHeapBytes() {
    long bytes = exact.offHeapBytes() + graph.offHeapBytes() + copies.offHeapBytes();
    return bytes + changes.offHeapBytes() + builds.bytesInUse();
  }

  /**
   * Leaves the codes to files like exact values, until the quantization changes. Searches then rely
   * on the cache of the operating system, as they do after a start.
   */
  public void releaseCodes() {
    changes.releaseCodes();
  }

  /** Bytes of each vector's codes that are left to files; 0 without {@link #releaseCodes}. */
  public int releasedCodeBytes() {
    return changes.access().encoding() instanceof CodeEncoding inUse && inUse.codes.isReleased()
        ? inUse.codes.format().rowBytes()
        : 0;
  }

  @Override
  public long releasableBytes() {
    VectorEncoding inUse = changes.access().encoding();
    return exact.releasableBytes()
        + (inUse instanceof CodeEncoding c ? c.codes.releasableBytes() : 0);
  }

  @Override
  public List<StoredFile> storeReleasable(Path directory, long generation) throws IOException {
    return checkpoints.storeReleasable(directory, generation);
  }

  /**
   * Announces a {@link #checkpoint} whose count is chosen now and that is written later. A bulk
   * build keeps the lists of old nodes meanwhile, because its own lead mostly beyond that count.
   *
   * @return ends the announcement
   */
  public Runnable announceCheckpoint() {
    return checkpoints.announce();
  }

  /**
   * Stores the vectors below {@code count} and the graph among them. Only what has changed since
   * the last call for the same directory is written; everything goes on meanwhile.
   *
   * @param generation part of the names of new files; must not repeat in a directory
   * @param count at most {@link #size}
   * @return all files that {@link #open} needs, new and old
   */
  public List<StoredFile> checkpoint(Path directory, long generation, int count)
      throws IOException {
    return checkpoint(directory, generation, count, false);
  }

  /**
   * Stores the vectors like the other method, but perhaps not all links.
   *
   * @param isGrowing whether an import is running. The codes of neighbours are then not written,
   *     and the links only once the graph has grown by a quarter
   */
  public List<StoredFile> checkpoint(Path directory, long generation, int count, boolean isGrowing)
      throws IOException {
    Objects.checkFromToIndex(0, count, size);
    return checkpoints.write(directory, generation, count, isGrowing);
  }

  /**
   * Nodes that a checkpoint would save from being linked or encoded again after a start; at least 1
   * if it would save a review.
   */
  public int unstoredNodes() {
    return checkpoints.unstoredNodes();
  }

  /**
   * Verifies every stored block that was not touched yet, first those that searches read most.
   *
   * @throws DamagedBlockException at the first damaged block
   */
  public void verifyAll() {
    verifyWalked();
    verifyRescored();
  }

  /**
   * The first part of {@link #verifyAll}: the graph, and the codes or values that walks compare.
   */
  public void verifyWalked() {
    checkpoints.verifyWalked();
  }

  /** The rest of {@link #verifyAll}: exact values that are read only for the last candidates. */
  public void verifyRescored() {
    if (rescoredBytes() > 0) {
      exact.verifyAll();
    }
  }

  /** The part of {@link #offHeapBytes} that {@link #verifyRescored} reads. */
  public long rescoredBytes() {
    return changes.access().encoding() == exact ? 0 : exact.offHeapBytes();
  }

  @Override
  public void close() {
    changes.close();
    builds.abandon();
    exact.close();
    copies.close();
    graph.close();
  }
}
