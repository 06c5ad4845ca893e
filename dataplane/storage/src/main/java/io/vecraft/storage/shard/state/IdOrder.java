package io.vecraft.storage.shard.state;

import io.vecraft.storage.read.NumericIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * The ids of a shard in order, for scrolling: sorted runs of rows, each row being the first that
 * its id ever had. Made when first asked for and brought up to date by each scroll; runs are merged
 * as they grow, so there are few. Four bytes of heap for an id.
 *
 * <p>Thread-safe.
 */
public final class IdOrder {
  private static final int RUN_ROWS = 1 << 16;

  private final VersionTable rows;
  private final PayloadLog payloads;
  private final Comparator<byte[]> order;
  private List<int[]> runs = List.of();
  private int covered;

  private IdOrder(VersionTable rows, PayloadLog payloads, Comparator<byte[]> order) {
    this.rows = rows;
    this.payloads = payloads;
    this.order = order;
  }

  /** The orders in which a shard's ids can be read. */
  public record All(IdOrder bytes, IdOrder numeric, IdOrder numericOfTenants) {}

  static All all(VersionTable rows, PayloadLog payloads) {
    return new All(
        new IdOrder(rows, payloads, Arrays::compareUnsigned),
        new IdOrder(rows, payloads, NumericIds.BYTES),
        new IdOrder(rows, payloads, NumericIds.OF_TENANTS));
  }

  public Comparator<byte[]> order() {
    return order;
  }

  /** One id on its way out. */
  public record Entry(byte[] id, int firstRow) {}

  /** Holds for the ids that follow this one; for all without one. */
  public Predicate<byte[]> above(Optional<byte[]> after) {
    return id -> after.isEmpty() || order.compare(id, after.get()) > 0;
  }

  /**
   * The ids in ascending order, up to the row {@code end}.
   *
   * @param reached holds for the first id that is wanted, and for all that follow it
   */
  public Cursor from(Predicate<byte[]> reached, int end) {
    return new Cursor(upTo(end), reached);
  }

  private synchronized List<int[]> upTo(int end) {
    if (covered < end) {
      List<int[]> next = new ArrayList<>(runs);
      while (covered < end) {
        int to = Math.min(end, covered + RUN_ROWS);
        int[] run = sorted(covered, to);
        covered = to;
        if (run.length > 0) {
          next.add(run);
          mergeSmall(next);
        }
      }
      runs = List.copyOf(next);
    }
    return runs;
  }

  private void mergeSmall(List<int[]> next) {
    while (next.size() > 1 && next.get(next.size() - 2).length < 2 * next.getLast().length) {
      int[] last = next.removeLast();
      next.add(merge(next.removeLast(), last));
    }
  }

  private int[] sorted(int from, int to) {
    List<Entry> entries = new ArrayList<>();
    for (int row = from; row < to; row++) {
      if (rows.previous(row) == VersionTable.NONE && rows.kind(row).effective()) {
        entries.add(entry(row));
      }
    }
    entries.sort((a, b) -> order.compare(a.id(), b.id()));
    return entries.stream().mapToInt(Entry::firstRow).toArray();
  }

  private int[] merge(int[] left, int[] right) {
    int[] merged = new int[left.length + right.length];
    int l = 0;
    int r = 0;
    byte[] leftId = payloads.id(rows.payload(left[0]));
    byte[] rightId = payloads.id(rows.payload(right[0]));
    for (int i = 0; i < merged.length; i++) {
      boolean takeLeft = r == right.length || l < left.length && order.compare(leftId, rightId) < 0;
      if (takeLeft) {
        merged[i] = left[l++];
        leftId = l < left.length ? payloads.id(rows.payload(left[l])) : leftId;
      } else {
        merged[i] = right[r++];
        rightId = r < right.length ? payloads.id(rows.payload(right[r])) : rightId;
      }
    }
    return merged;
  }

  private Entry entry(int row) {
    return new Entry(payloads.id(rows.payload(row)), row);
  }

  /** Walks all runs at once. Not thread-safe. */
  public final class Cursor {
    private final PriorityQueue<Head> heads =
        new PriorityQueue<>((a, b) -> order.compare(a.entry.id(), b.entry.id()));

    private Cursor(List<int[]> over, Predicate<byte[]> reached) {
      for (int[] run : over) {
        int at = first(run, reached);
        if (at < run.length) {
          heads.add(new Head(run, at));
        }
      }
    }

    private int first(int[] run, Predicate<byte[]> reached) {
      int low = 0;
      int high = run.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (reached.test(payloads.id(rows.payload(run[middle])))) {
          high = middle;
        } else {
          low = middle + 1;
        }
      }
      return low;
    }

    /** The next id; empty at the end. */
    public Optional<Entry> next() {
      Head head = heads.poll();
      if (head == null) {
        return Optional.empty();
      }
      Entry entry = head.entry;
      if (head.forward()) {
        heads.add(head);
      }
      return Optional.of(entry);
    }
  }

  /** A place in a run. */
  private final class Head {
    private final int[] run;
    private int at;
    private Entry entry;

    Head(int[] run, int at) {
      this.run = run;
      this.at = at;
      this.entry = entry(run[at]);
    }

    boolean forward() {
      at++;
      if (at == run.length) {
        return false;
      }
      entry = entry(run[at]);
      return true;
    }
  }
}
