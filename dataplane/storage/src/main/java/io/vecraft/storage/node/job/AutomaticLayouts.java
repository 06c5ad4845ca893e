package io.vecraft.storage.node.job;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.index.vector.LayoutSteps;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.index.vector.VectorIndexConfig;
import io.vecraft.storage.node.budget.MemoryBudget;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link LayoutPlan} to the replicas of a node whose layout is {@code auto}. It has a
 * dedicated thread, because a step down cannot wait for a checkpoint. Thread-safe.
 */
public final class AutomaticLayouts {
  private static final Logger LOG = LoggerFactory.getLogger(AutomaticLayouts.class);
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /**
   * How long a budget holds while no data arrives, and after a step down: until the measurements
   * show the freed memory, it would count as that of another process.
   */
  private static final long BUDGET_NANOS = Duration.ofSeconds(2).toNanos();

  /** An import counts as running for so long after its last backlog. */
  private static final long IMPORT_NANOS = Duration.ofSeconds(30).toNanos();

  /** After this time a search counts half. */
  private static final double HALF_LIFE_NANOS = Duration.ofMinutes(10).toNanos();

  /** Data that waits for a checkpoint to release it may take one of so many parts of the budget. */
  private static final int RELEASABLE_PARTS = 16;

  private static final int MIB_BITS = 20;

  private final StorageConfig config;
  private final NodeParts node;
  private final Predicate<ShardId> waitsForMemory;

  // Guarded by this.
  private final StepPause pause = new StepPause();
  private final SteadyBudget steadyBudget = new SteadyBudget();
  private Map<Graph, Double> searches = Map.of();
  private MemoryBudget budget = new MemoryBudget(-1, 0);
  private OptionalLong importedNanos = OptionalLong.empty();
  private OptionalLong firstNanos = OptionalLong.empty();
  private long lookedNanos;
  private long measuredNanos;
  private boolean settling;

  private volatile boolean releaseDue;

  /**
   * @param waitsForMemory whether the compaction of a shard does
   */
  AutomaticLayouts(NodeParts node, Predicate<ShardId> waitsForMemory) {
    this.config = node.config();
    this.node = node;
    this.waitsForMemory = waitsForMemory;
  }

  BackgroundLoop loop() {
    return node.pacedLoop("layouts", INTERVAL, () -> adjust(System.nanoTime()));
  }

  /** One of a shard's graphs, by its position; a compaction keeps that. */
  private record Graph(ShardId shard, int position) {}

  /** A graph of a replica that has a choice, as it was at one look. */
  private record Choice(
      ShardReplica replica,
      Graph graph,
      ShardVectors store,
      VectorIndexConfig present,
      List<VectorIndexConfig> steps,
      ToLongFunction<VectorIndexConfig> memory) {
    int position() {
      return LayoutSteps.position(steps, present);
    }

    long bytes() {
      return memory.applyAsLong(present);
    }
  }

  /** What the replicas of the node are at one look, which holds their leases. */
  private final class Look implements AutoCloseable {
    final List<Choice> choices = new ArrayList<>();
    long needed;
    long releasable;
    long scratch;
    long toBuild;
    boolean encoding;
    boolean importing;
    boolean streaming;

    private final List<Lease> leases = new ArrayList<>();

    Look ofAll() {
      node.registry().all().forEach(replica -> replica.lease().ifPresent(l -> add(replica, l)));
      return this;
    }

    @Override
    public void close() {
      leases.forEach(Lease::close);
    }

    private void add(ShardReplica replica, Lease lease) {
      leases.add(lease);
      ShardState state = lease.state();
      needed += state.bytesWithoutVectors();
      releasable += state.releasableBytes();
      List<ShardVectors> graphs = state.graphs();
      for (int i = 0; i < graphs.size(); i++) {
        add(replica, state, new Graph(replica.shard(), i), graphs.get(i));
      }
    }

    private void add(ShardReplica replica, ShardState state, Graph graph, ShardVectors vectors) {
      // Before the size: a shard that outgrows its first layout changes them in the other order.
      VectorIndexConfig present = vectors.config();
      int size = vectors.size();
      ToLongFunction<VectorIndexConfig> memory = state.bytesOf(vectors);
      needed += memory.applyAsLong(present);
      scratch += vectors.index().map(index -> index.builds().bytesInUse()).orElse(0L);
      toBuild = Math.max(toBuild, vectors.bytesToBuild());
      encoding |= vectors.index().map(VectorIndex::unencoded).orElse(0) > 0;
      importing |=
          vectors.unlinked() > config.unlinkedWhileSearched()
              && vectors.linked() > vectors.unlinked();
      // Once the stream has ended, a step costs this graph little: its build writes the codes.
      streaming |= !vectors.wantsGraphNow() && vectors.size() > 0;
      if (vectors.isAutomatic()) {
        List<VectorIndexConfig> steps = LayoutSteps.of(present, size);
        if (!steps.equals(List.of(present))) {
          choices.add(new Choice(replica, graph, vectors, present, steps, memory));
        }
      }
    }
  }

  /** The budget of this moment. */
  public MemoryBudget budget() {
    try (var look = new Look()) {
      return measure(look.ofAll());
    }
  }

  private MemoryBudget measure(Look look) {
    // The scratch memory of a bulk build is soon free again, and no reason to step down.
    return MemoryBudget.of(
        config.resources().get(),
        look.needed,
        look.releasable + look.scratch,
        config.sharers().get());
  }

  /** The budget without other programs. Other nodes do not come and go, so they count at once. */
  private long share() {
    return MemoryBudget.share(config.resources().get(), config.sharers().get());
  }

  /** Whether a checkpoint of the state would release memory that the node needs. */
  boolean needsCheckpoint(ShardState state) {
    return releaseDue && state.releasableBytes() > 0;
  }

  /** Takes the steps that are due. */
  public synchronized void adjust(long nowNanos) {
    try (var look = new Look()) {
      adjust(look.ofAll(), nowNanos);
    }
  }

  private void adjust(Look look, long nowNanos) {
    if (firstNanos.isEmpty()) {
      firstNanos = OptionalLong.of(nowNanos);
    }
    countSearches(look, nowNanos);
    if (look.choices.isEmpty() && look.releasable == 0) {
      releaseDue = false;
      return;
    }
    boolean expired = budget.needed() < 0 || nowNanos - measuredNanos >= BUDGET_NANOS;
    if (expired || (look.needed != budget.needed() && !settling)) {
      budget = measure(look);
      measuredNanos = nowNanos;
      settling = false;
    }
    releaseDue = look.releasable > budget.available() / RELEASABLE_PARTS;

    if (look.importing) {
      importedNanos = OptionalLong.of(nowNanos);
    }
    // The rest of an import would undo a step up, whose codes are written for nothing.
    boolean imports =
        look.streaming || importedNanos.stream().anyMatch(last -> nowNanos - last < IMPORT_NANOS);
    // Nodes that start together do not know of each other at once.
    boolean starts = nowNanos - firstNanos.getAsLong() < StepPause.FIRST.toNanos();
    boolean mayStepUp = pause.allowsStepUp(nowNanos) && !look.encoding && !imports && !starts;
    int[] steps =
        LayoutPlan.of(
            look.choices.stream().map(choice -> planned(choice, mayStepUp)).toList(),
            look.needed - look.choices.stream().mapToLong(Choice::bytes).sum(),
            steadyBudget.of(budget, share(), nowNanos),
            look.toBuild);
    for (int i = 0; i < steps.length; i++) {
      Choice choice = look.choices.get(i);
      if (choice.position() == choice.steps().size() - 1
          && waitsForMemory.test(choice.replica().shard())) {
        // No step is left, and the copy will replace these codes anyway.
        choice.store().index().ifPresent(VectorIndex::releaseCodes);
      }
      take(choice, steps[i], look.needed, nowNanos);
    }
  }

  private void countSearches(Look look, long nowNanos) {
    double kept = Math.pow(0.5, Math.abs(nowNanos - lookedNanos) / HALF_LIFE_NANOS);
    Map<Graph, Double> counted = new HashMap<>();
    for (Choice choice : look.choices) {
      long recent = choice.store().index().map(VectorIndex::takeSearchCount).orElse(0L);
      counted.put(choice.graph(), kept * searches.getOrDefault(choice.graph(), 0.0) + recent);
    }
    searches = counted;
    lookedNanos = nowNanos;
  }

  private LayoutPlan.Replica planned(Choice choice, boolean mayStepUp) {
    ShardReplica replica = choice.replica();
    int fastestAllowed = mayStepUp && !replica.isCompacting() ? 0 : choice.position();
    if (waitsForMemory.test(replica.shard())) {
      // The step frees memory, and makes the copy smaller as well.
      fastestAllowed = choice.steps().size() - 1;
    }
    return new LayoutPlan.Replica(
        choice.steps().stream().map(choice.memory()::applyAsLong).toList(),
        choice.position(),
        fastestAllowed,
        searches.getOrDefault(choice.graph(), 0.0));
  }

  private void take(Choice choice, int step, long needed, long nowNanos) {
    VectorIndexConfig to = choice.steps().get(step);
    if (to.equals(choice.present()) || !change(choice, to)) {
      return;
    }
    if (step > choice.position()) {
      pause.steppedDown(nowNanos);
      measuredNanos = nowNanos;
      settling = true;
    } else if (step < choice.position()) {
      pause.steppedUp(nowNanos);
    }
    LOG.info(
        "shard {} of collection {} changes from {} ({} MiB) to {} ({} MiB); the replicas of {}"
            + " needed {} of {} MiB",
        choice.replica().shard().shard(),
        choice.replica().shard().collectionId(),
        name(choice.present()),
        choice.bytes() >> MIB_BITS,
        name(to),
        choice.memory().applyAsLong(to) >> MIB_BITS,
        config.name(),
        needed >> MIB_BITS,
        budget.available() >> MIB_BITS);
    // The step may leave codes to be written.
    node.linkers().announce();
  }

  private boolean change(Choice choice, VectorIndexConfig to) {
    return node.supervisor()
        .run(
            choice.replica().shard(),
            JobKind.LAYOUT,
            job -> {
              try (Lease lease = job.lease()) {
                return lease.state().graphs().contains(choice.store())
                    && choice.store().step(choice.present(), to);
              }
            });
  }

  private static String name(VectorIndexConfig step) {
    return (step.layout() + "/" + step.quantization()).toLowerCase(Locale.ROOT);
  }
}
