package io.vecraft.coordinator.request;

import io.vecraft.common.error.Warning;
import java.util.List;

/**
 * The outcome of a delete or a patch by filter.
 *
 * @param asOf the stamp that the filter was evaluated at
 * @param changed records deleted or patched
 * @param skipped records that matched but had changed before the write came to its place, or that a
 *     patch would have made too large
 * @param stamp the largest stamp of the writes; {@code asOf} when nothing matched
 * @param sessionStamp what the session's next token holds
 * @param warnings what the caller should know about the filter
 */
public record FilterAnswer(
    long asOf, long changed, long skipped, long stamp, long sessionStamp, List<Warning> warnings) {}
