package io.vecraft.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Channel;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.coordinator.FakeCluster;
import io.vecraft.coordinator.FakeShard;
import io.vecraft.coordinator.read.rpc.GrpcQueryService;
import io.vecraft.coordinator.read.rpc.RemoteQueryProcessor;
import io.vecraft.proto.query.QueryTree;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TreeReadsTest {
  private static final QueryConfig NO_CACHE = new QueryConfig(0, Duration.ofMinutes(1), 10);
  private final FakeCluster cluster = new FakeCluster();
  private FakeShard shard;
  private long written;

  @BeforeEach
  void start() {
    cluster.node("a");
    cluster.collection("docs", 2, 1, "l2");
    written = cluster.write("docs", "r", 1, 1);
    shard = cluster.nodes.getFirst().shard(0);
  }

  private static QuerySpec query(ReadOptions options) {
    return new QuerySpec("docs", List.of(QueryTree.newBuilder().setK(1).build()), options);
  }

  private static ReadOptions strong() {
    return ReadOptions.of(ConsistencyLevel.STRONG, Deadline.afterMillis(30_000));
  }

  @Test
  void aStampIsPinnedOnlyWhileTheEndOfTheWindowIsNear() {
    try (var coordinator = new QueryCoordinator(NO_CACHE, cluster.access())) {
      coordinator.read(query(strong()));
      assertThat(shard.pinsInLastRound).isZero();

      shard.safePoint = written;
      coordinator.read(query(ReadOptions.asOf(written, Deadline.afterMillis(30_000))));
      assertThat(shard.pinsInLastRound).isOne();
      assertThat(shard.pins).hasValue(0);
    }
  }

  @Test
  @Tag("ci_tier")
  void aDeadlineThatPassesWhileAnIndexIsBuiltIsReportedAsNotReady() throws Exception {
    var rounds = new AtomicInteger();
    shard.beforeRound =
        () -> {
          throw rounds.getAndIncrement() == 0
              ? new VecraftException(ErrorCode.NOT_READY, "the text index is being built")
              : new VecraftException(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed");
        };
    try (var coordinator = new QueryCoordinator(NO_CACHE, cluster.access());
        var server =
            InternalServer.start(
                new HostAndPort("127.0.0.1", 0),
                Optional.empty(),
                List.of(new GrpcQueryService(coordinator)));
        var channels = new InternalChannels(Optional.empty())) {
      List<Channel> known = List.of(channels.to(new HostAndPort("127.0.0.1", server.port())));
      try (var remote =
          new RemoteQueryProcessor(
              () -> known, cluster.access().catalogs(), Duration.ofSeconds(30))) {
        assertThatExceptionOfType(VecraftException.class)
            .isThrownBy(() -> remote.read(query(strong())))
            .withMessage("the text index is being built");
      }
    }
  }
}
