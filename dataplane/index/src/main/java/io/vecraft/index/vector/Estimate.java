package io.vecraft.index.vector;

/**
 * The hits of a search by codes alone.
 *
 * @param error by how much a distance is taken to be wrong at most
 */
public record Estimate(SearchResult result, float error) {}
