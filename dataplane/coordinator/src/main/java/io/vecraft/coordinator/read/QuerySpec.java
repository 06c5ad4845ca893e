package io.vecraft.coordinator.read;

import io.vecraft.proto.query.QueryTree;
import java.util.List;

/**
 * Queries of one collection, all read at one stamp.
 *
 * @param collection its name
 * @param trees one or more
 * @param options how fresh the answer must be
 */
public record QuerySpec(String collection, List<QueryTree> trees, ReadOptions options) {}
