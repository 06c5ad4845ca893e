package io.vecraft.bench.cluster;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.cluster.Contestant.Call;
import io.vecraft.bench.data.DataSet;
import io.vecraft.bench.driver.ProcessorClock;
import io.vecraft.bench.driver.RestConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * The cost of searches and writes in each topology. The databases run one after the other, since
 * idle clusters use the cores too. Processor times are those of all their processes, without the
 * compilers of the JVM.
 */
public final class ClusterBench {
  public static final String SINGLE = "single";
  public static final String OPENSEARCH = "opensearch";
  public static final List<String> SYSTEMS =
      List.of(SINGLE, "compact-1", "compact-3", "separate", "query-in-gateway", OPENSEARCH);

  /** The time of a compiler thread that has ended could not be told from the rest. */
  static final String STEADY_COMPILERS = "-XX:-UseDynamicNumberOfCompilerThreads";

  private static final int CONNECTIONS = 16;

  /** A database is warm once its compilers take less than this part of a core. */
  private static final double COMPILING_CORES_MAX = 0.05;

  /** The first minute has so many periods of a measurement. */
  private static final int FIRST_PERIODS = 4;

  /**
   * @param period of each measurement, a quarter of a minute in a full run
   * @param warmUpMax of each kind of request
   * @param openSearch its installation
   */
  public record Plan(
      List<String> systems, Duration period, Duration warmUpMax, Optional<Path> openSearch) {}

  /** What happened in some time: the latencies, and the nanoseconds of the processes by role. */
  private record Period(Latencies calls, double seconds, Map<String, Long> roles, long compiling) {
    double cores() {
      return roles.values().stream().mapToLong(Long::longValue).sum() / 1e9 / seconds;
    }

    double compilingCores() {
      return compiling / 1e9 / seconds;
    }

    double cpuMs() {
      return 1e3 * cores() * seconds / calls.count();
    }
  }

  private final Harness harness;
  private final Plan plan;
  private final DataSet set;
  private final Table requests;
  private final Table systems;
  private final Map<String, Map<String, Double>> figures = new LinkedHashMap<>();

  public ClusterBench(Harness harness, Plan plan, DataSet set) {
    this.harness = harness.put("vectors", set.base().length).put("data", set.name());
    this.plan = plan;
    this.set = set;
    requests = harness.table("requests", "Requests on %d connections, and alone", CONNECTIONS);
    systems = harness.table("systems", "After the requests");
  }

  public void run() throws IOException {
    for (String name : plan.systems) {
      harness.progress("starting %s", name);
      if (!name.equals(OPENSEARCH)) {
        measure(name, vecraft(name));
      } else if (plan.openSearch.isPresent()) {
        harness.withPeer(name, () -> measure(name, OpenSearch.start(plan.openSearch.get())));
      } else {
        harness.leaveOut(name, "all", "--opensearch names no installation");
      }
    }
    requests.show();
    systems.show();
    showRatios();
  }

  private Contestant vecraft(String name) throws IOException {
    return switch (name) {
      case SINGLE -> VecraftContestant.single(harness);
      case "compact-1" -> VecraftContestant.cluster(harness, 1, "--compact", "--journal=1");
      case "compact-3" -> VecraftContestant.cluster(harness, 2, "--compact");
      case "separate" ->
          VecraftContestant.cluster(harness, 2, "--storage=2", "--query=1", "--gateways=1");
      default -> VecraftContestant.cluster(harness, 2, "--storage=2", "--query=0", "--gateways=1");
    };
  }

  private void measure(String name, Contestant database) throws IOException {
    try (database) {
      database.load(set);
      var own = new LinkedHashMap<String, Double>();
      List<byte[]> searches = database.requests(Call.SEARCH, set.queries());
      Period first =
          period(database, searches, CONNECTIONS, plan.period.multipliedBy(FIRST_PERIODS));
      row(name, "search, first minute", first);
      double recall = recall(database, searches);
      for (Call call : Call.values()) {
        List<byte[]> calls = database.requests(call, set.queries());
        if (!calls.isEmpty()) {
          Period warm = warm(database, calls);
          double alone = period(database, calls, 1, plan.period.dividedBy(3)).calls.ms(50);
          row(name, call.text, warm).put("alone P50 ms", alone);
          own.put(call.text, warm.cpuMs());
          own.put("lone " + call.text, alone);
        }
      }
      Waits.sleep(plan.period);
      own.put("idle", period(database, List.of(), 0, plan.period).cores());
      own.put("memory", memoryMib(database));
      systems
          .row("system", name)
          .put("processes", database.processes().size())
          .put("recall", recall)
          .put("memory MiB", own.getOrDefault("memory", 0.0))
          .put("idle cores", own.getOrDefault("idle", 0.0));
      figures.put(name, own);
    }
  }

  private Table.Row row(String system, String call, Period period) {
    harness.progress("%s, %s: %.2f ms of processor time", system, call, period.cpuMs());
    long count = period.calls.count();
    return requests
        .row("system", system)
        .put("request", call)
        .put("cpu ms", period.cpuMs())
        .put("per s", count / period.seconds)
        .percentiles(period.calls, 50, 99)
        .put("compiling cores", period.compilingCores())
        .put(
            "cpu ms by role",
            period.roles.entrySet().stream()
                .map(role -> "%s %.2f".formatted(role.getKey(), role.getValue() / 1e6 / count))
                .collect(Collectors.joining(", ")));
  }

  private double recall(Contestant database, List<byte[]> searches) {
    try (var connection = new RestConnection(database.port())) {
      return set.recall(query -> {
        connection.send(searches.get(query));
        return database.rows(connection.lastAnswer());
      });
    }
  }

  /** The first period in which the compilers rest, or else the one after the longest warm-up. */
  private Period warm(Contestant database, List<byte[]> calls) throws IOException {
    for (Duration spent = Duration.ZERO; ; spent = spent.plus(plan.period)) {
      Period period = period(database, calls, CONNECTIONS, plan.period);
      if (period.compilingCores() < COMPILING_CORES_MAX || spent.compareTo(plan.warmUpMax) >= 0) {
        return period;
      }
    }
  }

  /** Each connection sends its next request when it has the answer to the last. */
  private static Period period(
      Contestant database, List<byte[]> calls, int connections, Duration time) throws IOException {
    var before = new HashMap<Long, ProcessorClock.Time>();
    for (long pid : database.processes().keySet()) {
      before.put(pid, ProcessorClock.read(pid));
    }
    var all = new Latencies();
    var next = new AtomicInteger();
    long began = System.nanoTime();
    Waits.inParallel(
        connections,
        _ -> {
          var own = new Latencies();
          try (var connection = new RestConnection(database.port())) {
            for (long now = began; now - began < time.toNanos(); now = System.nanoTime()) {
              long sent = System.nanoTime();
              connection.send(calls.get(next.getAndIncrement() % calls.size()));
              own.since(sent);
            }
          }
          synchronized (all) {
            all.add(own);
          }
        });
    Waits.sleep(time.minusNanos(System.nanoTime() - began));
    var roles = new TreeMap<String, Long>();
    long compiling = 0;
    for (Map.Entry<Long, String> process : database.processes().entrySet()) {
      ProcessorClock.Time used =
          ProcessorClock.read(process.getKey())
              .since(Objects.requireNonNull(before.get(process.getKey())));
      roles.merge(process.getValue(), used.all() - used.compiling(), Long::sum);
      compiling += used.compiling();
    }
    return new Period(all, (System.nanoTime() - began) / 1e9, roles, compiling);
  }

  /** Pages that processes share count once. */
  private static double memoryMib(Contestant database) {
    return database.processes().keySet().stream()
        .flatMap(pid -> Machine.field("/proc/" + pid + "/smaps_rollup", "Pss:").stream())
        .mapToDouble(kib -> Long.parseLong(kib.replaceAll("\\D", "")) / 1024.0)
        .sum();
  }

  private void showRatios() {
    Table ratios = harness.table("ratios", "Ratios of processor times, lone latencies and memory");
    for (String peer : List.of(SINGLE, OPENSEARCH)) {
      Map<String, Double> theirs = figures.getOrDefault(peer, Map.of());
      figures.forEach((name, own) -> {
        if (!theirs.isEmpty() && !name.equals(SINGLE) && !name.equals(OPENSEARCH)) {
          Table.Row row = ratios.row("system", name).put("to", peer);
          theirs.forEach((figure, value) -> row.put(figure, own.getOrDefault(figure, 0.0) / value));
        }
      });
    }
    ratios.show();
  }
}
