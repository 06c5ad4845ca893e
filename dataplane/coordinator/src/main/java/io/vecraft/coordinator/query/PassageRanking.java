package io.vecraft.coordinator.query;

import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.FoundPassage;
import java.util.ArrayList;

/**
 * The option {@code by_passage}: makes one list of the passages of the best records. A record's
 * best passage has the record's score, so weights and boosts hold. The others score less, in the
 * proportion in which they fit the query less.
 */
final class PassageRanking {
  /**
   * With a threshold, records that only the words have found may rank first and have no passage.
   */
  private static final int RECORDS_WITH_THRESHOLD = 20;

  private PassageRanking() {}

  /** The tree that finds the records of the passages. */
  static QueryTree ofRecords(QueryTree asked, CollectionDefinition collection, Place tree) {
    Place place = tree.at("by_passage");
    if (!TextFields.hasPassages(collection)) {
      throw place.invalid(
          "collection %s has no passages: it needs an embedding with passages, or the text field text and no embedding"
              .formatted(collection.getName()));
    }
    if (asked.hasGroupBy() || asked.getOrderByCount() > 0 || asked.hasHighlight()) {
      throw place.invalid("by_passage excludes order_by, group_by and highlight");
    }
    if (asked.hasPassages() && asked.getPassages() == 0) {
      throw place.invalid("by_passage needs passages of at least 1");
    }
    int end =
        tree.at("k")
            .atMost(
                asked.getOffset() + asked.getK(),
                QueryLimits.CANDIDATES_DEFAULT,
                "with by_passage, offset + k");
    return asked.toBuilder()
        .setByPassage(asked.getByPassage().toBuilder().setWanted(end))
        .clearOffset()
        .clearShortFirstPage()
        .setK(
            asked.getByPassage().hasMinScore()
                ? Math.clamp(2L * end, RECORDS_WITH_THRESHOLD, QueryLimits.CANDIDATES_DEFAULT)
                : end)
        .setPassages(asked.hasPassages() ? Math.min(end, asked.getPassages()) : end)
        .build();
  }

  /** Replaces the records of a page by their best passages. */
  static void cut(QueryPage.Builder page, QueryTree asked) {
    var passages = new ArrayList<QueryHit>();
    for (QueryHit hit : page.getHitsList()) {

      for (FoundPassage passage : hit.getRecord().getPassagesList()) {

        passages.add(
            hit.toBuilder()
                .setScore(passage.getRankScore())
                .setRecord(hit.getRecord().toBuilder().clearPassages().addPassages(passage))
                .build());
      }
    }
    passages.sort((a, b) -> Float.compare(b.getScore(), a.getScore()));
    page.clearHits()
        .addAllHits(passages.stream().skip(asked.getOffset()).limit(asked.getK()).toList());
  }
}
