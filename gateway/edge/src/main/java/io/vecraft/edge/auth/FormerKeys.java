package io.vecraft.edge.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.vecraft.common.Threads;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Recognises the secrets that keys have had. The catalog forgets a revoked or rotated one, so they
 * are read from SYSTEM, which is never cut. It admits no caller. Safe for concurrent use.
 */
public final class FormerKeys {
  private static final int SECRETS_MAX = 100_000;
  private static final long WAIT_MS = 2_000;

  private final Cache<ByteString, String> idsByHash =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(SECRETS_MAX).build();

  // Guarded by this.
  private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

  /** Used by one reading at a time. */
  private long nextOffset = 1;

  /** The id of the key that has had this secret, as far as SYSTEM has been read. */
  Optional<String> idOf(byte[] hash) {
    return Optional.ofNullable(idsByHash.getIfPresent(ByteString.copyFrom(hash)));
  }

  /**
   * Reads the new records of SYSTEM, unless that is in progress. The result also completes if the
   * journal fails or is slow, so that a refusal never depends on it.
   *
   * @param system its records from an offset on
   */
  public synchronized CompletableFuture<Void> follow(
      LongFunction<PullResponse> system, Executor blocking) {
    if (reading.isDone()) {
      reading =
          Threads.ended(
              "reading former keys", CompletableFuture.runAsync(() -> read(system), blocking));
    }
    return reading.copy().completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS);
  }

  private void read(LongFunction<PullResponse> system) {
    PullResponse page;
    do {
      page = system.apply(nextOffset);
      page.getRecordsList().forEach(record -> record.getOperationsList().forEach(this::add));
      nextOffset = Math.max(nextOffset, page.getNextOffset());
    } while (page.getRecordsCount() > 0 && nextOffset <= page.getLastOffset());
  }

  private void add(Operation operation) {
    if (operation.hasPutKey()) {
      var key = operation.getPutKey().getKey();
      idsByHash.put(key.getSha256(), key.getId());
    } else if (operation.hasPutCredential()) {
      var key = operation.getPutCredential().getCredential();
      idsByHash.put(key.getSha256(), key.getId());
    }
  }
}
