package io.vecraft.bench.journal;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.common.rpc.InternalChannels;
import io.vecraft.common.rpc.InternalServer;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.client.GrpcClockMember;
import io.vecraft.journal.clock.ClockGroup;
import io.vecraft.journal.clock.ClockMember;
import io.vecraft.journal.clock.ClockReading;
import io.vecraft.journal.clock.LocalClockMember;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.clock.StampClock;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.GrpcClockService;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.journal.log.server.ReplicaConfig;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendBatchResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * What the quorum clock adds to an append. Three journal nodes run in this process, and use two
 * clocks in turns: the group of the three, which they reach through sockets, and a local one.
 */
public final class ClockPart {
  private static final long EPOCH = 1;
  private static final AppendBatchResponse NONE = AppendBatchResponse.getDefaultInstance();
  private static final ByteString VECTOR = ByteString.copyFrom(Appends.vector(512));

  /** The clock of a node, which is the one of the current turn. */
  private record Switch(Supplier<StampClock> now) implements StampClock {
    @Override
    public CompletableFuture<Long> ask() {
      return now.get().ask();
    }

    @Override
    public CompletableFuture<Void> store(long stamp) {
      return now.get().store(stamp);
    }

    @Override
    public CompletableFuture<List<ClockReading>> readings() {
      return now.get().readings();
    }

    @Override
    public long latest() {
      return now.get().latest();
    }
  }

  /** What the turns with one clock have measured. The processor time is that of all nodes. */
  private static final class Samples {
    final Latencies appends = new Latencies();
    final Latencies rounds = new Latencies();
    long cpuNanos;
    long compilingMillis;
    double seconds;

    void putInto(Table.Row row) {
      row.put("appends", appends.count())
          .percentiles(appends, 50, 95)
          .put("cpu ms an append", cpuNanos / 1e6 / appends.count())
          .put("round P50 ms", rounds.ms(50))
          .put("round P95 ms", rounds.ms(95))
          .put("compiling", compilingMillis / 1e3 / seconds);
    }
  }

  private final Closer closer;
  private final Duration turn;
  private final List<JournalServer> journals = new ArrayList<>();
  private final List<StampClock> clocks = new ArrayList<>();
  private final Appends appends = new Appends();
  private volatile boolean grouped = true;

  /** The node that took the last append. */
  private int leader;

  private ClockPart(Closer closer, Duration turn) {
    this.closer = closer;
    this.turn = turn;
  }

  public static void run(Harness harness, boolean quick) throws IOException {
    Table table =
        harness.table(
            "clock",
            "Quorum clock: one append of 512 bytes at a time to a partition of three replicas, with"
                + " the clock group of three and with one local clock");
    harness.progress("clock");
    var group = new Samples();
    var local = new Samples();
    try (Closer closer = Closer.create()) {
      var part = new ClockPart(closer, quick ? Duration.ofMillis(200) : Duration.ofSeconds(3));
      part.start(harness.scratch("clock"));
      part.append(List.of(Appends.OPEN));
      WarmUp.run(quick, () -> part.round(new Samples(), new Samples()));
      IntStream.range(0, quick ? 1 : 6).forEach(_ -> part.round(group, local));
    }
    group.putInto(table.row("clock", "group of three"));
    local.putInto(table.row("clock", "one local"));
    table.show();
  }

  private void start(Path directory) throws IOException {
    var identity = new ClusterIdentity(UUID.randomUUID(), 1, new Partitions(1));
    List<RaftMember> nodes = Appends.members();
    var members = new ArrayList<ClockMember>();
    var remotes = new ArrayList<ClockMember>();
    var channels = new InternalChannels(Optional.empty());
    for (RaftMember node : nodes) {
      LocalClockMember member = member(node.id(), directory);
      var any = new HostAndPort("127.0.0.1", 0);
      var server =
          InternalServer.start(any, Optional.empty(), List.of(new GrpcClockService(member)));
      closer.register(server::close);
      var channel = channels.to(new HostAndPort("127.0.0.1", server.port()));
      members.add(member);
      remotes.add(new GrpcClockMember(node.id(), channel, Duration.ofSeconds(3)));
    }
    closer.register(channels::close);
    for (int n = 0; n < nodes.size(); n++) {
      RaftMember node = nodes.get(n);
      var three = new ArrayList<>(remotes);
      three.set(n, members.get(n));
      List<ClockMember> one = List.of(member("alone-" + node.id(), directory));
      var group = new QuorumClock(new ClockGroup(EPOCH, three), _ -> {});
      var local = new QuorumClock(new ClockGroup(EPOCH, one), _ -> {});
      clocks.add(new Switch(() -> grouped ? group : local));
      var config = JournalConfig.defaults(directory.resolve(node.id()));
      var replica = ReplicaConfig.defaults(node, nodes, identity);
      journals.add(
          JournalServer.openReplica(
              config.withPartitions(identity.partitions()), replica, clocks.getLast()));
      closer.register(journals.getLast()::close);
    }
  }

  private LocalClockMember member(String name, Path directory) throws IOException {
    FileClockBound bound = FileClockBound.open(Files.createDirectories(directory.resolve(name)));
    closer.register(bound::close);
    var member = new LocalClockMember(name, bound, MachineTime.SYSTEM, Thread.ofVirtual()::start);
    member.install(EPOCH, 0).join();
    return member;
  }

  private void round(Samples group, Samples local) {
    grouped = true;
    turn(group);
    grouped = false;
    turn(local);
  }

  private void turn(Samples samples) {
    long cpu = Machine.processNanos();
    long compiling = Machine.compilingMillis();
    long start = System.nanoTime();
    while (System.nanoTime() - start < turn.toNanos()) {
      List<Append> one = appends.next(1, () -> VECTOR);
      long began = System.nanoTime();
      append(one);
      samples.appends.since(began);
    }
    samples.cpuNanos += Machine.processNanos() - cpu;
    samples.compilingMillis += Machine.compilingMillis() - compiling;
    samples.seconds += Machine.secondsSince(start);
    for (int i = 0; i < samples.appends.count() / 4 + 1; i++) {
      long began = System.nanoTime();
      clocks.get(leader).ask().join();
      samples.rounds.since(began);
    }
  }

  /** Appends at the node that leads, whichever that is. */
  private void append(List<Append> one) {
    AppendBatchRequest request = Appends.request(one);
    while (true) {
      var response = journals.get(leader).appendBatch(request).exceptionally(_ -> NONE).join();
      if (response.getResultsCount() == 1 && !response.getResults(0).hasFailure()) {
        return;
      }
      leader = (leader + 1) % journals.size();
      Waits.sleep(Duration.ofMillis(10));
    }
  }
}
