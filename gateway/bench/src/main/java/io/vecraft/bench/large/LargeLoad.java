package io.vecraft.bench.large;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.bench.Contest;
import io.vecraft.bench.Harness;
import io.vecraft.bench.Latencies;
import io.vecraft.bench.Machine;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Table;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.GeneratedEmbeddings;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.large.ExactNeighbours.Among;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Loads millions of generated vectors, and reports what the load, searches and a restart cost. Each
 * figure is shown when it is known, and a part that fails does not end the run.
 */
public final class LargeLoad {
  private static final int FIRST_SEARCHES = 100;
  private static final int TIMED_SEARCHES_MAX = 500;
  private static final double IDLE_CORES_OF_PROCESS = 0.1;
  private static final long IDLE_BYTES_PER_SECOND = 1 << 20;
  private static final Duration REST_PATIENCE = Duration.ofMinutes(5);

  /** Memory is read every second, and the maps and files every fifth time. */
  private static final int LOOKS_PER_WALK = 5;

  /**
   * What is measured.
   *
   * @param cluster whether three compact processes with two replicas take the place of one server
   * @param searches whether a client searches during the load
   * @param faults whether the servers also go through a kill during a split and {@link LargeLosses}
   * @param settings of the servers, as in their file of settings
   */
  public record Plan(
      int vectors,
      int dimension,
      long seed,
      boolean cluster,
      boolean searches,
      boolean faults,
      Map<String, String> settings) {}

  private final Harness harness;
  private final Plan plan;
  private final Consumer<JsonNode> save;
  private final GeneratedEmbeddings embeddings;
  private final List<String> problems = new CopyOnWriteArrayList<>();

  /**
   * @param save stores the report after each part, because a run of hours may be stopped
   */
  public LargeLoad(Harness harness, Plan plan, Consumer<JsonNode> save) {
    this.harness = harness.seed(plan.seed()).put("plan", plan);
    this.save = save;
    this.plan = plan;
    this.embeddings = new GeneratedEmbeddings(plan.dimension(), plan.seed());
  }

  /**
   * Measures this program and then each peer, and returns whether nothing was lost or left out.
   *
   * @param peers the launchers of other releases
   */
  public boolean run(List<String> peers) throws IOException {
    harness.line("Plan: %s", harness.report().get("plan"));
    if (!Files.isDirectory(Path.of("/proc/self"))) {
      harness.line("Only Linux reports written bytes, memory and maps; here they are shown as 0.");
    }
    // The launcher starts the servers, because its options of the JVM are among the defaults.
    measure(
        Contest.OURS,
        Optional.ofNullable(System.getProperty("vecraft.launcher"))
            .map(List::of)
            .orElseGet(() -> Programs.vecraft(MeasuredServer.HEAP)));
    for (String peer : peers) {
      measure(peer, List.of(Path.of(peer).toAbsolutePath().toString()));
    }
    harness.put("problems", problems);
    problems.forEach(problem -> harness.line("Failed: %s", problem));
    return problems.isEmpty();
  }

  private void measure(String system, List<String> program) throws IOException {
    long ownNanos = Machine.processNanos();
    try (var servers = new Deployment(harness, "system", program, plan);
        var calls = new LargeCalls(harness, servers)) {
      harness.line("Measuring %s; its logs are in %s", system, servers.logs());
      var session =
          new LargeSession(
              harness,
              harness.table(system, ""),
              servers,
              new Resources(servers),
              calls,
              new LargeRecords(embeddings, plan.vectors()),
              patience(),
              problem -> {
                problems.add(system + ": " + problem);
                harness.line("problem: %s", problem);
              });
      var done = new CompletableFuture<Boolean>();
      CompletableFuture<Void> watching = Waits.inBackground(() -> watch(session, done));
      session.part("the load", () -> measure(session));
      done.complete(true);
      watching.join();
      if (calls.failed() > 0) {
        session.problems().accept(calls.failed() + " calls have failed");
      }
      Table.Row row = session.row("end").put("failed calls", calls.failed());
      double own = (Machine.processNanos() - ownNanos) / 1e3 / plan.vectors();
      session.table().show(row.put("cpu us a record of the bench itself", own));
    }
  }

  /** Notes the peaks, and starts a process again that has ended by itself. */
  private static void watch(LargeSession session, CompletableFuture<Boolean> done) {
    for (int look = 0; !done.isDone(); look++) {
      boolean walks = look % LOOKS_PER_WALK == 0;
      session.part(
          "watching the servers",
          () -> {
            session.resources().cost();
            var _ = walks ? session.resources().all() : session.resources().memory();
            if (session.servers().revive()) {
              session.problems().accept("a process has ended; see " + session.servers().logs());
            }
          });
      Waits.sleep(Duration.ofSeconds(1));
    }
  }

  private void measure(LargeSession session) {
    session.servers().start();
    session.awaitReady();
    String definition = "{\"dimension\":%d,\"schema\":{\"label\":\"integer\"}}";
    session.calls().send("PUT", Requests.COLLECTION, definition.formatted(plan.dimension()));
    session.awaitSettled();
    Resources.Cost start = session.resources().cost();
    Table.Row row = session.row("start, not in the totals").put("cpu s", start.seconds());
    session.table().show(row.put("written MiB", start.bytes() >> 20));
    new LargeWriter(session, plan.faults()).run(plan.searches());
    part(session, "the rest", () -> rest(session, start));
    part(session, "the searches", () -> searches(session));
    part(session, "the restart", () -> restart(session));
    var losses = new LargeLosses(session);
    if (plan.faults() && plan.cluster()) {
      part(session, "the rebuild", losses::loseNode);
      part(session, "the restore", losses::restore);
    } else if (plan.faults()) {
      part(session, "the delete", losses::deleteTenth);
    }
  }

  /** The longest wait is for the compaction, which grows with the vectors. */
  private Duration patience() {
    return Duration.ofHours(Math.ceilDiv(plan.vectors(), 5_000_000));
  }

  private void part(LargeSession session, String name, Runnable part) {
    session.part(name, part);
    var soFar = new ArrayList<>(problems);
    soFar.add("the run has not ended");
    harness.put("problems", soFar);
    session.part("saving the report", () -> save.accept(harness.report()));
  }

  /** The totals include the checkpoint that follows the load, so this waits for its time. */
  private void rest(LargeSession session, Resources.Cost start) {
    Resources resources = session.resources();
    long began = System.nanoTime();
    Duration interval = session.servers().checkpointInterval();
    session.pass("the last checkpoint", interval);
    // A faster layout may be written now, which takes minutes and needs a checkpoint of its own.
    if (!session.settled(session.count())) {
      session.awaitSettled();
      session.pass("the checkpoint of the new layout", interval);
    }
    long settled = System.nanoTime();
    boolean idle = false;
    while (!idle && System.nanoTime() - settled < REST_PATIENCE.toNanos()) {
      session.awaitSettled();
      idle = staysIdle(session, Math.clamp(interval.toSeconds() / 6, 1, 10));
    }
    Resources.Cost cost = resources.cost().since(start);
    long disk = resources.diskBytes();
    Table.Row row = session.row(idle ? "at rest" : "still busy");
    cost.put(row.put("after s", Machine.secondsSince(began)), plan.vectors())
        .put("bytes that stay a record", disk / plan.vectors())
        .put("written : stay", (double) cost.bytes() / disk);
    resources.all().forEach(row::put);
    row.put("RssFile of exact values MiB", resources.cachedExactValuesMib());
    ShardStates shards = session.shards();
    JsonNode used = shards.description().path("used_bytes");
    row.put("used_bytes MiB", used.isNumber() ? (Object) (used.asLong() >> 20) : "unknown");
    session.table().show(row.put("shards", shards.toString()));
    session.table().show(resources.putPeaks(session.row("peaks of the load")));
  }

  private static boolean staysIdle(LargeSession session, long seconds) {
    Resources.Cost before = session.resources().cost();
    Waits.sleep(Duration.ofSeconds(seconds));
    Resources.Cost cost = session.resources().cost().since(before);
    double cores = cost.seconds() / seconds;
    session.harness().progress("the servers use %.2f cores", cores);
    return cores < IDLE_CORES_OF_PROCESS * session.servers().processes().size()
        && cost.bytes() < IDLE_BYTES_PER_SECOND * seconds;
  }

  private int timedSearches() {
    return Math.min(TIMED_SEARCHES_MAX, plan.vectors() / 200);
  }

  private void searches(LargeSession session) {
    session.verify("the load", Among.ALL);
    Table.Row row = session.row("search");
    double plain = searchCost(session, Among.ALL, row);
    session.table().show(row);
    row = session.row("search of 1%");
    double filtered = searchCost(session, Among.HUNDREDTH, row);
    row.put("cpu : that without a filter", filtered / plain);
    session.table().show(row.put("recall", session.recall(Among.HUNDREDTH)));
  }

  /** Twice as many searches as are timed come before them, for the server's compiler. */
  private double searchCost(LargeSession session, Among among, Table.Row row) {
    session.search(among, 2 * timedSearches());
    Resources.Cost before = session.resources().cost();
    Latencies latencies = session.search(among, timedSearches());
    double ms = session.resources().cost().since(before).seconds() * 1e3 / timedSearches();
    row.put("cpu ms", ms).percentiles(latencies, 50, 99);
    return ms;
  }

  private void restart(LargeSession session) {
    Table.Row row = session.row("kill -9 at rest");
    session.restart(row);
    Latencies first = session.search(Among.ALL, FIRST_SEARCHES);
    row.put("first hundred P50 ms", first.ms(50)).put("slowest ms", first.ms(100));
    session.awaitSettled();
    session.search(Among.ALL, 4 * timedSearches());
    double later = session.search(Among.ALL, timedSearches()).ms(50);
    row.put("later P50 ms", later).put("first : later", first.ms(50) / later);
    session.resources().memory().forEach(row::put);
    session.table().show(row);
    session.verify("the restart", Among.ALL);
  }
}
