package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.AliasGuard;
import io.vecraft.edge.auth.Permit.Need;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The checks of collections that one call has passed. The lock of its {@link Permit} guards it. */
final class PassedChecks implements Iterable<PassedChecks.Passed> {
  private final List<Passed> passed = new ArrayList<>(1);

  /** A check, with its collection if the catalog had one. */
  record Passed(Need need, Decision decision, Optional<CollectionState> state) {
    Optional<Long> id() {
      return state.map(CollectionState::getId);
    }
  }

  void add(Passed check) {
    passed.add(check);
  }

  void clear() {
    passed.clear();
  }

  boolean isEmpty() {
    return passed.isEmpty();
  }

  Passed getFirst() {
    return passed.getFirst();
  }

  Passed getLast() {
    return passed.getLast();
  }

  @Override
  public Iterator<Passed> iterator() {
    return passed.iterator();
  }

  List<Decision> decisions() {
    return passed.stream().map(Passed::decision).toList();
  }

  /** The own names of the collections, those that exist first. */
  List<String> collections() {
    return passed.stream()
        .sorted(Comparator.comparing(check -> check.id().isEmpty()))
        .map(check -> check.decision().collection())
        .distinct()
        .toList();
  }

  Optional<String> firstExisting() {
    for (Passed check : passed) {
      if (check.state().isPresent()) {
        return Optional.of(check.decision().collection());
      }
    }
    return Optional.empty();
  }

  void forEachExisting(BiConsumer<String, CollectionState> visitor) {
    for (Passed check : passed) {
      if (check.state().isPresent()) {
        visitor.accept(check.need().collection(), check.state().get());
      }
    }
  }

  /** The first collection that a checked name stands for now, and that the guard refuses. */
  Optional<String> movedOutOf(AliasGuard guard, Catalog known) {
    return passed.stream()
        .map(check -> check.need().collection())
        .flatMap(name -> known.resolve(name).filter(now -> !guard.accepts(name, now)).stream())
        .map(now -> now.getDefinition().getName())
        .findFirst();
  }

  /** The collection behind each checked name; refused if a name has stood for two. */
  Map<String, String> byName() {
    var byName = new HashMap<String, String>();
    for (Passed check : passed) {
      String before = byName.put(check.need().collection(), check.decision().collection());
      if (before != null && !before.equals(check.decision().collection())) {
        throw new VecraftException(
            ErrorCode.UNAVAILABLE,
            "alias " + check.need().collection() + " has just moved; try again");
      }
    }
    return byName;
  }
}
