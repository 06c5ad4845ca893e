package io.vecraft.coordinator.request;

import io.vecraft.common.error.Warning;
import java.util.List;

/**
 * The outcome of a {@link Batch}.
 *
 * @param results of the operations that have run, in their order
 * @param stamp the largest of theirs
 * @param sessionStamp what the session's next token holds
 * @param warnings what the caller should know about the filters
 */
public record BatchAnswer(
    List<Result> results, long stamp, long sessionStamp, List<Warning> warnings) {
  /**
   * The outcome of one operation.
   *
   * @param items in the order of the request, each with a known outcome; none if it is by filter
   * @param changed records written, patched or deleted
   * @param skipped with ids, the other items; by filter, records that kept changing or that a patch
   *     would have made too large
   * @param stamp of its last write, or of its last read if it wrote nothing; 0 if it has no items
   */
  public record Result(List<ItemResult> items, long changed, long skipped, long stamp) {}
}
