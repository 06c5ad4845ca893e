package io.vecraft.coordinator.request;

/**
 * One operation of a transaction.
 *
 * @param collection name of the collection
 * @param item what to do
 */
public record TransactionOperation(String collection, WriteItem item) {
  /** How the conflict of a transaction ends whose operation needs a record that does not exist. */
  public static final String NO_RECORD = "no such record; nothing was applied";
}
