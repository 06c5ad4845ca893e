package io.vecraft.edge.limits;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.github.bucket4j.Bucket;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests a second of each principal and tenant, with a burst of one second's worth,
 * and the wrong keys a minute of each address. Safe for concurrent use; those that are idle are
 * forgotten.
 */
public final class RateLimiter {
  private static final int PRINCIPALS = 100_000;
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

  private final long perSecond;
  private final Cache<String, Bucket> buckets = buckets();

  private final long wrongKeysPerMinute;
  private final Cache<InetAddress, Bucket> wrongKeys = buckets();
  private final Cache<TenantRate, Bucket> tenants = buckets();

  /** With the rate, so that a changed quota holds at once. */
  private record TenantRate(long collection, String tenant, int perSecond) {}

  /** Spares the usual caller the bookkeeping of the cache, but never until its entry expires. */
  private volatile @Nullable Recent recent;

  private record Recent(String principal, Bucket bucket, long sinceNanos) {}

  public RateLimiter(Limits limits) {
    perSecond = limits.get(Limit.REQUESTS_PER_SECOND);
    wrongKeysPerMinute = limits.get(Limit.WRONG_KEYS_PER_MINUTE);
  }

  /** Takes one request; {@code rate_limited} when there is none left. */
  public void take(String principal) {
    take(principal, 1);
  }

  /** Takes that many requests, or none and fails with {@code rate_limited}. */
  public void take(String principal, int requests) {
    if (!bucketOf(principal).tryConsume(requests)) {
      throw new VecraftException(
          ErrorCode.RATE_LIMITED,
          "the key %s is over %d requests a second (%s)"
              .formatted(principal, perSecond, Limit.REQUESTS_PER_SECOND.flag()));
    }
  }

  private Bucket bucketOf(String principal) {
    long now = System.nanoTime();
    Recent known = recent;
    boolean valid = known != null && now - known.sinceNanos < RECENT_NANOS;
    if (known != null && valid && known.principal.equals(principal)) {
      return known.bucket;
    }
    Bucket bucket = buckets.get(principal, p -> bucket(perSecond, Duration.ofSeconds(1)));
    if (!valid) {
      recent = new Recent(principal, bucket, now);
    }
    return bucket;
  }

  Bucket ofTenant(long collection, String tenant, int perSecond) {
    return tenants.get(
        new TenantRate(collection, tenant, perSecond),
        _ -> bucket(perSecond, Duration.ofSeconds(1)));
  }

  /** Undoes the taking of one request. */
  public void giveBack(String principal) {
    Bucket bucket = buckets.getIfPresent(principal);
    if (bucket != null) {
      bucket.addTokens(1);
    }
  }

  /** Counts a call with a wrong key; {@code rate_limited} when there were too many. */
  public void takeWrongKey(InetAddress client) {
    Bucket bucket = wrongKeys.get(client, c -> bucket(wrongKeysPerMinute, Duration.ofMinutes(1)));
    if (!bucket.tryConsume(1)) {
      throw new VecraftException(
          ErrorCode.RATE_LIMITED,
          "the key is not valid, and %s has sent over %d wrong keys a minute (%s)"
              .formatted(
                  client.getHostAddress(), wrongKeysPerMinute, Limit.WRONG_KEYS_PER_MINUTE.flag()));
    }
  }

  private static <K> Cache<K, Bucket> buckets() {
    return Caffeine.newBuilder()
        // Its maintenance takes less time than waking another thread for it.
        .executor(Runnable::run)
        .maximumSize(PRINCIPALS)
        .expireAfterAccess(IDLE)
        .build();
  }

  private static Bucket bucket(long calls, Duration per) {
    return Bucket.builder().addLimit(l -> l.capacity(calls).refillGreedy(calls, per)).build();
  }
}
