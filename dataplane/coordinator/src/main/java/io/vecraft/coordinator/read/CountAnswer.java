package io.vecraft.coordinator.read;

import io.vecraft.common.error.Warning;
import java.util.List;

/**
 * How many records match.
 *
 * @param count records that match
 * @param consistency how fresh and whole it is
 * @param warnings what the caller should know about the request
 * @param deleteTimes see {@link DeleteTimes}; empty unless they are asked for
 */
public record CountAnswer(
    long count, ConsistencyInfo consistency, List<Warning> warnings, List<Long> deleteTimes)
    implements Read.Answer {}
