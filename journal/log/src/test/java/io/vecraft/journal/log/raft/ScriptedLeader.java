package io.vecraft.journal.log.raft;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Sends a leader's requests to a real follower, in an order that a test chooses. */
final class ScriptedLeader implements AutoCloseable {
  private final RaftMember member;
  private final RaftLog follower;
  private final ManagedChannel channel;

  ScriptedLeader(RaftMember member, RaftLog follower) {
    this.member = member;
    this.follower = follower;
    this.channel = NettyChannelBuilder.forTarget(member.address()).usePlaintext().build();
  }

  /** A request with {@code count} entries of the leader's term; without any it is a heartbeat. */
  AppendEntriesRequestProto request(
      String leader, long term, @Nullable TermIndex previous, int count, long committed) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8(leader))
                    .setReplyId(ByteString.copyFromUtf8(member.id()))
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder().setId(follower.group().toByteString())))
            .setLeaderTerm(term)
            .setLeaderCommit(committed);
    long next = 0;
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
      next = previous.getIndex() + 1;
    }
    for (int i = 0; i < count; i++) {
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(next + i)
              .setMetadataEntry(MetadataProto.getDefaultInstance()));
    }
    return request.build();
  }

  /**
   * Sends a request on a stream of its own.
   *
   * @param onSuccess runs as soon as the follower acknowledges the request
   * @return its result; empty if the follower refuses the request
   */
  <T> CompletableFuture<Optional<T>> send(
      AppendEntriesRequestProto request, Function<AppendEntriesReplyProto, T> onSuccess) {
    var answer = new CompletableFuture<Optional<T>>();
    StreamObserver<AppendEntriesRequestProto> stream =
        RaftServerProtocolServiceGrpc.newStub(channel)
            .appendEntries(
                new StreamObserver<>() {
                  @Override
                  public void onNext(AppendEntriesReplyProto reply) {
                    answer.complete(
                        Optional.of(reply)
                            .filter(r -> r.getResult() == AppendResult.SUCCESS)
                            .map(onSuccess));
                  }

                  @Override
                  public void onError(Throwable cause) {
                    answer.complete(Optional.empty());
                  }

                  @Override
                  public void onCompleted() {
                    answer.complete(Optional.empty());
                  }
                });
    stream.onNext(request);
    return answer.whenComplete((result, error) -> stream.onCompleted());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
