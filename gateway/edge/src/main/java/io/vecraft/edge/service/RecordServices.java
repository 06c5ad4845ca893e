package io.vecraft.edge.service;

import io.vecraft.edge.call.BatchLimits;
import io.vecraft.edge.read.Analyses;
import io.vecraft.edge.read.Reads;
import io.vecraft.edge.search.BatchSearches;
import io.vecraft.edge.search.Evaluations;
import io.vecraft.edge.search.Queries;
import io.vecraft.edge.search.Searches;
import io.vecraft.edge.write.Writes;

/** The services that search, read and write records. */
public record RecordServices(Searches searches, Reads reads, Writes writes, BatchLimits limits) {
  /** Several searches in one call. */
  public BatchSearches batchSearches() {
    return searches.batches(limits);
  }

  public Evaluations evaluations() {
    return searches.evaluations(limits);
  }

  public Queries queries() {
    return searches.queries(limits);
  }

  public Analyses analyses() {
    return new Analyses(reads);
  }
}
