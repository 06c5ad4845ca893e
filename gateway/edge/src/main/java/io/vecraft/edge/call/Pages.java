package io.vecraft.edge.call;

import io.vecraft.coordinator.Warning;
import io.vecraft.coordinator.read.ConsistencyInfo;
import io.vecraft.coordinator.read.SearchInfo;
import io.vecraft.proto.query.QueryPage;
import java.util.List;

/**
 * The answer to one or several query trees.
 *
 * @param pages one for each tree, in their order
 * @param info of all trees together
 * @param warnings each names a field of the client's request
 */
public record Pages(
    List<QueryPage> pages, ConsistencyInfo consistency, SearchInfo info, List<Warning> warnings) {}
