package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a {@link WriteBatch}.
 *
 * @param operations in the order of the batch
 * @param warnings why the result is probably not what was meant
 * @param requestId finds the write by {@link Operations#operation}
 * @param sessionToken lets a session of another process see the write
 */
public record WriteBatchResult(
    List<Operation> operations,
    List<ResponseWarning> warnings,
    String requestId,
    String sessionToken) {
  /**
   * The result of one operation.
   *
   * @param items in its order; none for an operation by filter
   * @param changed the number of records that were written, patched or deleted
   * @param skipped the number of other items; by filter, of records that kept changing or whose
   *     metadata would have become too large
   */
  public record Operation(List<ItemResult> items, long changed, long skipped) {
    static Operation of(JsonNode body) {
      List<ItemResult> items = new ArrayList<>();
      body.path("results").forEach(item -> items.add(ItemResult.of(item)));
      return new Operation(
          List.copyOf(items), body.path("changed").asLong(), body.path("skipped").asLong());
    }
  }

  static WriteBatchResult of(Answer answer) {
    return new WriteBatchResult(
        answer.list("operations", Operation::of),
        ResponseWarning.of(answer.body()),
        answer.requestId(),
        answer.token().orElse(""));
  }
}
