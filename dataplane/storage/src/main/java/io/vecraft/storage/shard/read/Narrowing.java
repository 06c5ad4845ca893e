package io.vecraft.storage.shard.read;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.filter.FilterMatcher;
import io.vecraft.index.metadata.Candidates;
import io.vecraft.index.metadata.MetadataIndex;
import io.vecraft.storage.shard.state.PayloadLog;
import io.vecraft.storage.shard.state.ShardState;
import java.util.Optional;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * A filter over the rows of a shard: which rows the indexes of fields, ids and text let through,
 * and the matcher for those that they cannot decide. Rows from {@link #bound()} on are not covered
 * by the index.
 */
public final class Narrowing {
  /** A tenant with so few rows matches each, because the index of fields plans the whole shard. */
  private static final int MATCHED_ROWS_MAX = 64;

  private final ShardState state;
  private final RowConditions conditions;
  private final FilterMatcher matcher;
  private final Optional<Candidates> candidates;

  /** Answers for the rows that are visible at {@code asOf}. */
  Narrowing(ShardState state, Filter filter, long asOf, Deadline deadline) {
    this(state, Optional.empty(), filter, asOf, deadline);
  }

  private Narrowing(
      ShardState state, Optional<TenantRows> tenant, Filter filter, long asOf, Deadline deadline) {
    this.state = state;
    this.conditions = new RowConditions(state, tenant.map(TenantRows::name), asOf, deadline);
    this.matcher = FilterMatcher.of(filter, state.schema(), conditions);
    this.candidates =
        tenant.isPresent()
            ? Optional.of(plan(tenant.get().versions(), filter, asOf))
            : plan(filter, asOf);
  }

  /** The records of a tenant that pass a filter; empty if there is neither. */
  public static Optional<Narrowing> of(
      ShardState state,
      Optional<TenantRows> tenant,
      Optional<Filter> filter,
      long asOf,
      Deadline deadline) {
    return tenant.isEmpty() && filter.isEmpty()
        ? Optional.empty()
        : Optional.of(new Narrowing(state, tenant, filter.orElse(Filter.ALL), asOf, deadline));
  }

  private Optional<Candidates> plan(Filter filter, long asOf) {
    Optional<MetadataIndex> index = state.metadata();
    if (index.isEmpty() && conditions.hasRows()) {
      int end = state.rows().firstAbove(asOf);
      return Optional.of(MetadataIndex.planWithoutFields(filter, conditions::rows, end));
    }
    return index.map(i -> i.plan(filter, conditions::rows));
  }

  private Candidates plan(RoaringBitmap own, Filter filter, long asOf) {
    boolean all = filter.equals(Filter.ALL);
    if (all || own.getCardinality() <= MATCHED_ROWS_MAX) {
      return Candidates.among(own, all);
    }
    return plan(filter, asOf).map(c -> c.within(own)).orElseGet(() -> Candidates.among(own, false));
  }

  /** Whether the record version of a row matches; visibility is another question. */
  public boolean matches(int row) {
    if (candidates.isPresent()) {
      if (candidates.get().mustMatch(row)) {
        return true;
      }
      if (!candidates.get().mayMatch(row)) {
        return false;
      }
    }
    byte[] metadata =
        matcher.readsMetadata()
            ? state.payloads().metadata(state.rows().payload(row))
            : PayloadLog.EMPTY;
    return matcher.matches(metadata, row);
  }

  /** Rows below it are narrowed. */
  public int bound() {
    return candidates.map(Candidates::bound).orElse(0);
  }

  /** The rows below {@link #bound()} that may match, ascending. */
  public PeekableIntIterator possible() {
    return candidates.map(Candidates::possible).orElseGet(RoaringBitmap::new).getIntIterator();
  }

  /** A new set of all rows below {@code end} that may match. */
  RoaringBitmap possibleBelow(int end) {
    RoaringBitmap rows = RoaringBitmap.bitmapOfRange(0, end);
    candidates.ifPresent(narrowed -> rows.and(narrowed.possible()));
    if (bound() < end) {
      rows.add(bound(), (long) end);
    }
    return rows;
  }

  /** How many records the filter names by their ids. */
  long foundById() {
    return conditions.foundById();
  }

  /** How many of the rows below {@code end} may match. */
  public long possibleCount(int end) {
    long covered = candidates.map(c -> c.possible().getLongCardinality()).orElse(0L);
    return Math.min(end, covered + Math.max(0, end - bound()));
  }

  /** Whether the index decides alone for the rows that it covers. */
  boolean exact() {
    return candidates.map(Candidates::exact).orElse(false);
  }
}
