package io.vecraft.index.metadata;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.MetadataSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.roaringbitmap.RoaringBitmap;

/**
 * The indexes of a shard's metadata: that of the declared fields, which checkpoints store, and
 * {@link AutomaticIndexes}. Where the first lacks a field in earlier rows, another one is built in
 * the background, and then takes its place.
 *
 * <p>Invariants: the index of declared fields has every row, though perhaps not by every field. No
 * index, whole or half built, changes what a filter matches.
 *
 * <p>One thread declares and adds; all else is thread-safe.
 */
public final class FieldIndexes {
  private final IndexedRows rows;
  private final AutomaticIndexes automatic;
  private final ReentrantLock building = new ReentrantLock();

  // Written under the lock of this object.
  private volatile MetadataSchema schema = MetadataSchema.EMPTY;
  private volatile Optional<MetadataIndex> declared;
  private volatile Optional<IndexBuild> successor = Optional.empty();

  /**
   * @param stored has all rows so far
   */
  public FieldIndexes(IndexedRows rows, MetadataSchema schema, Optional<MetadataIndex> stored) {
    this.rows = rows;
    this.automatic = new AutomaticIndexes(rows);
    this.declared = stored;
    use(schema);
  }

  /** Takes a schema into use. It reads no row. */
  public void declare(MetadataSchema next) {
    if (!next.equals(schema)) {
      use(next);
    }
  }

  private synchronized void use(MetadataSchema next) {
    successor = Optional.empty();
    if (next.fields().isEmpty()) {
      declared = Optional.empty();
    } else if (rows.size() == 0) {
      declared = Optional.of(MetadataIndex.create(next));
    } else {
      declared.ifPresent(index -> index.declare(next));
      if (declared.filter(index -> index.covers(next)).isEmpty()) {
        successor = Optional.of(new IndexBuild(rows, next, metadata -> metadata));
      }
    }
    schema = next;
    next.fields().forEach((path, type) -> automatic.remove(new IndexKey.Values(path, type)));
  }

  public MetadataSchema schema() {
    return schema;
  }

  /** Empty while no field is declared, and until the first ones are indexed. */
  public Optional<MetadataIndex> declared() {
    return declared;
  }

  /** As {@link MetadataIndex#add}, of a row that has just been appended. */
  public synchronized void add(int row, byte[] metadata) {
    // A successor may have found the row before this call.
    if (declared.isPresent() && row >= declared.get().bound()) {
      declared.get().add(row, metadata);
    }
  }

  /** Begins the automatic indexes that the original of a copy has. */
  public void adopt(FieldIndexes original) {
    automatic.adopt(original.automatic);
  }

  /** Whether {@link #buildSome} should not wait for an idle moment. */
  public boolean isBehind() {
    return successor.isPresent() || automatic.backlog() >= Tail.ROWS_MAX / 4;
  }

  /** Indexes rows for a short turn; false if none waits, or if another thread does that. */
  public boolean buildSome() {
    if (!building.tryLock()) {
      return false;
    }
    try {
      Optional<IndexBuild> next = successor;
      if (next.isPresent() && (!next.get().advance() || next.get().backlog() < Tail.ROWS_MAX)) {
        succeed(next.get());
      }
      return automatic.advance() || next.isPresent();
    } finally {
      building.unlock();
    }
  }

  private synchronized void succeed(IndexBuild next) {
    if (successor.equals(Optional.of(next))) {
      while (next.advance()) {
        // The writer waits for the lock, so there is an end.
      }
      declared = Optional.of(next.index());
      successor = Optional.empty();
    }
  }

  /**
   * Which of some rows match or may match a filter.
   *
   * @param declarations the {@link #schema} by which the caller's matcher reads the filter
   * @param known the rows of a condition on ids or words, where the caller has looked them up
   */
  public Candidates plan(
      Filter filter,
      MetadataSchema declarations,
      Function<Filter, Optional<RoaringBitmap>> known,
      RoaringBitmap among) {
    Optional<IndexView> ofDeclared = view();
    Set<IndexKey> lacking = new HashSet<>();
    Function<IndexKey, Optional<IndexView>> indexes =
        key -> {
          if (key instanceof IndexKey.Values(FieldPath path, var type)
              && declarations.type(path).equals(Optional.of(type))) {
            return ofDeclared;
          }
          Optional<IndexView> found = automatic.find(key);
          if (found.isEmpty()) {
            lacking.add(key);
          }
          return found;
        };
    FilterPlan plan = new FilterPlanner(declarations, indexes, known).plan(filter);
    return Candidates.of(plan, among, lacking.isEmpty() ? _ -> {} : automatic.parsedFor(lacking));
  }

  /** The fields that have an automatic index, or are getting one. */
  public List<String> automaticFields() {
    return automatic.fields();
  }

  /** The fields that have no index yet, and for which one request has parsed many records. */
  public List<String> slowFields() {
    return automatic.slowFields();
  }

  /** The keys of a field; empty unless it is declared. */
  public Optional<FieldColumn> column(FieldPath field, MetadataSchema declarations) {
    return declarations.type(field).flatMap(type -> view().map(all -> all.column(field, type)));
  }

  private Optional<IndexView> view() {
    return declared.or(() -> successor.map(IndexBuild::index)).map(MetadataIndex::view);
  }

  /** Bytes outside the Java heap; mapped files are not counted. */
  public long offHeapBytes() {
    return declared.map(MetadataIndex::offHeapBytes).orElse(0L)
        + successor.map(next -> next.index().offHeapBytes()).orElse(0L)
        + automatic.offHeapBytes();
  }
}
