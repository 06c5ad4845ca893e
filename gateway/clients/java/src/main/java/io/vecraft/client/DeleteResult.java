package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of deleting records by their ids or by a filter.
 *
 * @param deleted the number of records
 * @param skipped the number of records that matched and changed before they could be deleted
 * @param warnings why the result is probably not what was meant
 * @param sessionToken lets a session of another process see the write
 */
public record DeleteResult(
    long deleted, long skipped, List<ResponseWarning> warnings, String sessionToken) {
  static DeleteResult of(Answer answer) {
    return new DeleteResult(
        answer.body().path("deleted").asLong(answer.body().path("accepted").asLong()),
        answer.body().path("skipped").asLong(),
        ResponseWarning.of(answer.body()),
        answer.token().orElse(""));
  }

  /** The result of a delete by ids, all of which must be deleted. */
  static DeleteResult ofIds(Answer answer) {
    List<String> undecided = undecided(answer);
    if (!undecided.isEmpty()) {
      String reason =
          undecided.size() + " of the records may not be deleted, such as " + undecided.get(0);
      throw new Failure(503, "outcome_unknown", reason, "", answer.requestId(), null).exception();
    }
    return of(answer);
  }

  /** The ids that are not known to be deleted. */
  static List<String> undecided(Answer answer) {
    List<String> ids = new ArrayList<>();
    for (JsonNode item : answer.body().path("results")) {
      if (Outcome.of(item.path("outcome")).isUndecided()) {
        ids.add(item.path("id").asText());
      }
    }
    return ids;
  }

  static DeleteResult joined(List<DeleteResult> parts) {
    return parts.size() == 1
        ? parts.get(0)
        : new DeleteResult(
            parts.stream().mapToLong(DeleteResult::deleted).sum(),
            parts.stream().mapToLong(DeleteResult::skipped).sum(),
            List.of(),
            parts.isEmpty() ? "" : parts.get(parts.size() - 1).sessionToken);
  }
}
