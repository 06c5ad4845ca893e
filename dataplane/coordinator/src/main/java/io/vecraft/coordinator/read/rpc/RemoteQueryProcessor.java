package io.vecraft.coordinator.read.rpc;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryAnswer;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.QuerySpec;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.read.ReadCosts;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.client.GrpcJournalApi;
import io.vecraft.proto.query.QueryServiceGrpc;
import io.vecraft.proto.query.ReadRequest;
import io.vecraft.proto.query.ReadResult;
import io.vecraft.storage.read.OlderProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Query processors in other processes, asked in turn. A read is asked of another one, inside its
 * deadline, when a process cannot be reached, stops answering or has too much to do: a read changes
 * nothing, so it may be asked twice. The pages of a scroll go to the process that has its pins,
 * while that answers; another one pins again.
 *
 * <p>Calls block, so none is for an event loop. Safe for concurrent use.
 */
public final class RemoteQueryProcessor implements QueryProcessor, AutoCloseable {
  /** Scrolls whose process is remembered. */
  private static final int SCROLLS = 10_000;

  /**
   * How long a read pauses in all between its attempts while no process answers. The time of the
   * attempts does not count: a long read is repeated too when its process restarts.
   */
  private static final long PAUSES_MS = 3000;

  private static final long FIRST_PAUSE_MS = 10;
  private static final long LONGEST_PAUSE_MS = 200;
  private static final Set<ErrorCode> ASK_ANOTHER =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.NOT_READY, ErrorCode.BACK_PRESSURE);

  private final QueryPeers peers;
  private final CatalogSource catalogs;
  private final Duration callTimeout;
  private final Cache<String, QueryPeers.Peer> scrolls =
      Caffeine.newBuilder().maximumSize(SCROLLS).expireAfterAccess(Duration.ofMinutes(10)).build();

  /**
   * The processors behind these channels, which stay the supplier's and must let messages of {@link
   * GrpcJournalApi#MAX_MESSAGE_BYTES} in.
   *
   * @param channels the processes that there are just now: asked before every call, so it must be
   *     quick, and the same channel for the same process
   * @param callTimeout the longest that a description of collections may take
   */
  public RemoteQueryProcessor(
      Supplier<List<Channel>> channels, CatalogSource catalogs, Duration callTimeout) {
    this.catalogs = catalogs;
    this.peers = new QueryPeers(channels);
    this.callTimeout = callTimeout;
  }

  /** Never: every read is a call of another process. */
  @Override
  public Optional<QueryAnswer> atOnce(QuerySpec query) {
    return Optional.empty();
  }

  @Override
  @SuppressWarnings("unchecked") // A result has the kind of its request.
  public <A> A read(Read<A> read) {
    ReadCosts.takeTurn(read);
    Optional<String> cursor =
        read instanceof ScrollRequestSpec scroll ? scroll.cursor() : Optional.empty();
    Answer answer = firstAnswer(ownerFirst(cursor), read);
    cursor.ifPresent(scrolls::invalidate);
    if (answer.result().getScroll().hasCursor()) {
      scrolls.put(answer.result().getScroll().getCursor(), answer.peer());
    }
    return (A) WireAnswers.fromWire(answer.result());
  }

  /** The processes in their turn, but first the one that has the pins of a scroll. */
  private List<QueryPeers.Peer> ownerFirst(Optional<String> cursor) {
    var order = new ArrayList<>(peers.inTurn());
    cursor
        .map(scrolls::getIfPresent)
        .filter(QueryPeers.Peer::answers)
        .filter(order::remove)
        .ifPresent(order::addFirst);
    return order;
  }

  /** Whether any process answers just now. */
  public boolean answers() {
    return peers.inTurn().stream().anyMatch(QueryPeers.Peer::answers);
  }

  private Deadline deadline(Read<?> read) {
    return read instanceof Read.OfRecords<?>
            || read.deadline().remainingNanos() < callTimeout.toNanos()
        ? read.deadline()
        : Deadline.afterMillis(callTimeout.toMillis());
  }

  private record Answer(ReadResult result, QueryPeers.Peer peer) {}

  private Answer firstAnswer(List<QueryPeers.Peer> order, Read<?> read) {
    ReadRequest request = WireQueries.toWire(read);
    Deadline deadline = deadline(read);
    Optional<VecraftException> cause = Optional.empty();
    long pausedMs = 0;
    long pauseMs = FIRST_PAUSE_MS;
    List<QueryPeers.Peer> next = order;
    VecraftException failure =
        new VecraftException(ErrorCode.UNAVAILABLE, "no query processor is known");
    while (true) {
      int refusals = 0;
      for (QueryPeers.Peer peer : next) {
        try {
          return new Answer(ask(peer, read, request, deadline), peer);
        } catch (VecraftException e) {
          if (!ASK_ANOTHER.contains(e.code())) {
            // The attempts may use up the time while a text index is built or a process is older.
            throw e.code() == ErrorCode.DEADLINE_EXCEEDED ? cause.orElse(e) : e;
          }
          boolean refused = OlderProcess.isRefusal(e);
          refusals += refused || e.code() == ErrorCode.BACK_PRESSURE ? 1 : 0;
          cause = refused || e.code() == ErrorCode.NOT_READY ? Optional.of(e) : cause;
          failure = e;
        }
      }
      // No pause is long enough for an upgrade, and another attempt would add to an overload.
      if ((refusals > 0 && refusals == next.size())
          || pausedMs + pauseMs > PAUSES_MS
          || deadline.remainingNanos() < TimeUnit.MILLISECONDS.toNanos(pauseMs)) {
        throw failure;
      }
      pause(pauseMs);
      pausedMs += pauseMs;
      pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
      next = peers.inTurn();
    }
  }

  private ReadResult ask(
      QueryPeers.Peer peer, Read<?> read, ReadRequest request, Deadline deadline) {
    try {
      return peer.call(QueryServiceGrpc.getReadMethod(), request, deadline);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        return new OlderProcessor(peer, catalogs, deadline).read(read, request);
      }
      throw peer.failure(QueryServiceGrpc.getReadMethod(), e);
    }
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "interrupted while waiting for a query processor");
    }
  }

  /** Stops watching the processes; the channels belong to the supplier. */
  @Override
  public void close() {
    peers.close();
  }
}
