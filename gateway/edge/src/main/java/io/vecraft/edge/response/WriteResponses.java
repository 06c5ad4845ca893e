package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.COLLECTION;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.ID;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.STAMP_OR_NONE;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.ItemResult.Outcome;
import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.json.JsonOut;
import java.util.List;
import java.util.Optional;

/** The responses to writes of records. */
public final class WriteResponses {
  /** The result of one operation of a transaction. */
  public record Item(String collection, ItemResult result) {}

  private static final Format<String> OUTCOME =
      choice(
          "written",
          "created",
          "updated",
          "deleted",
          "conflict",
          "not_found",
          "unavailable",
          "outcome_unknown");

  private static final ResponseTable<ItemResult> RESULT =
      new ResponseTable<ItemResult>()
          .field("id", ID, ItemResult::id)
          .field("version", STAMP, ItemResult::version)
          .when(result -> result.version() != 0)
          .field("outcome", OUTCOME, result -> result.outcome().text())
          .ifAny("message", TEXT, ItemResult::message);

  private static final ResponseTable<Item> ITEM =
      new ResponseTable<Item>("ItemResult")
          .ifAny("collection", COLLECTION.about("In transactions"), Item::collection)
          .include(RESULT, Item::result);

  private static final Format<List<ItemResult>> RESULTS =
      list(object(RESULT).describedAs(Schemas.ref(ITEM)).plainAs(result -> result));

  public static final ResponseTable<Written<ItemResult>> ONE =
      Written.table(
          "WriteAnswer",
          new ResponseTable<ItemResult>()
              .field("id", ID, ItemResult::id)
              .field("version", STAMP, ItemResult::version)
              .field(
                  "outcome",
                  choice("written", "created", "updated", "deleted"),
                  result -> result.outcome().text()));

  private static final ResponseTable<List<ItemResult>> SOME_RESULTS =
      new ResponseTable<List<ItemResult>>().field("results", RESULTS.with("minItems", 1), r -> r);

  public static final ResponseTable<Written<List<ItemResult>>> UPSERTED =
      Written.table("BatchAnswer", SOME_RESULTS, STAMP_OR_NONE)
          .buffer(written -> buffer(written.value()));

  public static final ResponseTable<Written<List<ItemResult>>> DELETED_BY_IDS =
      Written.table(
              "",
              new ResponseTable<List<ItemResult>>()
                  .field(
                      "accepted",
                      COUNT.about("How many of the ids are deleted"),
                      all -> all.stream().filter(r -> r.outcome() == Outcome.DELETED).count())
                  .include(SOME_RESULTS, all -> all),
              STAMP_OR_NONE)
          .keyword("title", "By ids")
          .messageField("as_of", _ -> Optional.empty())
          .messageField("deleted", _ -> Optional.empty())
          .messageField("skipped", _ -> Optional.empty())
          .buffer(written -> buffer(written.value()));

  public static final ResponseTable<Written<FilterAnswer>> DELETED_BY_FILTER =
      byFilter("", "deleted", COUNT)
          .keyword("title", "By filter")
          .messageField("accepted", _ -> Optional.empty())
          .messageField("results", _ -> List.of());

  public static final ResponseTable<Written<FilterAnswer>> PATCHED_BY_FILTER =
      byFilter(
          "FilterPatchAnswer",
          "updated",
          COUNT.about("They changed meanwhile, or would have become too large"));

  private static final ResponseTable<BatchAnswer.Result> OPERATION =
      new ResponseTable<BatchAnswer.Result>()
          .field("results", RESULTS.about("Empty for an operation by filter"), r -> r.items())
          .field("changed", COUNT, BatchAnswer.Result::changed)
          .field(
              "skipped",
              COUNT.about(
                  "The other items; by filter, records that kept changing or would have become too"
                      + " large"),
              BatchAnswer.Result::skipped);

  public static final ResponseTable<Written<List<BatchAnswer.Result>>> BATCH =
      Written.table(
              "WriteBatchAnswer",
              new ResponseTable<List<BatchAnswer.Result>>()
                  .field(
                      "operations", list(OPERATION).about("In the order of the request"), o -> o))
          .buffer(written -> buffer(written.value()));

  public static final ResponseTable<Written<List<Item>>> COMMITTED =
      Written.table(
              "TransactionAnswer",
              new ResponseTable<List<Item>>()
                  .constant("outcome", "committed")
                  .field(
                      "results",
                      list(object(ITEM).plainAs(Item::result)).with("minItems", 1),
                      items -> items))
          .buffer(written -> buffer(written.value()));

  private WriteResponses() {}

  /** The buffer reserves no memory, because a write that has happened must not be refused. */
  private static JsonOut buffer(List<?> results) {
    return new JsonOut(128 + 80 * results.size());
  }

  private static ResponseTable<Written<FilterAnswer>> byFilter(
      String name, String changed, Format<Number> skipped) {
    return Written.table(
        name,
        new ResponseTable<FilterAnswer>()
            .field("as_of", STAMP, FilterAnswer::asOf)
            .field(changed, COUNT, FilterAnswer::changed)
            .field("skipped", skipped, FilterAnswer::skipped));
  }
}
