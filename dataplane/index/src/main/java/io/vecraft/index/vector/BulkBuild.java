package io.vecraft.index.vector;

import io.vecraft.index.vector.Phases.Phase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the graph of all vectors below a cut from dense matrix products, after Rubel et al.,
 * "PiPNN" (2026). It takes a fraction of the time of inserts.
 *
 * <ol>
 *   <li>Each vector that is to be a node gets {@link MatrixRows a row of codes}.
 *   <li>{@link Groups} and {@link Division} put each node into many small leaves, whose nearest
 *       pairs become {@link Reservoirs candidates}.
 *   <li>The {@link Draft} selects links from these, and adds links back.
 *   <li>The lists enter the graph: first those of new nodes, to which nothing leads yet.
 *   <li>Walks add the upper levels and the missing paths. Then the new nodes count as linked.
 * </ol>
 *
 * <p>Invariants: a vector counts as linked only when a search finds it, and no checkpoint has a new
 * list of an old node without the lists that it leads to. A build that does not suit its vectors
 * ends before it has changed a list.
 *
 * <p>Any number of threads call {@link #step}. Searches, appends, checkpoints and changes of the
 * layout continue meanwhile, but no vector may be linked otherwise.
 */
final class BulkBuild {
  private static final Logger LOG = LoggerFactory.getLogger(BulkBuild.class);

  /** Lists of fewer links are nearly all full, and longer ones need more candidates. */
  private static final int M_MIN = 8;

  private static final int M_MAX = Reservoirs.SLOTS / 2;

  /** The entries of all groups are counted by an int. */
  private static final int VECTORS_MAX = Integer.MAX_VALUE / Groups.FAN;

  /** Sums of larger squared lengths could overflow. */
  private static final float SQUARED_MAX = 0x1p100f;

  /** Each blurred node costs an insert, so the build ends if more than one in so many is. */
  private static final int BLURRED_PARTS = 8;

  private static final int CENTRE_SAMPLES = 63;

  /** Links back are added in rounds that end at these ranks, so near ones find room first. */
  private static final int[] RANKS = {0, 6, Reservoirs.SLOTS};

  private static final int ORDINALS_PER_STEP = 2048;
  private static final int ENTRIES_PER_STEP = 4096;

  /** What a build needs of its index. */
  interface Owner {
    /** Counts vectors that have become nodes. */
    void countNodes(int count);

    /** Links a vector that is equal to a node. */
    void linkCopy(int ordinal);

    /** Returns whether every checkpoint has ended that is announced now. */
    BooleanSupplier presentCheckpointEnded();

    /** Is called once, while no step runs. A build fails if its vectors do not suit it. */
    void ended(boolean hasFailed);
  }

  private final VectorIndexConfig config;
  private final Graph graph;
  private final FloatEncoding exact;
  private final Copies copies;
  private final Upkeep upkeep;
  private final Owner owner;
  private final long began = System.nanoTime();
  private final int cut;
  private final int linkedBefore;
  private final Rotation rotation;

  private final MatrixRows rows;
  private final Reservoirs reservoirs;
  private final Groups groups;
  private final Draft draft;
  private final Queue<Worker> idle = new ConcurrentLinkedQueue<>();
  private final Phases<Scratch> phases;

  // A step writes these, and later phases read them.
  private final float[] centre;
  private BooleanSupplier checkpointEnded = () -> true;
  private boolean isPublishing;
  private volatile boolean isDeferred;

  /** The scratch space of one step at a time. */
  private record Worker(Division division, Draft.Editor editor) {}

  BulkBuild(VectorIndexConfig config, IndexParts parts, int linked, Upkeep upkeep, Owner owner) {
    this.linkedBefore = linked;
    this.config = config;
    this.graph = parts.graph();
    this.exact = parts.exact();
    this.copies = parts.copies();
    this.cut = parts.size();
    this.upkeep = upkeep;
    this.owner = owner;
    this.rotation = new Rotation(config.dimension());
    int length = Rotation.length(config.dimension());
    this.centre = new float[length];
    this.rows = new MatrixRows(length, cut);
    this.reservoirs = new Reservoirs(cut, length);
    this.groups = new Groups(cut, this::isMember, length);
    this.draft = new Draft(rows, reservoirs, config.m());
    this.phases = new Phases<>(plan(), this::end);
  }

  /** Whether the processor, the shape and the number of vectors allow a build. */
  static boolean suits(VectorIndexConfig config, int vectors) {
    return config.metric() != Metric.L1
        && config.m() >= M_MIN
        && config.m() <= M_MAX
        && vectors <= VECTORS_MAX
        && !MatrixKernel.supported().isEmpty();
  }

  /** The memory outside the heap that a build takes until its end. */
  static long bytes(VectorIndexConfig config, long vectors) {
    int lists = (2 * config.m() + 4) * Integer.BYTES;
    int row = MatrixRows.bytes(Rotation.length(config.dimension()));
    return vectors * (row + Reservoirs.ROW_BYTES + Groups.BYTES_PER_VECTOR + lists);
  }

  int cut() {
    return cut;
  }

  /** The vectors that count as done, which are fewer than all until the build has ended. */
  int done(int linkedNow) {
    int byProgress = linkedBefore + (int) (phases.progress() * (cut - linkedBefore));
    return Math.min(cut - 1, Math.max(linkedNow, byProgress));
  }

  /** Does some of the work, or waits briefly for other threads. */
  void step(Scratch scratch) {
    phases.step(scratch);
  }

  /** Frees the memory as soon as no step runs. */
  void abandon() {
    phases.abandon();
  }

  /** The same unless half is done, which is before any list changes; returns whether it ends. */
  boolean defer() {
    isDeferred = true;
    isDeferred = phases.abandonBefore(0.5);
    return isDeferred;
  }

  /** The weights are thousandths of the time that a million embeddings take. */
  private List<Phase<Scratch>> plan() {
    List<Phase<Scratch>> plan = new ArrayList<>();
    plan.add(Phase.once(5, _ -> prepare()));
    plan.add(overOrdinals(70, this::encode));
    var probe = new BlurProbe(rows, cut, this::isMember);
    plan.add(
        new Phase<>(
            5,
            () -> cut,
            MatrixKernel.PLACES,
            (_, from, to) -> work(w -> probe.compare(w.division, from, to))));
    // Its sample is small, so it decides only the clear cases.
    plan.add(Phase.once(0, _ -> giveUpIfBlurred(probe.exceeds(BLURRED_PARTS / 2))));
    plan.add(Phase.once(5, _ -> work(worker -> groups.chooseLeaders(worker.division))));
    plan.add(overOrdinals(20, (_, from, to) -> work(w -> groups.assign(w.division, from, to))));
    plan.add(Phase.once(0, _ -> groups.arrange()));
    plan.add(overOrdinals(5, (_, from, to) -> groups.enter(from, to)));
    plan.add(
        new Phase<>(
            400,
            groups::count,
            1,
            (_, group, _) -> work(w -> w.division.divide(groups.nodes(group)))));
    plan.add(
        overNodes(150, (scratch, editor, node) -> editor.select(scratch, node, groups.sample())));
    plan.add(Phase.once(0, _ -> beginToPublish()));
    for (int round = 1; round < RANKS.length; round++) {
      int from = RANKS[round - 1];
      int to = RANKS[round];
      plan.add(overNodes(30, (_, editor, node) -> editor.linkBack(node, from, to)));
    }
    plan.add(overNodes(160, (scratch, editor, node) -> publish(scratch, editor, node, true)));
    plan.add(Phase.once(0, _ -> checkpointEnded = owner.presentCheckpointEnded()));
    plan.add(new Phase<>(0, () -> 0, 1, () -> checkpointEnded.getAsBoolean(), (_, _, _) -> {}));
    plan.add(overNodes(10, (scratch, editor, node) -> publish(scratch, editor, node, false)));
    plan.add(overOrdinals(100, each(this::linkAbove)));
    plan.add(overOrdinals(5, each(this::relinkIfBlurred)));
    plan.add(overNodes(15, (scratch, _, node) -> reviewIfDoubtful(scratch, node)));
    plan.add(Phase.once(15, this::reach));
    plan.add(overOrdinals(0, (_, from, to) -> markLinked(from, to)));
    plan.add(overOrdinals(5, each((_, ordinal) -> linkIfCopy(ordinal))));
    return plan;
  }

  private Phase<Scratch> overOrdinals(int weight, Phases.Step<Scratch> step) {
    return new Phase<>(weight, () -> cut, ORDINALS_PER_STEP, step);
  }

  private static Phases.Step<Scratch> each(ObjIntConsumer<Scratch> action) {
    return (scratch, from, to) -> {
      for (int ordinal = from; ordinal < to; ordinal++) {
        action.accept(scratch, ordinal);
      }
    };
  }

  private interface NodeStep {
    void run(Scratch scratch, Draft.Editor editor, int node);
  }

  private Phase<Scratch> overNodes(int weight, NodeStep step) {
    return new Phase<>(
        weight,
        groups::entryCount,
        ENTRIES_PER_STEP,
        (scratch, from, to) ->
            work(w -> groups.forEachNode(from, to, node -> step.run(scratch, w.editor, node))));
  }

  private void work(Consumer<Worker> action) {
    Worker worker = idle.poll();
    if (worker == null) {
      var kernel = new MatrixKernel(MatrixKernel.supported().getLast(), rows.length());
      worker = new Worker(new Division(rows, reservoirs, graph, kernel), draft.new Editor(kernel));
    }
    try {
      action.accept(worker);
    } finally {
      idle.add(worker);
    }
  }

  private boolean isMember(int ordinal) {
    return graph.isNode(ordinal) || graph.isLinking(ordinal);
  }

  /** The centre is a median, because a few very long vectors would move a mean. */
  private void prepare() {
    draft.add(0, cut);
    float[][] sample = new float[CENTRE_SAMPLES][centre.length];
    for (int i = 0; i < sample.length; i++) {
      readRotated((int) ((long) i * cut / sample.length), sample[i]);
    }
    float[] column = new float[sample.length];
    for (int j = 0; j < centre.length; j++) {
      for (int i = 0; i < column.length; i++) {
        column[i] = sample[i][j];
      }
      Arrays.sort(column);
      centre[j] = column[column.length / 2];
    }
  }

  private void readRotated(int ordinal, float[] into) {
    exact.readCompared(ordinal, into);
    Arrays.fill(into, config.dimension(), into.length, 0);
    rotation.rotate(into);
  }

  private void encode(Scratch scratch, int from, int to) {
    float[] vector = new float[centre.length];
    for (int ordinal = from; ordinal < to; ordinal++) {
      if (claim(scratch, ordinal) && !encode(scratch, ordinal, vector)) {
        giveUp("their lengths differ under dot, or are beyond 1e15");
        return;
      }
    }
  }

  /** Returns whether a vector is a node, or is to become one. */
  private boolean claim(Scratch scratch, int ordinal) {
    if (!graph.isLinked(ordinal)) {
      graph.linking(ordinal);
      if (!copies.becomesNode(ordinal, scratch.access.encoding())) {
        graph.unlinked(ordinal);
      }
    }
    return isMember(ordinal);
  }

  /** Returns false if distances between rows would not order this vector as its metric does. */
  private boolean encode(Scratch scratch, int node, float[] vector) {
    readRotated(node, vector);
    float squared = Kernels.dot(vector, vector);
    for (int i = 0; i < vector.length; i++) {
      vector[i] -= centre[i];
    }
    if (!(squared + Kernels.dot(vector, vector) < SQUARED_MAX)
        || (config.metric() == Metric.DOT && scratch.lengths.areUneven(node))) {
      return false;
    }
    rows.set(node, vector, squared);
    reservoirs.commit(node);
    if (config.metric() == Metric.COSINE && squared == 0) {
      // A vector of zeros is as far from all others as a perpendicular one.
      rows.moveAway(node, 1);
    }
    return true;
  }

  private void beginToPublish() {
    isPublishing = draft.blurredCount() * BLURRED_PARTS <= groups.nodeCount();
    giveUpIfBlurred(!isPublishing);
    if (isPublishing) {
      upkeep.linkBegins();
    }
  }

  private void giveUpIfBlurred(boolean areBlurred) {
    if (areBlurred) {
      giveUp("many differ too little for codes of seven bits");
    }
  }

  private void giveUp(String why) {
    LOG.info("{} vectors are inserted and not built in bulk, because {}", cut - linkedBefore, why);
    phases.abandon();
  }

  private void publish(Scratch scratch, Draft.Editor editor, int node, boolean ofNewNodes) {
    if (graph.isLinking(node) == ofNewNodes) {
      editor.publish(scratch, graph, node, centre);
    }
  }

  private void linkAbove(Scratch scratch, int ordinal) {
    if (graph.isLinking(ordinal)) {
      scratch.access.walk().linkAbove(scratch, ordinal, cut);
    }
  }

  private void relinkIfBlurred(Scratch scratch, int ordinal) {
    if (draft.blurredCount() > 0 && isMember(ordinal) && draft.isBlurred(ordinal)) {
      scratch.access.walk().relink(scratch, ordinal, cut);
      scratch.edgeWriter.ifPresent(writer -> writer.addLinks(ordinal, scratch.links));
    }
  }

  private void reviewIfDoubtful(Scratch scratch, int node) {
    GraphWalk walk = scratch.access.walk();
    boolean isNearBlurred = draft.isNearBlurred(node, scratch.links);
    int blurred = isNearBlurred ? Graph.NO_NODE : draft.blurredBehindLinks(node, scratch.links);
    // A search that enters many nearly equal vectors finds only the nodes that these link to.
    if (blurred != Graph.NO_NODE) {
      walk.lead(scratch, blurred, node, cut);
    }
    // Searches of a small graph rely on links between clusters, which only reviews add here.
    if (cut < Descent.CHECKED_SIZE_MIN
        || isNearBlurred
        || draft.mayBeOutlier(node)
        || walk.hasFewLinksBack(scratch, node)) {
      walk.review(scratch, node, cut);
    }
  }

  private void reach(Scratch scratch) {
    try (var reach = new Reach(graph, cut)) {
      for (int ordinal = 0; ordinal < cut; ordinal++) {
        if (isMember(ordinal)) {
          reach.ensure(scratch, ordinal);
        }
      }
    }
    scratch.access.outdateStoredCodes();
  }

  private void markLinked(int from, int to) {
    int count = 0;
    for (int ordinal = from; ordinal < to; ordinal++) {
      if (graph.isLinking(ordinal)) {
        graph.linked(ordinal);
        count++;
      }
    }
    owner.countNodes(count);
  }

  private void linkIfCopy(int ordinal) {
    if (!graph.isLinked(ordinal)) {
      owner.linkCopy(ordinal);
    }
  }

  /** What an incomplete build has claimed is left to inserts. */
  private void end(boolean isComplete) {
    if (isComplete) {
      LOG.info(
          "a graph of {} vectors is built in bulk, in {} ms",
          cut,
          (System.nanoTime() - began) / 1_000_000);
    }
    try (rows;
        reservoirs;
        groups;
        draft) {
      idle.forEach(worker -> worker.division.close());
      for (int ordinal = 0; ordinal < cut && !isComplete; ordinal++) {
        if (graph.isLinking(ordinal)) {
          graph.unlinked(ordinal);
        }
      }
    } finally {
      if (isPublishing) {
        upkeep.linkEnds();
        upkeep.graphIsNew();
      }
      owner.ended(!isComplete && !isDeferred);
    }
  }
}
