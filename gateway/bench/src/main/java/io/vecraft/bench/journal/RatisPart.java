package io.vecraft.bench.journal;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.raft.Command;
import io.vecraft.journal.log.raft.EntryPosition;
import io.vecraft.journal.log.raft.RaftConfig;
import io.vecraft.journal.log.raft.RaftLog;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.raft.RaftNode;
import io.vecraft.journal.log.raft.RatisSettings;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.proto.journal.Append;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Durable appends of a replicated partition, compared with Ratis and a state machine that does
 * nothing. Both have the same settings and batches, and three replicas in this process. The
 * difference is what deciding, segments and checkpoints cost.
 */
public final class RatisPart {
  private static final int ROUNDS = 4;

  /** The window is the number of batches in flight. */
  private record Shape(int recordBytes, int batch, int window) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(512, 64, 4),
          new Shape(512, 1, 1),
          new Shape(512, 1, 64),
          new Shape(1536, 64, 4));

  private interface Log {
    CompletableFuture<?> append(Proposal proposal) throws IOException;
  }

  private final Shape shape;
  private final ByteString vector;
  private final Appends appends = new Appends();

  private RatisPart(Shape shape) {
    this.shape = shape;
    this.vector = ByteString.copyFrom(Appends.vector(shape.recordBytes));
  }

  public static void run(Harness harness, boolean quick) throws IOException {
    Table table =
        harness.table(
            "ratis",
            "Replicated partition: acknowledged appends, and Ratis alone with the same batches;"
                + " three replicas each in this process");
    for (Shape shape : quick ? SHAPES.subList(0, 1) : SHAPES) {
      harness.progress("ratis: %d x %d bytes", shape.batch, shape.recordBytes);
      Path directory = Files.createTempDirectory(harness.scratch(""), "ratis-");
      try (Closer closer = Closer.create()) {
        Log journal = journal(directory.resolve("journal"), closer);
        new RatisPart(shape)
            .measure(journal, ratis(directory.resolve("ratis"), closer), quick, table);
      }
    }
    table.show();
  }

  private void measure(Log journal, Log ratis, boolean quick, Table table) throws IOException {
    Duration duration = quick ? Duration.ofMillis(200) : Duration.ofSeconds(8);
    journal.append(new Proposal(Stamp.of(1, 0, 0), List.of(Appends.OPEN))).join();
    WarmUp.run(quick, () -> List.of(journal, ratis).forEach(log -> rate(log, duration, 2)));
    double ours = 0;
    double theirs = 0;
    for (int i = 0; i < ROUNDS; i++) {
      ours += rate(journal, duration, ROUNDS) / ROUNDS;
      theirs += rate(ratis, duration, ROUNDS) / ROUNDS;
    }
    table
        .row("record bytes", shape.recordBytes)
        .put("batch", shape.batch)
        .put("batches in flight", shape.window)
        .put("journal/s", ours)
        .put("ratis/s", theirs)
        .put("journal : ratis", ours / theirs);
  }

  /** Records a second during one of so many parts of the duration. */
  private double rate(Log log, Duration duration, int parts) {
    var inFlight = new ArrayDeque<CompletableFuture<?>>();
    long before = appends.made();
    long began = System.nanoTime();
    while (System.nanoTime() - began < duration.toNanos() / parts) {
      List<Append> batch = appends.next(shape.batch, () -> vector);
      try {
        inFlight.add(log.append(new Proposal(Stamp.of(1_000 + appends.made(), 0, 0), batch)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (inFlight.size() == shape.window) {
        inFlight.remove().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
    return (appends.made() - before) / Machine.secondsSince(began);
  }

  private static Log journal(Path directory, Closer closer) throws IOException {
    var logs = new ArrayList<RaftLog>();
    var cluster = new UUID(1, 1);
    var settings =
        PartitionSettings.of(
            Appends.PARTITION, new Partitions(1), Duration.ofMinutes(30), 64L << 20);
    for (RaftConfig config : configs(directory, cluster)) {
      RaftNode node = RaftNode.open(config, new DiskFiles(), FatalError.HALT, MachineTime.SYSTEM);
      closer.register(node::close);
      Path files = config.directory().resolve("partition");
      var segments =
          new SegmentSettings(
              files, cluster, 1, Appends.PARTITION, 64L << 20, Duration.ofHours(1), false);
      logs.add(
          node.add(segments, settings, config.members(), EntryPosition.NONE, 16L << 20, () -> {}));
      node.start();
    }
    return leader(logs, RaftLog::leads)::append;
  }

  private static Log ratis(Path directory, Closer closer) throws IOException {
    var cluster = new UUID(1, 2);
    List<RaftConfig> configs = configs(directory, cluster);
    List<RaftPeer> peers =
        configs.stream()
            .map(c -> RaftPeer.newBuilder().setId(c.self().id()).setAddress(c.self().address()))
            .map(RaftPeer.Builder::build)
            .toList();
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(cluster), peers);
    var divisions = new ArrayList<RaftServer.Division>();
    for (RaftConfig config : configs) {
      RaftProperties properties = RatisSettings.of(config);
      RatisSettings.storeIn(properties, config.directory());
      var builder = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(config.self().id()));
      builder.setGroup(group).setStateMachine(new BaseStateMachine()).setProperties(properties);
      RaftServer server = closer.register(builder.build());
      server.start();
      divisions.add(server.getDivision(group.getGroupId()));
    }
    RaftServer.Division leader = leader(divisions, division -> division.getInfo().isLeaderReady());
    var request = RaftClientRequest.newBuilder().setType(RaftClientRequest.writeRequestType());
    request.setClientId(ClientId.randomId()).setServerId(leader.getId());
    request.setGroupId(group.getGroupId());
    long[] calls = {0};
    return proposal -> {
      byte[] bytes = new Command.Batch(proposal).encode();
      request.setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes)));
      return ((RaftClientAsynchronousProtocol) leader)
          .submitClientRequestAsync(request.setCallId(++calls[0]).build());
    };
  }

  private static <T> T leader(List<T> replicas, Predicate<T> leads) {
    var found = new ArrayList<T>();
    Waits.until(() -> found.addAll(replicas.stream().filter(leads).toList()), "a leader");
    return found.getFirst();
  }

  private static List<RaftConfig> configs(Path directory, UUID cluster) {
    List<RaftMember> members = Appends.members();
    return members.stream()
        .map(
            member -> RaftConfig.defaults(member, members, cluster, directory.resolve(member.id())))
        .toList();
  }
}
