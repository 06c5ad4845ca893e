package io.vecraft.coordinator.erasure;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.ErasureFinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;

/**
 * All places that hold contents. One that is missing or fails is never clean. Safe for concurrent
 * use.
 */
final class ErasurePlaces {

  static final String NOT_INSPECTED = "not inspected yet";

  /** Of one erasure in one place: they are logged in SYSTEM. */
  private static final int FINDINGS_MAX = 5;

  private static final Comparator<ErasureFinding> WORST_FIRST =
      Comparator.comparing(ErasureFinding::getBlocked)
          .thenComparingLong(ErasureFinding::getUntilMs)
          .reversed()
          .thenComparing(ErasureFinding::getDetail);

  private final List<ErasurePlace> places;

  ErasurePlaces(List<ErasurePlace> places) {
    this.places = places;
  }

  /** The findings in the places of one name, by erasure. */
  ListMultimap<String, ErasureFinding> inspect(String name, Erasures erasures) {
    return visit(name, erasures, ErasurePlace::inspect);
  }

  /** The same, and a place that holds something takes its next step. */
  ListMultimap<String, ErasureFinding> clean(String name, Erasures erasures) {
    return visit(
        name,
        erasures,
        (place, all) -> {
          List<ErasureFinding> found = place.inspect(all);
          if (!found.isEmpty()) {
            place.clean(all);
          }
          return found;
        });
  }

  private ListMultimap<String, ErasureFinding> visit(
      String name,
      Erasures erasures,
      BiFunction<ErasurePlace, Erasures, List<ErasureFinding>> inspection) {
    var found = new ArrayList<ErasureFinding>();
    List<ErasurePlace> named = places.stream().filter(place -> place.name().equals(name)).toList();
    if (named.isEmpty()) {
      erasures
          .all()
          .forEach(
              one -> found.add(ErasurePlace.blocked(one, name, "this server cannot inspect it")));
    }
    for (ErasurePlace place : erasures.isEmpty() ? List.<ErasurePlace>of() : named) {
      try {
        found.addAll(inspection.apply(place, erasures));
      } catch (RuntimeException e) {
        String why = e instanceof VecraftException known ? known.reason() : e.toString();
        erasures
            .all()
            .forEach(one ->
                found.add(
                    ErasurePlace.waiting(one, name, "it cannot be inspected or cleaned: " + why)));
      }
    }
    found.sort(WORST_FIRST);
    ListMultimap<String, ErasureFinding> byErasure = ArrayListMultimap.create();
    for (ErasureFinding finding : found) {
      List<ErasureFinding> own = byErasure.get(finding.getErasure());
      if (own.size() <= FINDINGS_MAX) {
        own.add(
            own.size() < FINDINGS_MAX
                ? finding
                : finding.toBuilder().setDetail("and more").build());
      }
    }
    return byErasure;
  }
}
