package io.vecraft.coordinator.read;

import io.vecraft.coordinator.Warning;
import io.vecraft.proto.query.QueryPage;
import java.util.List;

/**
 * The answer to a {@link QuerySpec}.
 *
 * @param pages one for each tree, in their order
 * @param consistency of all pages
 * @param tookMicros time in the query processor
 * @param warnings each names its tree if there are several
 */
public record QueryAnswer(
    List<QueryPage> pages, ConsistencyInfo consistency, long tookMicros, List<Warning> warnings) {}
