package io.vecraft.coordinator.request;

/**
 * One operation of a transaction.
 *
 * @param collection name of the collection
 * @param item what to do
 */
public record TransactionOperation(String collection, WriteItem item) {}
