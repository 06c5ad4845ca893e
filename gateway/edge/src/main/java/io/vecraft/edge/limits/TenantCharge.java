package io.vecraft.edge.limits;

import io.github.bucket4j.Bucket;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.TenantQuotas;
import io.vecraft.proto.journal.CollectionState;
import java.util.HashMap;
import java.util.Map;

/**
 * What one call takes of its tenant's rate, in each of its collections. Safe for concurrent use.
 */
public final class TenantCharge {
  private final RateLimiter rates;
  private Map<Bucket, Integer> taken = Map.of();

  public TenantCharge(RateLimiter rates) {
    this.rates = rates;
  }

  /**
   * Takes one request, unless the call has done so in this collection.
   *
   * @throws VecraftException {@code rate_limited}
   */
  public synchronized void take(CollectionState collection, String tenant) {
    int perSecond = TenantQuotas.of(collection.getDefinition(), tenant).getRequestsPerSecond();
    if (perSecond == 0) {
      return;
    }
    Bucket bucket = rates.ofTenant(collection.getId(), tenant, perSecond);
    if (taken.containsKey(bucket)) {
      return;
    }
    if (!bucket.tryConsume(1)) {
      giveBack();
      throw new VecraftException(
          ErrorCode.RATE_LIMITED,
          "tenant %s of collection %s is over its quota of %d requests a second"
              .formatted(tenant, collection.getDefinition().getName(), perSecond));
    }
    taken = new HashMap<>(taken);
    taken.put(bucket, 1);
  }

  /** Takes further requests on credit, since a batch above the rate could otherwise never pass. */
  public synchronized void takeMore(int requests) {
    for (Map.Entry<Bucket, Integer> entry : taken.entrySet()) {
      entry.getKey().consumeIgnoringRateLimits(requests);
      entry.setValue(entry.getValue() + requests);
    }
  }

  /** Undoes all that was taken. */
  public synchronized void giveBack() {
    taken.forEach((bucket, requests) -> bucket.addTokens(requests));
    taken = Map.of();
  }
}
