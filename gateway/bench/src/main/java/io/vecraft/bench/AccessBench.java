package io.vecraft.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * What credentials and the audit log add to the processor time of a search.
 *
 * <p>Differences of a few percent are below those between two processes. So one server answers all
 * cases, in short rounds of a shuffled order, and each case is compared with another of its round.
 * The time is that of the whole process, with the threads that write the audit log.
 */
public final class AccessBench {
  private static final String COLLECTION = "/v1/collections/bench";
  private static final int QUERIES = 500;
  private static final int EF = 64;

  /** Longer than a gateway collects events, so that a case pays for all of its own. */
  private static final Duration SETTLE = Duration.ofMillis(250);

  private final Plan plan;
  private final MeasuredServer server;
  private final SetupCalls calls;
  private final Report report;

  /**
   * What to measure.
   *
   * @param searches of each case in each round
   * @param rounds that count; half as many come before them, while the server compiles its code
   */
  public record Plan(int vectors, int dimension, int searches, int rounds, long seed) {}

  /**
   * One way to search.
   *
   * @param base the name of the case that it is compared with
   * @param micros processor time of a search, by round
   */
  private record Case(
      String name, String audit, String base, byte[][] requests, List<Double> micros) {}

  private AccessBench(Plan plan, MeasuredServer server, SetupCalls calls, Report report) {
    this.plan = plan;
    this.server = server;
    this.calls = calls;
    this.report = report;
  }

  /**
   * Measures and shows the result.
   *
   * @param work where the server's data is meanwhile
   */
  public static ObjectNode run(Plan plan, Path work, ReportOutput screen) throws IOException {
    Report report = new Report(screen);
    report.root().set("machine", Report.JSON.valueToTree(Machine.describe()));
    report.root().set("plan", Report.JSON.valueToTree(plan));
    screen.line("Machine: " + report.root().get("machine"));
    Path scratch = Files.createTempDirectory(Files.createDirectories(work), "access-");
    var flags = new ArrayList<>(MeasuredServer.WITHOUT_CACHE);
    flags.addAll(List.of("--warm-up-s", "0"));
    try (MeasuredServer server = MeasuredServer.start(scratch.resolve("data"), true, flags);
        SetupCalls calls = new SetupCalls(server.port())) {
      MeasuredServer.pinDriver(true);
      new AccessBench(plan, server, calls, report).run();
    } finally {
      MeasuredServer.pinDriver(false);
      WorkDirectory.delete(scratch);
    }
    report.root().set("load_average_at_end", Report.JSON.valueToTree(Machine.loadAverage()));
    return report.root();
  }

  private void run() throws IOException {
    Mixture set = Mixture.of(plan.dimension(), plan.vectors(), QUERIES, plan.seed());
    load(set);
    String grants = "\"grants\":[\"read:bench\"]";
    String key =
        calls
            .post("/v1/keys", "{\"name\":\"bench\"," + grants + "}", "strong")
            .path("key")
            .asText();
    String token = calls.post("/v1/tokens", "{" + grants + "}", "strong").path("token").asText();
    List<Case> cases =
        List.of(
            of(set, "no key", "", "access", "no key"),
            of(set, "no key, again", "", "access", "no key"),
            of(set, "key", key, "access", "no key"),
            of(set, "token", token, "access", "no key"),
            of(set, "key, audit reads", key, "reads", "key"),
            of(set, "key, audit results", key, "results", "key"));
    var order = new ArrayList<>(cases);
    var random = new Random(plan.seed());
    for (int round = -plan.rounds() / 2; round < plan.rounds(); round++) {
      report.screen().working(round < 0 ? "warming up" : "round " + (round + 1));
      Collections.shuffle(order, random);
      for (Case one : order) {
        double micros = measure(one);
        if (round >= 0) {
          one.micros().add(micros);
        }
      }
    }
    show(cases);
  }

  private void load(Mixture set) {
    report.screen().working("loading %,d vectors".formatted(plan.vectors()));
    calls.put(COLLECTION, "{\"dimension\":%d}".formatted(plan.dimension()));
    ServerPart.send(server.port(), COLLECTION, row -> set.base()[row], 0, plan.vectors());
    calls.post(COLLECTION + "/vectors/count", "{}", "strong");
    Await.until(() -> ServerPart.unlinked(calls.get(COLLECTION)) == 0, "the graph");
  }

  private static Case of(Mixture set, String name, String credential, String audit, String base) {
    String header = credential.isEmpty() ? "" : "Authorization: Bearer " + credential + "\r\n";
    byte[][] requests =
        Arrays.stream(set.queries())
            .map(
                query -> RestConnection.post(COLLECTION + "/search", JsonVectors.search(query, EF)))
            .map(request -> new String(request, ISO_8859_1).replace("Host:", header + "Host:"))
            .map(request -> request.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    return new Case(name, audit, base, requests, new ArrayList<>());
  }

  /** Microseconds of the server for one search. */
  private double measure(Case one) throws IOException {
    calls.patch(COLLECTION, "{\"audit\":\"%s\"}".formatted(one.audit()));
    try (var connection = new RestConnection(server.port(), 0, one.requests())) {
      connection.ask(0);
      long recorded = recorded(connection);
      Duration before = server.cpu();
      for (int i = 0; i < plan.searches(); i++) {
        connection.ask(i % QUERIES);
      }
      LockSupport.parkNanos(SETTLE.toNanos());
      Duration used = server.cpu().minus(before);
      if (!one.audit().equals("access")) {
        // A figure counts only if every search has its event.
        Await.until(() -> recorded(connection) - recorded >= plan.searches(), "the audit events");
      }
      return used.toNanos() / 1e3 / plan.searches();
    }
  }

  private static long recorded(RestConnection connection) {
    try {
      connection.send("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw new IllegalStateException("the server's metrics cannot be read", e);
    }
    if (metric(connection.lastBody(), "vecraft_gateway_audit_lost_events_total") > 0) {
      throw new IllegalStateException("the server has lost audit events");
    }
    return metric(connection.lastBody(), "vecraft_gateway_audit_events_total");
  }

  private static long metric(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  private void show(List<Case> cases) {
    Report.Table table =
        report.part(
            "access",
            "Processor time of a search in %,d x %d, medians of %d rounds of %,d searches"
                .formatted(plan.vectors(), plan.dimension(), plan.rounds(), plan.searches()));
    for (Case one : cases) {
      Case base = cases.stream().filter(c -> c.name().equals(one.base())).findFirst().orElseThrow();
      var added = new ArrayList<Double>();
      for (int round = 0; round < plan.rounds(); round++) {
        added.add(100 * (one.micros().get(round) / base.micros().get(round) - 1));
      }
      table
          .row()
          .put("case", one.name())
          .put("cpu us", quantile(one.micros(), 0.5))
          .put("compared with", one.base())
          .put("added %", quantile(added, 0.5))
          .put("lower quartile %", quantile(added, 0.25))
          .put("upper quartile %", quantile(added, 0.75));
    }
    table.show();
  }

  private static double quantile(List<Double> values, double share) {
    double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    double place = share * (sorted.length - 1);
    double below = sorted[(int) place];
    return below + (sorted[(int) Math.ceil(place)] - below) * (place - Math.floor(place));
  }
}
