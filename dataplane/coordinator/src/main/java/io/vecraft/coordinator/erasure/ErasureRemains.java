package io.vecraft.coordinator.erasure;

import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import java.util.ArrayList;
import java.util.List;

/** Names the other collections, and the followed table, that may hold what an erasure covers. */
record ErasureRemains(ClusterAccess cluster, ErasureLog log) {
  private static final int NAMED_MAX = 10;

  /** Each as a phrase. */
  List<String> of(Erase erase) {
    List<ErasureLog.Namesake> namesakes = log.namesakes(erase);
    var remains = new ArrayList<String>();
    namesakes.stream().limit(NAMED_MAX).map(ErasureRemains::phrase).forEach(remains::add);
    if (namesakes.size() > NAMED_MAX) {
      remains.add(
          "%d more collections that have had the same name"
              .formatted(namesakes.size() - NAMED_MAX));
    }
    for (CollectionState state : FollowerNotices.states(cluster.catalogs().current(), erase)) {
      remains.add(
          "the rows of the followed table, and values that a follower of an earlier release has quoted in the collection "
              + state.getDefinition().getName());
    }
    return remains;
  }

  List<Warning> warnings(Erase erase) {
    var warnings = new ArrayList<Warning>();
    // The dropped ones that had the name last have a warning of their own.
    log.namesakes(erase).stream()
        .filter(one -> !one.dropped() || !one.name().equals(erase.getCollection()))
        .limit(NAMED_MAX)
        .forEach(one ->
            warnings.add(
                new Warning(
                    "earlier_collections",
                    "collection",
                    "the erasure does not cover " + phrase(one))));
    if (!FollowerNotices.states(cluster.catalogs().current(), erase).isEmpty()) {
      warnings.add(
          new Warning(
              "collection_followed",
              "collection",
              "collection %s follows a table of PostgreSQL. ".formatted(erase.getCollection())
                  + (erase.getScope() == EraseScope.ERASE_COLLECTION
                      ? "Its follower stops; then remove its slot with vecraft follow drop"
                      : "A row that still exists is listed as refused, and is copied again when it changes: delete the rows first")));
    }
    return warnings;
  }

  private static String phrase(ErasureLog.Namesake one) {
    return one.dropped()
        ? "the dropped collection %s, which has had the same name (vecraft collection erase %1$s --collection-id %2$d)"
            .formatted(one.name(), one.id())
        : "the collection %s, which has had the same name".formatted(one.name());
  }
}
