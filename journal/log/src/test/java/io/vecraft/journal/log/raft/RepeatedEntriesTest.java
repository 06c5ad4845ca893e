package io.vecraft.journal.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose stream broke sends entries again while the follower still writes them. */
@Tag("slow")
final class RepeatedEntriesTest {
  private static final int PARTITION = Partitions.FIRST_DATA;
  private static final PartitionSettings SETTINGS =
      new PartitionSettings(PARTITION, new Partitions(2), Duration.ofMinutes(10), 1000, 1);
  private static final long TERM = 1_000;
  private static final int ROUNDS = 300;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aFollowerAcknowledgesOnlyWhatItHasFlushed(int repeatedCount) {
    try (var cluster = new RaftCluster(directory, List.of(SETTINGS), UnaryOperator.identity())) {
      RaftCluster.each(List.of("a", "b"), cluster::stop);
      RaftLog follower = cluster.logs(PARTITION).get("c");
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(cluster.member("c").address()).usePlaintext().build();
      try {
        for (int round = 0; round < ROUNDS; round++) {
          TermIndex last = follower.division().getRaftLog().getLastEntryTermIndex();
          var first = send(channel, follower, last, 1);
          var repeated = send(channel, follower, last, repeatedCount);
          assertThat(List.of(first.join(), repeated.join()))
              .as("round %d", round)
              .contains(Answer.FLUSHED)
              .doesNotContain(Answer.NOT_FLUSHED);
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private enum Answer {
    FLUSHED,
    NOT_FLUSHED,
    REFUSED
  }

  /** Sends entries on a stream of their own. */
  private static CompletableFuture<Answer> send(
      ManagedChannel channel, RaftLog follower, TermIndex last, int count) {
    var answer = new CompletableFuture<Answer>();
    StreamObserver<AppendEntriesRequestProto> stream =
        RaftServerProtocolServiceGrpc.newStub(channel)
            .appendEntries(
                new StreamObserver<>() {
                  @Override
                  public void onNext(AppendEntriesReplyProto reply) {
                    long flushed = follower.division().getRaftLog().getFlushIndex();
                    answer.complete(
                        reply.getResult() != AppendResult.SUCCESS
                            ? Answer.REFUSED
                            : flushed >= reply.getMatchIndex()
                                ? Answer.FLUSHED
                                : Answer.NOT_FLUSHED);
                  }

                  @Override
                  public void onError(Throwable cause) {
                    answer.complete(Answer.REFUSED);
                  }

                  @Override
                  public void onCompleted() {
                    answer.complete(Answer.REFUSED);
                  }
                });
    stream.onNext(request(follower, last, count));
    return answer.whenComplete((result, error) -> stream.onCompleted());
  }

  private static AppendEntriesRequestProto request(RaftLog follower, TermIndex last, int count) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8("a"))
                    .setReplyId(ByteString.copyFromUtf8("c"))
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder().setId(follower.group().toByteString())))
            .setLeaderTerm(TERM)
            .setLeaderCommit(-1);
    long next = 0;
    if (last != null) {
      request.setPreviousLog(last.toProto());
      next = last.getIndex() + 1;
    }
    for (int i = 0; i < count; i++) {
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(TERM)
              .setIndex(next + i)
              .setMetadataEntry(MetadataProto.getDefaultInstance()));
    }
    return request.build();
  }
}
