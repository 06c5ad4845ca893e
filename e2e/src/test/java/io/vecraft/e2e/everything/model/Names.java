package io.vecraft.e2e.everything.model;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Which table each name or alias stood for, and when. A request that overlaps a change may reach
 * the table before it or the one after it. Safe for concurrent use.
 */
public final class Names {
  private final List<Binding> bindings = new ArrayList<>(); // guarded by this
  private final Object oneChange = new Object();
  private volatile Map<String, Table> present = Map.of();
  private long ticks; // guarded by this

  private static final class Binding {
    final Map<String, Table> tables;
    long until = Long.MAX_VALUE;

    Binding(Map<String, Table> tables) {
      this.tables = tables;
    }
  }

  public Names() {
    bindings.add(new Binding(present));
  }

  /** The tables by name, after the last change that is complete. */
  public Map<String, Table> present() {
    return present;
  }

  /** The moment at which a request begins, for {@link #since}. */
  public synchronized long now() {
    return ++ticks;
  }

  /** What a name may have stood for since a moment; an empty element stands for no table. */
  public synchronized Set<Optional<Table>> since(long moment, String name) {
    return bindings.stream()
        .filter(binding -> binding.until > moment)
        .map(binding -> Optional.ofNullable(binding.tables.get(name)))
        .collect(toSet());
  }

  /** Runs changes of names with no other change between them. */
  public void exclusively(Runnable changes) {
    synchronized (oneChange) {
      changes.run();
    }
  }

  /**
   * Changes the names.
   *
   * @param edit makes the change in the model
   * @param request makes it on the server
   */
  public void change(Consumer<Map<String, Table>> edit, Runnable request) {
    exclusively(() -> {
      var next = new TreeMap<>(present);
      edit.accept(next);
      Binding before;
      synchronized (this) {
        before = bindings.getLast();
        bindings.add(new Binding(next));
      }
      request.run();
      synchronized (this) {
        before.until = ++ticks;
      }
      present = Collections.unmodifiableMap(next);
    });
  }
}
