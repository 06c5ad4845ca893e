package io.vecraft.coordinator.append;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.proto.journal.FindReuseRequest;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Refuses a request id that was given to another body before.
 *
 * <p>A partition does so itself, at apply, for the shards that it has seen the id with. This guard
 * is for bodies that touch different shards: of two that are in progress in this process under one
 * id, the second is refused. Where the journal is in the same process, it is also asked for earlier
 * bodies, which costs no call over the network. In a cluster it is not: the answer needs the leader
 * of every partition, so each write would wait for the slowest of them. There an id that is reused
 * for another shard names both writes.
 *
 * <p>Safe for concurrent use; holds as much as there are writes in progress.
 */
public final class RequestIdGuard {
  private final Optional<JournalApi> journal;
  private final ConcurrentHashMap<Key, Claim> inProgress = new ConcurrentHashMap<>();

  private record Key(String principal, String requestId) {}

  private record Claim(ByteString digest, int holders) {}

  private RequestIdGuard(Optional<JournalApi> journal) {
    this.journal = journal;
  }

  /** A guard that knows the writes in progress here. */
  public static RequestIdGuard ofThisProcess() {
    return new RequestIdGuard(Optional.empty());
  }

  /**
   * A guard that also looks for the id in a journal, before each write that brings one.
   *
   * @param journal one that answers without a call over the network
   */
  public static RequestIdGuard with(JournalApi journal) {
    return new RequestIdGuard(Optional.of(journal));
  }

  /**
   * Runs a write whose body has the digest.
   *
   * @throws VecraftException {@code request_id_reused}; nothing is written then
   */
  public <T> T guarded(WriteContext context, ByteString digest, Supplier<T> write) {
    if (!context.idGiven()) {
      return write.get();
    }
    var key = new Key(context.principal(), context.requestId());
    Claim claim =
        inProgress.compute(
            key,
            (k, held) ->
                held == null ? new Claim(digest, 1) : new Claim(held.digest, held.holders + 1));
    try {
      if (!claim.digest.equals(digest) || isReused(context, digest)) {
        throw new VecraftException(
            ErrorCode.REQUEST_ID_REUSED, "the request id was used with another body", "request_id");
      }
      return write.get();
    } finally {
      inProgress.computeIfPresent(
          key, (k, held) -> held.holders == 1 ? null : new Claim(held.digest, held.holders - 1));
    }
  }

  private boolean isReused(WriteContext context, ByteString digest) {
    if (journal.isEmpty()) {
      return false;
    }
    var request =
        FindReuseRequest.newBuilder()
            .setRequestId(context.requestId())
            .setPrincipal(context.principal())
            .setRequestDigest(digest)
            .build();
    return journal.get().findReuse(request).getReused();
  }
}
