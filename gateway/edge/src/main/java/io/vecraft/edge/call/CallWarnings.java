package io.vecraft.edge.call;

import io.vecraft.coordinator.Warning;
import java.util.List;
import java.util.stream.Stream;

/** The warnings that the gateway itself adds to the answer of one call. Safe for concurrent use. */
public final class CallWarnings {
  private volatile List<Warning> added = List.of();

  /** Adds a warning, unless one with its message exists. */
  public synchronized void add(Warning warning) {
    if (added.stream().noneMatch(known -> known.message().equals(warning.message()))) {
      added = and(List.of(warning));
    }
  }

  /** The warnings so far. */
  public List<Warning> all() {
    return added;
  }

  /** The warnings so far, followed by those of the engine's answer. */
  public List<Warning> and(List<Warning> others) {
    return added.isEmpty() ? others : Stream.concat(added.stream(), others.stream()).toList();
  }
}
