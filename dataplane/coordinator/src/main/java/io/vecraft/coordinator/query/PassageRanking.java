package io.vecraft.coordinator.query;

import io.vecraft.common.error.Warning;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.query.QueryTree;
import io.vecraft.proto.storage.FoundPassage;
import io.vecraft.proto.storage.StoredRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;

/**
 * The option {@code by_passage}: makes one list of the passages of the best records. A record's
 * best passage has the record's score, so weights and boosts hold. The others score less, in the
 * proportion in which they fit the query less. Equal passages appear once.
 */
final class PassageRanking {
  /**
   * With a threshold, records that only the words have found may rank first and have no passage.
   */
  private static final int RECORDS_WITH_THRESHOLD = 20;

  /** How much the list of records grows while passages are missing, and up to which length. */
  private static final int GROWTH = 4;

  private static final int RECORDS_MAX = 1_000;

  private final QueryTree asked;
  private final PageHits hits;
  private final Optional<Listing> listing;
  private final TreeState tree;
  private final Place place;

  /**
   * @param listing where more records are found than the first list has
   */
  PassageRanking(
      QueryTree asked, PageHits hits, Optional<Listing> listing, TreeState tree, Place place) {
    this.asked = asked;
    this.hits = hits;
    this.listing = listing;
    this.tree = tree;
    this.place = place.at("by_passage");
  }

  /**
   * Reads records until no later one can have a passage of the page. A record may have none, or
   * only such as others have.
   */
  void read(Ranking list, int from, int to) {
    int last = Math.min(to, list.hits().size());
    if (from >= last) {
      return;
    }
    hits.read(
        Map.of(Groups.NO_VALUE, list.hits().subList(from, last)),
        records -> {
          if (fillsPage(records, list.hits().get(last - 1).score())) {
            return;
          }
          int more = Math.min(GROWTH * to, RECORDS_MAX);
          if (last < Math.min(list.hits().size(), more)) {
            read(list, last, more);
          } else if (list.cut() && listing.isPresent() && last < more) {
            listing.get().read(more, Optional.empty(), next -> read(next.after(list), last, more));
          } else if (list.cut()
              && !asked.getByPassage().hasMinScore()
              && !fillsPage(records, Float.NEGATIVE_INFINITY)) {
            tree.warn(
                Warning.BEYOND_CANDIDATES,
                place,
                "the best %d records have too few different passages; narrow the query with a filter"
                    .formatted(last));
          }
        });
  }

  /** Whether enough passages have at least this score. It also warns of a dropped match. */
  private boolean fillsPage(Collection<StoredRecord> records, float least) {
    var texts = new HashSet<String>();
    for (StoredRecord record : records) {
      for (FoundPassage passage : record.getPassagesList()) {
        if (passage.getDropped()) {
          tree.warn(
              Warning.MATCH_DROPPED,
              place,
              "score_threshold has dropped a passage that has all words of the query; passage_cutoff keeps these");
        } else if (passage.getRankScore() >= least) {
          texts.add(passage.getText());
        }
      }
    }
    return texts.size() >= asked.getOffset() + asked.getK();
  }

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
        if (passage.getDropped()) {
          continue;
        }
        passages.add(
            hit.toBuilder()
                .setScore(passage.getRankScore())
                .setRecord(hit.getRecord().toBuilder().clearPassages().addPassages(passage))
                .build());
      }
    }
    passages.sort((a, b) -> Float.compare(b.getScore(), a.getScore()));
    var texts = new HashSet<String>();
    passages.removeIf(hit -> !texts.add(hit.getRecord().getPassages(0).getText()));
    page.clearHits()
        .addAllHits(passages.stream().skip(asked.getOffset()).limit(asked.getK()).toList());
  }
}
