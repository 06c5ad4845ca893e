package io.vecraft.coordinator.read;

/**
 * Compares the replicas of a collection. It reads every record of each: an operator's call.
 *
 * @param collection name of the collection
 * @param options the instant; every replica is waited for, whatever the level
 */
public record ChecksumRequestSpec(String collection, ReadOptions options)
    implements Read.OfRecords<ChecksumAnswer> {}
