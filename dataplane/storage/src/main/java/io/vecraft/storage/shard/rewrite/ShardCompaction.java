package io.vecraft.storage.shard.rewrite;

import io.vecraft.index.memory.Releasable;
import io.vecraft.index.metadata.FieldIndexes;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPart;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.RowKind;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.state.BulkTerms;
import io.vecraft.storage.shard.state.PassageValues;
import io.vecraft.storage.shard.state.PayloadLog;
import io.vecraft.storage.shard.state.RowCopier;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.VersionTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Removes from a shard what can no longer be read: versions that ended at or below a stamp (the
 * horizon), tombstones that had come by then, operations without effect, and with them their
 * vectors and places in the graph. Outcomes of operations are kept longer than versions: such a row
 * keeps the id alone. What is left is copied, in its order, into a new state, while the old one is
 * still applied to and read; its memory is freed once the new one has taken its place and the last
 * read of it has ended.
 *
 * <p>Answers at stamps from the horizon on do not change: rows keep their stamps, and the count of
 * operations continues from those removed. A graph is copied and repaired around the vectors that
 * are gone, or rebuilt if many are. While it runs the shard takes its memory twice, except for what
 * its layout leaves to files: that is stored as it is copied.
 *
 * <p>A {@linkplain #ofChild child} of a split is made in the same way, of a part of the records. A
 * compaction can also {@linkplain #continuing continue} what another replica has compacted.
 *
 * <p>One thread drives it; others may call {@link #linkSome}. {@link #copy} and {@link #link} run
 * beside the applying thread of the old state; {@link #finish} while that stands still.
 */
public final class ShardCompaction implements AutoCloseable {
  /** What a row takes beyond its payload, vector and links, rounded up. */
  private static final int ROW_BYTES = 150;

  /** While a graph is copied, so many tables have a number for each vector that is kept. */
  private static final int ORDINALS_PER_VECTOR = 4;

  /** So much old metadata is worth a compaction, however few versions have it. */
  private static final int BYTES_MIN = 8 << 20;

  /** Rows between two looks at whether to stop. */
  private static final int ROWS_PER_LOOK = 1024;

  private static final long TURN_POLL_NANOS = 20_000_000;
  private static final int STEPS_PER_RELEASE = 256;

  private final ShardState from;
  private final Consumer<Releasable> release;
  private final long horizon;
  private final long outcomesHorizon;
  private final ShardState to;
  private final RowCopier copier;
  private final Optional<Child> child;
  private Optional<BulkTerms> bulk = Optional.empty();
  private long operationsBelow;
  private int next;
  private int keptBelow;
  private int steps;
  private boolean hasGraphs;
  private boolean skipsGraphs;
  private boolean hasAdopted;
  private boolean finished;

  /**
   * @param horizon its versions at most at the safe point and the frontier; nothing is read below
   *     that any more
   * @param release has a part of the copy {@linkplain Releasable#storeReleasable release} its
   *     memory
   */
  public ShardCompaction(ShardState from, Horizon horizon, Consumer<Releasable> release) {
    this(from, horizon, release, Optional.empty());
  }

  /** What a child has of its parent: a part of the records, up to a timestamp. */
  private record Child(ShardId id, ShardPart part, long stamp) {}

  /**
   * Makes the state of a child from that of its parent.
   *
   * @param stamp up to which the parent has applied everything; not below the horizon
   */
  public static ShardCompaction ofChild(
      ShardState parent,
      CollectionState collection,
      ShardPlacement child,
      long stamp,
      Horizon horizon,
      Consumer<Releasable> release) {
    var id = new ShardId(collection.getId(), child.getShard());
    ShardPart part = ShardSplits.part(collection, child).orElseThrow();
    var copy =
        new ShardCompaction(parent, horizon, release, Optional.of(new Child(id, part, stamp)));
    // Removed operations have no ids any more. One child counts them, so their sum stays.
    boolean first = ShardSplits.leads(collection, child, parent.id().shard());
    copy.operationsBelow = first ? parent.compacted().operations() - parent.compacted().rows() : 0;
    return copy;
  }

  /**
   * Adds to the state of another replica what this one has applied since.
   *
   * @param compacted the caller's until this returns; {@link #agree}s with {@code from}
   */
  public static ShardCompaction continuing(
      ShardState from, ShardState compacted, Consumer<Releasable> release) {
    return new ShardCompaction(from, compacted, release);
  }

  private ShardCompaction(ShardState from, ShardState compacted, Consumer<Releasable> release) {
    this.from = from;
    this.release = release;
    this.child = Optional.empty();
    this.to = compacted;
    this.hasGraphs = true;
    this.horizon = compacted.compacted().stamp();
    this.outcomesHorizon = compacted.compacted().outcomes();
    this.operationsBelow = compacted.compacted().operations();
    this.keptBelow = compacted.compacted().rows();
    this.copier = new RowCopier(from, to, horizon);
    this.next = from.rows().firstAbove(compacted.appliedStamp());
  }

  /**
   * Whether two states have the same records at the last timestamp of the one that was compacted
   * later, and as many versions since its horizon. Reads all values of both.
   */
  public static boolean agree(ShardState state, ShardState compacted) {
    long stamp = compacted.appliedStamp();
    long horizon = compacted.compacted().stamp();
    return state.rows().firstAbove(stamp) - state.rows().firstAbove(horizon)
            == compacted.size() - compacted.rows().firstAbove(horizon)
        && new ShardReads(state).storedChecksum(stamp)
            == new ShardReads(compacted).storedChecksum(stamp);
  }

  private ShardCompaction(
      ShardState from, Horizon horizon, Consumer<Releasable> release, Optional<Child> child) {
    if (horizon.versions() < from.compacted().stamp()) {
      throw new IllegalArgumentException(
          "horizon " + horizon.versions() + " is below the last, " + from.compacted().stamp());
    }
    this.from = from;
    this.release = release;
    this.child = child;
    this.horizon = horizon.versions();
    this.outcomesHorizon = Math.max(horizon.outcomes(), from.compacted().outcomes());
    this.operationsBelow = new ShardReads(from).operationsApplied(this.horizon);
    // The copy makes no choice of its own until it is finished: it follows the layout.
    this.to = ShardState.create(child.map(Child::id).orElse(from.id()), from.shape().fixed());
    this.copier = new RowCopier(from, to, this.horizon);
  }

  /**
   * Whether a compaction would free enough; reads the rows up to the horizon.
   *
   * @param share part of what the shard holds that must be removable; outcomes that are kept do not
   *     count
   * @param rowsMin so many rows, or passages, must be removable
   */
  public static boolean isDue(ShardState state, Horizon horizon, double share, int rowsMin) {
    for (PassageValues column : state.named().passages()) {
      int size = column.vectors().size();
      double least = Math.max(rowsMin, share * size);
      if (size - column.current() >= least
          && size - keptVectors(state, column.vectors(), horizon) >= least) {
        return true;
      }
    }
    if (state.size() > state.records()
        && hasManyOldBytes(
            state, horizon, Math.max(BYTES_MIN, share * state.payloads().unsharedSize()))) {
      return true;
    }
    // Cheap first: what cannot be removed are the records that there are.
    if (state.size() - state.records() < rowsMin) {
      return false;
    }
    VersionTable rows = state.rows();
    int end = rows.firstAbove(horizon.versions());
    int removable = 0;
    int outcomes = 0;
    for (int row = 0; row < end; row++) {
      if (rows.isOutcomeOnly(row) && rows.begin(row) > horizon.outcomes()) {
        outcomes++;
      } else if (!rows.exists(row, horizon.versions())) {
        removable++;
      }
    }
    return removable >= Math.max(rowsMin, share * (state.size() - outcomes));
  }

  private static boolean hasManyOldBytes(ShardState state, Horizon horizon, double least) {
    VersionTable rows = state.rows();
    long bytes = 0;
    PayloadLog payloads = state.payloads();
    int end = payloads.unsharedSize() < least ? 0 : rows.firstAbove(horizon.versions());
    for (int row = 0; row + 1 < end; row++) {
      if (!rows.isOutcomeOnly(row) && !rows.exists(row, horizon.versions())) {
        bytes += payloads.unshared(rows.payload(row + 1)) - payloads.unshared(rows.payload(row));
      }
    }
    return bytes >= least;
  }

  /** The vectors that a copy has; versions that share theirs count once. */
  private static long keptVectors(ShardState state, ShardVectors graph, Horizon horizon) {
    VersionTable rows = state.rows();
    int end = rows.firstAbove(horizon.versions());
    var seen = new BitSet();
    var kept = new BitSet();
    for (int row = 0; row < rows.size(); row++) {
      int first = graph.ordinal(row);
      if (first != VersionTable.NONE
          && !seen.get(first)
          && (row >= end || rows.exists(row, horizon.versions()))) {
        seen.set(first);
        for (int i = graph.count(row) - 1; i >= 0; i--) {
          kept.set(graph.vector(first, i));
        }
      }
    }
    return kept.cardinality();
  }

  /** Whether no version ends after one timestamp and up to another. */
  public static boolean endsNothingBetween(ShardState state, long after, long upTo) {
    VersionTable rows = state.rows();
    return IntStream.range(rows.firstAbove(after), rows.firstAbove(upTo))
        .allMatch(row -> rows.kind(row) == RowKind.CREATED || !rows.kind(row).effective());
  }

  /** About the memory that the new state takes while the old one is held, too. */
  public static long bytesOfCopy(ShardState state, Horizon horizon) {
    VersionTable rows = state.rows();
    int end = rows.firstAbove(horizon.versions());
    long kept = rows.size() - end + (end == 0 ? 0 : rows.live(end - 1));
    long values = state.named().bytes() + state.text().offHeapBytes();
    long payloads =
        state.payloads().hasShared()
            ? keptPayloadBytes(state, horizon)
            : kept * (state.payloads().size() / Math.max(1, rows.size()));
    long bytes = kept * (values / Math.max(1, rows.size()) + ROW_BYTES);
    bytes += ShardState.residentPayloads(state.mainGraph().config(), payloads);
    bytes += keptIndexBytes(state, horizon, kept);
    for (ShardVectors graph : state.graphs()) {
      boolean ofPassages =
          state.named().passages().stream().anyMatch(column -> column.vectors() == graph);
      long vectors = ofPassages ? keptVectors(state, graph, horizon) : Math.min(graph.size(), kept);
      // The codes of the copy can be cached in the room that those of the original have left.
      bytes += graph.config().residentBytes(vectors) - vectors * graph.releasedCodeBytes();
      bytes += Integer.BYTES * (graph.size() + ORDINALS_PER_VECTOR * vectors);
    }
    return bytes;
  }

  /** Old versions may have shared all their keys or none, so only the kept rows show the size. */
  private static long keptIndexBytes(ShardState state, Horizon horizon, long kept) {
    if (state.fields().definition().indexed().fields().isEmpty()) {
      return 0;
    }
    VersionTable rows = state.rows();
    PayloadLog payloads = state.payloads();
    int size = rows.size();
    int end = rows.firstAbove(horizon.versions());
    long stride = Math.max(1, Math.ceilDiv(kept, FieldIndexes.SAMPLE_ROWS));
    List<Integer> sample = new ArrayList<>();
    long bytes = 0;
    for (int row = 0, met = 0; row < size; row++) {
      if (row >= end || rows.exists(row, horizon.versions())) {
        long next = row + 1 < size ? rows.payload(row + 1) : payloads.size();
        bytes += payloads.unshared(next) - payloads.unshared(rows.payload(row));
        if (met++ % stride == 0 && sample.size() < FieldIndexes.SAMPLE_ROWS) {
          sample.add(row);
        }
      }
    }
    Collections.shuffle(sample, new Random(size));
    return state.fields().bytesOfCopy(sample, bytes);
  }

  /** The oldest version that is kept gets all of its metadata, however little it takes now. */
  private static long keptPayloadBytes(ShardState state, Horizon horizon) {
    VersionTable rows = state.rows();
    int end = rows.firstAbove(horizon.versions());
    long bytes = end < rows.size() ? state.payloads().size() - rows.payload(end) : 0;
    for (int row = 0; row < end; row++) {
      if (rows.exists(row, horizon.versions())) {
        bytes += state.payloads().versionBytes(rows.payload(row));
      }
    }
    return bytes;
  }

  /** Lets graphs be built in bulk, where that costs less than their repair or inserts. */
  public void allowBulk(BulkTerms terms) {
    bulk = Optional.of(terms);
  }

  /** As {@link RowCopier#keepCompact}. Call it before {@link #copy}. */
  public void keepCompact() {
    copier.keepCompact();
  }

  /** Leaves all vectors of the copy waiting for their graphs. Call it before {@link #copy}. */
  public void skipGraphs() {
    skipsGraphs = true;
  }

  private List<ShardVectors> graphsToLink() {
    return skipsGraphs ? List.of() : to.graphs();
  }

  /** The state that is being filled. */
  public ShardState to() {
    return to;
  }

  /** Rows of the old state that have not been copied yet. */
  public int behind() {
    return from.rows().size() - next;
  }

  /**
   * Copies what there is now, and the first time also the graphs. It ends early, and returns false,
   * when told to stop; the compaction can then only be closed.
   */
  public boolean copy(BooleanSupplier stop) {
    if (!copy(stop, this::releaseToFiles)) {
      return false;
    }
    if (hasGraphs || skipsGraphs) {
      return true;
    }
    hasGraphs = true;
    return copier.copyGraphs(
        bulk,
        () -> {
          copier.followLayout();
          // The shard may have stepped down since its rows were copied.
          if (++steps % STEPS_PER_RELEASE == 0) {
            releaseToFiles();
          }
          return stop.getAsBoolean();
        });
  }

  private boolean copy(BooleanSupplier stop, Runnable nowAndThen) {
    VersionTable rows = from.rows();
    int end = child.isPresent() ? rows.firstAbove(child.get().stamp()) : rows.size();
    // After the size: the vectors of these rows are defined by now.
    copier.followLayout();
    for (; next < end; next++) {
      if (next % ROWS_PER_LOOK == 0) {
        copier.followLayout();
        nowAndThen.run();
        if (stop.getAsBoolean()) {
          return false;
        }
      }
      if (child.isPresent()) {
        byte[] id = from.payloads().id(rows.payload(next));
        if (!RecordHashes.contains(child.get().part(), new String(id, StandardCharsets.UTF_8))) {
          continue;
        }
        operationsBelow += rows.begin(next) > horizon ? 0 : 1;
      }
      if (rows.begin(next) > horizon) {
        copier.copyRow(next);
      } else if (rows.exists(next, horizon)) {
        copier.copyRow(next);
        keptBelow++;
      } else if (rows.begin(next) > outcomesHorizon) {
        copier.copyOutcome(next);
        keptBelow++;
      }
    }
    return true;
  }

  /**
   * Puts what has been copied into the graphs and the other indexes; ends early, and returns false,
   * when told to stop.
   *
   * @param hasRoom whether the node has so many more bytes for an automatic index
   */
  public boolean link(BooleanSupplier stop, LongPredicate hasRoom) {
    for (ShardVectors graph : graphsToLink()) {
      if (!awaitTurn(graph, stop)) {
        return false;
      }
      for (int links = 0; graph.linkNext(); links++) {
        copier.followLayout();
        if (links % ROWS_PER_LOOK == 0) {
          // The shard may have stepped down since its rows were copied.
          releaseToFiles();
        }
        if (stop.getAsBoolean()) {
          return false;
        }
      }
    }
    // Otherwise the first read of the new state would have to index all its rows.
    while (copier.indexTenants()) {
      if (stop.getAsBoolean()) {
        return false;
      }
    }
    if (!indexFields(stop, hasRoom)) {
      return false;
    }
    while (to.text().backlog() > 0) {
      to.text().follow(/* wait= */ true);
      copier.followLayout();
      if (stop.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Waits while a bulk build is due and another graph of the node is being built. */
  private boolean awaitTurn(ShardVectors graph, BooleanSupplier stop) {
    bulk.ifPresent(graph::chooseWay);
    while (graph.isPostponed()
        && graph.index().filter(index -> index.builds().isRunning()).isEmpty()) {
      LockSupport.parkNanos(TURN_POLL_NANOS);
      if (stop.getAsBoolean()) {
        return false;
      }
      bulk.ifPresent(graph::chooseWay);
    }
    return true;
  }

  private boolean indexFields(BooleanSupplier stop, LongPredicate hasRoom) {
    // They are adopted once, or each round would build again what the one before has dropped.
    if (!hasAdopted) {
      hasAdopted = true;
      to.fields().adopt(from.fields());
    }
    while (to.fields().buildSome(hasRoom)) {
      if (stop.getAsBoolean()) {
        return false;
      }
    }
    to.fields().forgetAbsentFields();
    return true;
  }

  /** Takes part in {@link #link} on another thread; false if no vector waits. */
  public boolean linkSome() {
    // One graph after the other, or inserts would do part of the work of a later bulk build.
    return graphsToLink().stream().anyMatch(graph -> graph.linkSome(() -> {}));
  }

  /** Lets a copy that waits for {@link #link} shrink, if the original has been stepped down. */
  public void followOriginal() {
    copier.followLayout();
    releaseToFiles();
  }

  private void releaseToFiles() {
    to.releasables().stream().filter(part -> part.releasableBytes() > 0).forEach(release);
  }

  /**
   * Copies the rest while nothing is applied to the old state. The new state is whole then, and the
   * caller's to close.
   */
  public ShardState finish() {
    // Writes wait meanwhile, so nothing goes to the disk.
    copy(() -> false, () -> {});
    copier.finish(
        child.map(Child::stamp).orElse(from.appliedStamp()),
        new Compacted(horizon, operationsBelow, keptBelow, outcomesHorizon));
    finished = true;
    return to;
  }

  /** Frees the new state unless it was finished. */
  @Override
  public void close() {
    if (!finished) {
      to.close();
    }
  }
}
