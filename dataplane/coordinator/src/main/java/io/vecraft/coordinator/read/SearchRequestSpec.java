package io.vecraft.coordinator.read;

import io.vecraft.storage.read.SearchSpec;

/**
 * A search of a collection.
 *
 * @param collection name of the collection
 * @param search vector, filter and search options
 * @param options how to read
 */
public record SearchRequestSpec(String collection, SearchSpec search, ReadOptions options) {}
