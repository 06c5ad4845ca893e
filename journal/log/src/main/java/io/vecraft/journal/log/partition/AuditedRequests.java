package io.vecraft.journal.log.partition;

import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Puts the requests that a batch of audit events is about into the index of its segment, so that
 * one of them is found without reading the log. Pure.
 */
final class AuditedRequests {
  private AuditedRequests() {}

  static boolean any(Record record) {
    return record.getOperationsCount() > 0 && record.getOperations(0).hasAuditBatch();
  }

  /** A record's own entries and one for each such request, in the order of a segment's index. */
  static List<RequestEntry> entries(List<RequestEntry> own, Record record) {
    var entries = new ArrayList<>(own);
    for (Operation operation : record.getOperationsList()) {
      for (String id : operation.getAuditBatch().getRequestIdsList()) {
        entries.add(
            new RequestEntry(
                RequestKeys.requestHash(id), 0, 0, record.getOffset(), record.getStamp()));
      }
    }
    entries.sort(Comparator.comparingLong(RequestEntry::request));
    return entries;
  }
}
