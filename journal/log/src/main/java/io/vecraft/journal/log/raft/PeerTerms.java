package io.vecraft.journal.log.raft;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.journal.clock.SharedRounds;
import io.vecraft.proto.journal.ReplicaTerms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes for the terms of their replicas, on the Raft port. One call to a node is in
 * flight at a time, and it serves all partitions that have asked before it was sent. Safe for
 * concurrent use.
 */
final class PeerTerms implements AutoCloseable {
  static final String SERVICE = "vecraft.journal.v1.Leadership";

  private static final MethodDescriptor<byte[], byte[]> CONFIRM =
      ReplicaCalls.method(MethodDescriptor.MethodType.UNARY, SERVICE + "/ConfirmTerms");
  private static final ReplicaTerms UNKNOWN = ReplicaTerms.getDefaultInstance();
  private static final long RECONNECT_MS = 1_000;

  private final RaftConfig config;
  private final Map<String, Peer> byAddress = new ConcurrentHashMap<>();
  private volatile boolean closed;

  PeerTerms(RaftConfig config) {
    this.config = config;
  }

  /** Answers for the replicas of a node that may vote. */
  static ServerServiceDefinition service(String self, Supplier<Stream<RaftLog>> voters) {
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(
            CONFIRM,
            ServerCalls.asyncUnaryCall((_, out) -> {
              var terms = ReplicaTerms.newBuilder().setReplica(self);
              voters.get().forEach(log -> terms.putTerms(key(log.group()), log.term()));
              out.onNext(terms.build().toByteArray());
              out.onCompleted();
            }))
        .build();
  }

  private static long key(RaftGroupId group) {
    return group.getUuid().getLeastSignificantBits();
  }

  /** Whether a majority of the members is in a term. The caller has checked that of this node. */
  CompletableFuture<Boolean> confirm(RaftGroupId group, List<RaftMember> members, long term) {
    var confirmed = new CompletableFuture<Boolean>();
    var lacking = new AtomicInteger(members.size() / 2 + 1);
    var unanswered = new AtomicInteger(members.size());
    for (RaftMember member : members) {
      Threads.whenDone(
          isInTerm(member, group, term),
          (inTerm, failure) -> {
            if (failure == null && inTerm && lacking.decrementAndGet() == 0) {
              confirmed.complete(true);
            }
            if (unanswered.decrementAndGet() == 0) {
              confirmed.complete(false);
            }
          });
    }
    return confirmed;
  }

  /** A lower term does not count: a replica that was created again has forgotten its votes. */
  private CompletableFuture<Boolean> isInTerm(RaftMember member, RaftGroupId group, long term) {
    if (member.id().equals(config.self().id())) {
      return CompletableFuture.completedFuture(true);
    }
    return ask(member)
        .thenApply(answer ->
            answer.getReplica().equals(member.id())
                && answer.getTermsOrDefault(key(group), 0) == term);
  }

  /** Those of the logs of which a peer has a replica that may vote; none if it does not answer. */
  CompletableFuture<List<RaftLog>> runningAt(RaftMember member, List<RaftLog> logs) {
    return ask(member)
        .thenApply(answer ->
            answer.getReplica().equals(member.id())
                ? logs.stream().filter(log -> answer.containsTerms(key(log.group()))).toList()
                : List.of());
  }

  private CompletableFuture<ReplicaTerms> ask(RaftMember member) {
    return byAddress
        .computeIfAbsent(member.address(), _ -> new Peer(member))
        .calls
        .join(UNKNOWN, (first, _) -> first);
  }

  @Override
  public void close() {
    closed = true;
    byAddress.values().forEach(Peer::disconnect);
  }

  private final class Peer {
    private final RaftMember address;
    private final SharedRounds<ReplicaTerms> calls = new SharedRounds<>(_ -> call());

    // Guarded by this.
    private @Nullable ManagedChannel channel;
    private Deadline reconnect = Deadline.afterMillis(0);

    Peer(RaftMember address) {
      this.address = address;
    }

    private CompletableFuture<ReplicaTerms> call() {
      ManagedChannel open = channel();
      if (open == null) {
        return CompletableFuture.completedFuture(UNKNOWN);
      }
      var answer = new CompletableFuture<ReplicaTerms>();
      CallOptions options =
          CallOptions.DEFAULT.withDeadlineAfter(
              config.electionTimeoutMax().toMillis(), TimeUnit.MILLISECONDS);
      ClientCalls.asyncUnaryCall(
          open.newCall(CONFIRM, options),
          new byte[0],
          new StreamObserver<>() {
            @Override
            public void onNext(byte[] bytes) {
              try {
                answer.complete(ReplicaTerms.parseFrom(bytes));
              } catch (IOException e) {
                onError(e);
              }
            }

            @Override
            public void onError(Throwable failure) {
              // A new channel resolves the name again, reads renewed certificates and has no
              // backoff.
              disconnect();
              answer.complete(UNKNOWN);
            }

            @Override
            public void onCompleted() {
              answer.complete(UNKNOWN);
            }
          });
      return answer;
    }

    private synchronized @Nullable ManagedChannel channel() {
      if (channel == null && !closed && reconnect.passed()) {
        reconnect = Deadline.afterMillis(RECONNECT_MS);
        try {
          channel = ReplicaCalls.channel(address, config.tls()).build();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return channel;
    }

    private synchronized void disconnect() {
      if (channel != null) {
        channel.shutdownNow();
        channel = null;
      }
    }
  }
}
