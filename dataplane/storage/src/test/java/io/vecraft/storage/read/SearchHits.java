package io.vecraft.storage.read;

import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.rpc.WireReads;
import java.util.ArrayList;
import java.util.List;

/** What the round of a {@link SearchSpec} has found, nearest first. */
public record SearchHits(List<Hit> hits, boolean exact, String strategy, long visited) {
  public record Hit(RecordView record, float distance) {}

  public static SearchHits of(TaskResults results) {
    RankedIds ranked = results.getResults(0).getRanked();
    var hits = new ArrayList<Hit>();
    for (StoredRecord record : results.getResults(1).getRecords().getRecordsList()) {
      hits.add(new Hit(WireReads.fromWire(record), ranked.getDistances(hits.size())));
    }
    return new SearchHits(hits, ranked.getExact(), ranked.getStrategy(), ranked.getVisited());
  }
}
