package io.vecraft.client;

import java.util.List;

/**
 * The result of a patch by a filter.
 *
 * @param updated the number of records
 * @param skipped the number of records that matched and changed before they could be patched, or
 *     whose metadata would have become too large
 * @param warnings why the result is probably not what was meant
 * @param sessionToken lets a session of another process see the write
 */
public record PatchResult(
    long updated, long skipped, List<ResponseWarning> warnings, String sessionToken) {
  static PatchResult of(Answer answer) {
    return new PatchResult(
        answer.body().path("updated").asLong(),
        answer.body().path("skipped").asLong(),
        ResponseWarning.of(answer.body()),
        answer.token().orElse(""));
  }
}
