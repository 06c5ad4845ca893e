package io.vecraft.storage.shard.state;

import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.shard.format.RowKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The bytes of the ids, metadata and vectors of each tenant's records. They are summed over the
 * tenant's rows on demand, from the last sum if the tenant is large. Safe for concurrent use.
 */
public final class TenantBytes {
  private static final int NONE = VersionTable.NONE;

  /** A sum over so many rows is kept. */
  private static final int KEPT_ROWS_MIN = 256;

  private final ShardState state;
  private final Map<String, Sum> kept = new ConcurrentHashMap<>();

  /** The bytes after a row. They hold for these columns only, because a vector can be dropped. */
  private record Sum(int last, long bytes, List<VectorColumn> columns) {}

  TenantBytes(ShardState state) {
    this.state = state;
  }

  /** The bytes that a tenant has after one of its rows, which may be none. */
  public long of(String tenant, int last) {
    List<VectorColumn> columns = state.named().columns();
    Sum known = kept.get(tenant);
    if (known == null || !known.columns().equals(columns)) {
      known = new Sum(NONE, 0, columns);
    }
    long change = 0;
    int summed = 0;
    int earlier = Math.min(last, known.last());
    for (int row = Math.max(last, known.last()); row > earlier; row = state.tenants().before(row)) {
      change +=
          ofVersion(tenant, row, columns) - ofVersion(tenant, state.rows().previous(row), columns);
      summed++;
    }
    if (last < known.last()) {
      return known.bytes() - change;
    }
    if (summed >= KEPT_ROWS_MIN) {
      kept.put(tenant, new Sum(last, known.bytes() + change, columns));
    }
    return known.bytes() + change;
  }

  /** The bytes of the version that begins at one of a tenant's rows. */
  public long ofVersion(String tenant, int row) {
    return ofVersion(tenant, row, state.named().columns());
  }

  private long ofVersion(String tenant, int row, List<VectorColumn> columns) {
    VersionTable rows = state.rows();
    if (row == NONE || rows.kind(row) == RowKind.DELETED) {
      return 0;
    }
    // The stored id begins with the tenant's name, which is ASCII, and a slash.
    long bytes = state.payloads().versionBytes(rows.payload(row)) - tenant.length() - 1L;
    if (rows.ordinal(row) != NONE) {
      bytes += (long) state.vectors().config().dimension() * Float.BYTES;
    }
    for (VectorColumn column : columns) {
      // The columns of embeddings do not count, or a change of model could stop writes.
      if (column.shape().kind() != VectorKind.PASSAGES
          && column.slots().slot(row) != SlotTable.NONE) {
        bytes +=
            column.shape().kind() == VectorKind.DENSE
                ? (long) column.shape().dimension() * Float.BYTES
                : NamedVectors.valueBytes(column.read(row, Integer.MAX_VALUE).orElseThrow());
      }
    }
    return bytes;
  }
}
