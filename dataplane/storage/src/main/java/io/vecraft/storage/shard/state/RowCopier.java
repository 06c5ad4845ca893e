package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.Ordinals;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.shard.format.Compacted;
import io.vecraft.storage.shard.format.RowKind;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Appends rows of one state to another that has no readers yet. Besides the replay, this is the
 * only way to add rows to a state. One thread uses it, and gives it the rows in their order.
 */
public final class RowCopier {
  private static final int NONE = VersionTable.NONE;

  private final ShardState from;
  private final ShardState to;
  private final long horizon;

  /** The rows of the original that were copied; each has made one row. */
  private final RoaringBitmap oldRows = new RoaringBitmap();

  private long oldContext = -1;
  private long newContext;
  private long noContext = -1;
  private boolean isCompact;

  /**
   * @param horizon a row that is copied from at or below it is the first version of its record
   */
  public RowCopier(ShardState from, ShardState to, long horizon) {
    this.from = from;
    this.to = to;
    this.horizon = horizon;
  }

  /** Gives the copy the layout compact wherever the node chooses the layout. */
  public void keepCompact() {
    isCompact = true;
  }

  /** A node that steps the shard down, perhaps because of this copy, needs the copy to shrink. */
  public void followLayout() {
    to.vectors().follow(from.vectors(), isCompact);
    to.named().follow(from.named(), to.shape(), isCompact);
    to.text().defineAs(from.text());
    if (from.payloads().mayShare()) {
      to.payloads().allowSharing();
    }
  }

  /** Copies a row with its metadata and vectors. */
  public void copyRow(int row) {
    oldRows.add(row);
    VersionTable rows = from.rows();
    RowKind kind = rows.kind(row);
    PayloadLog.Version version = from.payloads().version(rows.payload(row));
    // Rows of a record are copied in their order: its newest here is the one before this, if kept.
    int before = to.ids().find(version.id());
    long payload = to.appendPayload(kind, context(row), version.id(), version.metadata(), before);
    int operation = rows.operation(row);
    // What was attached above the horizon is attached again when its own row is copied.
    List<NamedVector> values = from.named().read(row, horizon);
    if (kind == RowKind.EMBEDDED) {
      int target = rows.previous(row) == NONE ? NONE : before;
      to.named().attach(rows.begin(row), payload, operation, target, values);
      return;
    }
    if (!kind.effective()) {
      to.rows().append(rows.begin(row), payload, NONE, NONE, operation, kind);
      return;
    }
    int ordinal = ordinal(row, before);
    to.named().assign(rows.begin(row), before, values, /* keepOthers= */ false);
    int copied =
        rows.begin(row) > horizon
            ? to.rows().append(rows.begin(row), payload, before, ordinal, operation, kind)
            : to.rows().append(rows.begin(row), payload, before, ordinal, operation, kind, 1);
    if (kind != RowKind.DELETED) {
      to.index(copied, version.metadata());
    }
    if (ordinal != NONE) {
      to.vectors().point(ordinal, copied);
    }
    to.named().index(copied, before);
    if (before != NONE) {
      to.rows().setEnd(before, rows.begin(row));
    }
    to.ids().put(version.id(), before, copied);
  }

  /** Copies only the id and the outcome of a row. */
  public void copyOutcome(int row) {
    oldRows.add(row);
    VersionTable rows = from.rows();
    if (noContext < 0) {
      noContext = to.payloads().appendContext("", "");
    }
    byte[] id = from.payloads().id(rows.payload(row));
    int copied =
        to.rows()
            .append(
                rows.begin(row),
                to.payloads().append(noContext, id, PayloadLog.EMPTY),
                VersionTable.OUTCOME_ONLY,
                NONE,
                rows.operation(row),
                rows.kind(row),
                0);
    if (rows.storedEnd(row) != VersionTable.CURRENT) {
      to.rows().setEnd(copied, rows.storedEnd(row));
    }
  }

  private int ordinal(int row, int before) {
    int ordinal = from.defaultOrdinal(row);
    if (ordinal == NONE) {
      return NONE;
    }
    int previous = from.rows().previous(row);
    if (before != NONE && previous != NONE && from.rows().ordinal(previous) == ordinal) {
      return to.rows().ordinal(before);
    }
    return to.vectors().store(from.vectors().read(ordinal));
  }

  private long context(int row) {
    long context = from.payloads().context(from.rows().payload(row));
    if (context != oldContext) {
      PayloadLog.Request request = from.payloads().request(from.rows().payload(row));
      newContext = to.payloads().appendContext(request.requestId(), request.principal());
      oldContext = context;
    }
    return newContext;
  }

  /**
   * Gives the vectors so far the links that they have in the original. None may be linked yet.
   *
   * @param bulk present if a graph may be left to a bulk build
   * @return false if it was stopped
   */
  public boolean copyGraphs(Optional<BulkTerms> bulk, BooleanSupplier stop) {
    assert oldRows.getCardinality() == to.size()
        : oldRows.getCardinality() + " rows have made " + to.size();
    try (var rows = new Ordinals(to.size())) {
      IntIterator each = oldRows.getIntIterator();
      for (int row = 0; each.hasNext(); row++) {
        rows.set(row, each.next());
      }
      return copyGraphs(rows, bulk, stop);
    }
  }

  private boolean copyGraphs(Ordinals rows, Optional<BulkTerms> bulk, BooleanSupplier stop) {
    boolean done = to.vectors().inherit(from.vectors(), rows::get, bulk, stop);
    for (VectorColumn column : to.named().columns()) {
      Optional<ShardVectors> original =
          from.named()
              .find(column.name())
              .filter(theirs -> theirs.shape().equals(column.shape()))
              .flatMap(VectorColumn::graph);
      if (done && original.isPresent()) {
        done = column.graph().orElseThrow().inherit(original.get(), rows::get, bulk, stop);
      }
    }
    return done;
  }

  /** Indexes some rows by tenant if the original does so; false if none was left. */
  public boolean indexTenants() {
    return from.tenants().isUsed() && to.tenants().follow();
  }

  /** Makes the copy a state that has applied everything up to a stamp. */
  public void finish(long upTo, Compacted removed) {
    followLayout();
    to.define(from.shape());
    to.copied(upTo, removed);
  }
}
