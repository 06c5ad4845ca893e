package io.vecraft.e2e.everything.model;

import java.util.List;

/**
 * The place of a request, or of a part of it, in the journal's order. It names records and has none
 * of their contents.
 *
 * @param atomic whether it is a transaction
 * @param aborted whether the journal has recorded that the transaction was aborted
 */
public record Entry(
    long stamp, String requestId, List<Item> items, boolean atomic, boolean aborted) {
  /**
   * One operation.
   *
   * @param storedId the record's id, after its tenant and a slash if it has one
   * @param ifVersion the version that a write by filter or the server itself has read, else 0
   */
  public record Item(String kind, long table, String storedId, long ifVersion) {}
}
