package io.vecraft.bench.vectors;

import io.vecraft.bench.BenchPlan;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.Connection;
import io.vecraft.bench.driver.GrpcConnection;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Searches through REST and gRPC in a closed loop: each connection sends its next request when it
 * has the answer to the last.
 */
final class ProtocolLoad {
  private static final List<Integer> CONNECTIONS = List.of(1, 4, 16);

  /** CPU milliseconds of a query on 59,000 x 384 of the fastest server that was measured. */
  private static final Map<Double, Double> BAR = Map.of(0.95, 0.15, 0.99, 0.25);

  private static final int BAR_DIMENSION = 384;

  /** A load that is not this much faster than the best before has not become faster. */
  private static final double FASTER = 1.05;

  private static final int WARM_UPS_STEADY = 2;
  private static final int WARM_UPS_MAX = 8;

  /** Opens the connection of a number. */
  private record Protocol(String name, IntFunction<Connection> connect) {
    double recall(DataSet set) {
      try (Connection connection = connect.apply(0)) {
        return connection.recall(set);
      }
    }
  }

  private record Load(Latencies latencies, double perSecond) {}

  final Table table;
  private final BenchPlan plan;

  ProtocolLoad(Harness harness, BenchPlan plan) {
    this.plan = plan;
    this.table =
        harness.table("protocol", "Search through a server on one core, the driver on the others");
  }

  void measure(MeasuredServer server, DataSet set, String codes) {
    server.pinDriver();
    var points =
        SearchWidths.sweep(
            ef -> new SearchWidths.Point(ef, rest(server, set, ef).recall(set), 0, 0, 0, 0));
    for (double wanted : plan.quick() ? SearchWidths.RECALLS.subList(0, 1) : SearchWidths.RECALLS) {
      SearchWidths.first(points, wanted)
          .ifPresent(point -> measure(server, set, codes, wanted, point));
    }
  }

  private static Protocol rest(MeasuredServer server, DataSet set, int ef) {
    List<byte[]> searches = Requests.searches(set.queries(), ef);
    return new Protocol("REST", number -> new RestConnection(server.port(), number, searches));
  }

  private void measure(
      MeasuredServer server, DataSet set, String codes, double wanted, SearchWidths.Point point) {
    Protocol rest = rest(server, set, point.ef());
    Supplier<Connection> grpc = GrpcConnection.searches(server.port(), set.queries(), point.ef());
    List<Protocol> protocols = List.of(rest, new Protocol("gRPC", _ -> grpc.get()));
    // Both before either is measured: the server's core is the compiler's as well.
    protocols.forEach(this::warmUp);
    for (Protocol protocol : protocols) {
      double recall = protocol.equals(rest) ? point.recall() : protocol.recall(set);
      for (int connections : plan.quick() ? CONNECTIONS.subList(1, 2) : CONNECTIONS) {
        double cpu = server.cpuSeconds();
        Load load = load(protocol, connections);
        double cpuMs = (server.cpuSeconds() - cpu) * 1e3 / load.latencies.count();
        Table.Row row = table.row("set", set.name()).put("codes", codes);
        row.put("protocol", protocol.name)
            .put("recall wanted", wanted)
            .put("recall", recall)
            .put("ef", point.ef())
            .put("connections", connections)
            .put("qps", load.perSecond)
            .percentiles(load.latencies, 50, 95, 99)
            .put("cpu ms", cpuMs);
        if (set.dimension() == BAR_DIMENSION) {
          row.put("bar cpu ms", BAR.getOrDefault(wanted, 0.0));
        }
        row.put("one core", server.pinned() ? "yes" : "no");
      }
    }
  }

  /** Keeps a load up until it has not become faster for a while: then the code is compiled. */
  private void warmUp(Protocol protocol) {
    double best = 0;
    int steady = 0;
    for (int i = 0; i < WARM_UPS_MAX && steady < WARM_UPS_STEADY; i++) {
      double rate = load(protocol, CONNECTIONS.getLast()).perSecond;
      steady = rate > best * FASTER ? 0 : steady + 1;
      best = Math.max(best, rate);
    }
  }

  private Load load(Protocol protocol, int connections) {
    var each = Stream.generate(Latencies::new).limit(connections).toList();
    long began = System.nanoTime();
    long end = began + plan.load().toNanos();
    Waits.inParallel(
        connections,
        number -> {
          try (Connection connection = protocol.connect.apply(number)) {
            for (int query = number * 7919; System.nanoTime() < end; query++) {
              long sent = System.nanoTime();
              connection.ask(query);
              each.get(number).since(sent);
            }
          }
        });
    var all = new Latencies();
    each.forEach(all::add);
    return new Load(all, all.count() / Machine.secondsSince(began));
  }
}
