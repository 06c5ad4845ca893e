package io.vecraft.journal.archive;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The databases of a place that may take changes in the place of one of them.
 *
 * @param ancestors ids of the databases that it comes from, the oldest first
 */
public record Rivals(Archive place, String id, List<String> ancestors) {
  /** The fork with a predecessor that has come back to life. A copy has no predecessors. */
  public Optional<Fork> withPredecessor() {
    String later = id;
    for (String earlier : ancestors.reversed()) {
      Succession succession = Succession.of(place.newest(earlier));
      if (!succession.hasNamed(later)) {
        break;
      }
      Optional<Fork> fork = succession.forkWith(later);
      if (fork.isPresent()) {
        return fork;
      }
      later = earlier;
    }
    return Optional.empty();
  }

  /** The ids of that predecessor, of its own successors, and of the successors of all these. */
  public Set<String> all() {
    var found = new LinkedHashSet<String>();
    var next = new ArrayDeque<>(Succession.of(place.newest(id)).rivals());
    withPredecessor().map(Fork::clusterId).ifPresent(next::add);
    while (!next.isEmpty()) {
      String other = next.remove();
      if (!other.equals(id) && found.add(other)) {
        next.addAll(Succession.of(place.newest(other)).rivals());
      }
    }
    return found;
  }
}
