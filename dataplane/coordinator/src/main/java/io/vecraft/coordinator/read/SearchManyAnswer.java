package io.vecraft.coordinator.read;

import io.vecraft.coordinator.Warning;
import io.vecraft.coordinator.read.SearchAnswer.ScoredHit;
import java.util.List;

/**
 * The answer to several searches.
 *
 * @param rows the hits of each search, in the order of the request
 * @param consistency its shards are those of the search that the fewest answered
 * @param info of all searches together: exact if each was, with the sum of what they visited
 * @param warnings those of all searches, each once
 */
public record SearchManyAnswer(
    List<List<ScoredHit>> rows,
    ConsistencyInfo consistency,
    SearchInfo info,
    List<Warning> warnings) {}
