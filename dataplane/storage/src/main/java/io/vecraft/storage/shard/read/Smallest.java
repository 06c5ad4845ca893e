package io.vecraft.storage.shard.read;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** Keeps the smallest of the items that it is offered. Used by one thread. */
public final class Smallest<T> {
  private final int limit;
  private final Comparator<T> order;
  private final PriorityQueue<T> largestFirst;

  public Smallest(int limit, Comparator<T> order) {
    this.limit = limit;
    this.order = order;
    this.largestFirst = new PriorityQueue<>(order.reversed());
  }

  public void offer(T item) {
    if (largestFirst.size() < limit) {
      largestFirst.add(item);
    } else if (limit > 0 && order.compare(item, largestFirst.element()) < 0) {
      largestFirst.remove();
      largestFirst.add(item);
    }
  }

  /** The item that a new one has to beat; empty while there is room. */
  public Optional<T> last() {
    return largestFirst.size() < limit
        ? Optional.empty()
        : Optional.ofNullable(largestFirst.peek());
  }

  public List<T> sorted() {
    return largestFirst.stream().sorted(order).toList();
  }
}
