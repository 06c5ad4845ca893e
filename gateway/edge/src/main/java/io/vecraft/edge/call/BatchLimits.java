package io.vecraft.edge.call;

import io.vecraft.edge.limits.Limit;
import io.vecraft.proto.query.QueryTreeOrBuilder;

/** Admits a request that has several queries. Safe for concurrent use. */
public final class BatchLimits {
  private final CallFactory calls;
  private final Checks checks;

  public BatchLimits(CallFactory calls, Checks checks) {
    this.calls = calls;
    this.checks = checks;
  }

  /** The most hits of one page; with groups, {@code k} counts those. */
  public static long hits(int k, QueryTreeOrBuilder page) {
    return (long) k * Math.max(1, page.getGroupBy().getSize());
  }

  /**
   * Checks the limits and the grants, and counts each query as a request of the caller.
   *
   * @param hits the most that all queries together can have
   */
  public void admit(Call call, String collection, int queries, long hits, String field) {
    checks.items(queries, field);
    if (hits > checks.limits().get(Limit.BATCH_HITS)) {
      String value = "%d (%d queries with k %d)".formatted(hits, queries, hits / queries);
      throw checks.limits().exceeded(Limit.BATCH_HITS, value, field);
    }
    if (queries > checks.limits().get(Limit.REQUESTS_PER_SECOND)) {
      // Not rate_limited: waiting would never help.
      String value = "%d (each query counts as a request)".formatted(queries);
      throw checks.limits().exceeded(Limit.REQUESTS_PER_SECOND, value, field);
    }
    call.permit().check(collection);
    calls.countAs(call, queries);
  }
}
