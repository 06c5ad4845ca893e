package io.vecraft.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * What credentials and the audit log add to the processor time of a search.
 *
 * <p>The time is that of the whole process, with the threads that write the audit log.
 */
public final class AccessBench {
  private static final String COLLECTION = "/v1/collections/bench";
  private static final int QUERIES = 500;
  private static final String GRANT = "read:bench";
  private static final String UNAUDITED = "access";
  private static final int EF = 64;

  /** Longer than a gateway collects events, so that a case pays for all of its own. */
  private static final Duration SETTLE = Duration.ofMillis(120);

  private final RoundsPlan plan;
  private final MeasuredServer server;
  private final SetupCalls calls;
  private final Report report;
  private String level = UNAUDITED;
  private long searches;
  private long auditedSearches;

  /**
   * One way to search.
   *
   * @param base the name of the case that it is compared with
   */
  private record Case(String name, String audit, String base, byte[][] requests) {}

  private AccessBench(RoundsPlan plan, MeasuredServer server, SetupCalls calls, Report report) {
    this.plan = plan;
    this.server = server;
    this.calls = calls;
    this.report = report;
  }

  /**
   * Measures and shows the result.
   *
   * @param work where the server's data is meanwhile
   * @param serverClass whose main method takes a data directory and a file of issuers
   */
  public static ObjectNode run(
      RoundsPlan plan, Path work, Class<?> serverClass, ReportOutput screen) throws IOException {
    Report report = new Report(screen);
    report.root().set("machine", Report.JSON.valueToTree(Machine.describe()));
    report.root().set("plan", Report.JSON.valueToTree(plan));
    screen.line("Machine: " + report.root().get("machine"));
    Path scratch = Files.createTempDirectory(Files.createDirectories(work), "access-");
    try {
      BenchIssuer issuer = BenchIssuer.create(scratch, GRANT);
      Path data = scratch.resolve("data");
      var command =
          new ArrayList<>(MeasuredServer.java(MeasuredServer.HEAP, serverClass.getName()));
      command.addAll(List.of(data.toString(), issuer.settings().toString()));
      try (MeasuredServer server = MeasuredServer.launch(data, true, command);
          SetupCalls calls = new SetupCalls(server.port())) {
        MeasuredServer.pinDriver(true);
        new AccessBench(plan, server, calls, report).run(issuer.token());
      }
    } finally {
      MeasuredServer.pinDriver(false);
      WorkDirectory.delete(scratch);
    }
    report.root().set("load_average_at_end", Report.JSON.valueToTree(Machine.loadAverage()));
    return report.root();
  }

  private void run(String signedToken) throws IOException {
    Mixture set = Mixture.of(plan.dimension(), plan.vectors(), QUERIES, plan.seed());
    load(set);
    String key =
        post("/v1/keys", "{\"name\":\"bench\",\"grants\":[\"%s\"]}".formatted(GRANT), "key");
    List<Case> cases =
        List.of(
            of(set, "no credential", "", UNAUDITED, "no credential"),
            of(set, "no credential, again", "", UNAUDITED, "no credential"),
            of(set, "key", key, UNAUDITED, "no credential"),
            of(set, "session token", login(), UNAUDITED, "no credential"),
            of(set, "signed token", signedToken, UNAUDITED, "no credential"),
            of(set, "key, audit reads", key, "reads", "key"),
            of(set, "key, audit results", key, "results", "key"));
    var rounds = new Rounds(plan, report);
    cases.forEach(one -> rounds.add(one.name(), one.base(), () -> measure(one)));
    rounds.run();
    // The figures count only if every audited search has its event.
    Await.until(this::areAllRecorded, "the audit events");
    rounds.show("access");
    double direct = 100.0 * metric("vecraft_gateway_direct_searches_total") / searches;
    report.root().put("audited_searches", auditedSearches).put("direct_percent", direct);
    report
        .screen()
        .line(
            "All %,d audited searches are in the log. %.1f%% of all searches took the direct path."
                .formatted(auditedSearches, direct));
  }

  private String login() {
    String password = UUID.randomUUID().toString();
    calls.put(
        "/v1/identities/bench",
        "{\"kind\":\"user\",\"password\":\"%s\",\"grants\":[\"%s\"]}".formatted(password, GRANT));
    return post(
        "/v1/sessions", "{\"name\":\"bench\",\"password\":\"%s\"}".formatted(password), "token");
  }

  private String post(String path, String body, String field) {
    return calls.post(path, body, "strong").required(field).asText();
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
    return new Case(name, audit, base, requests);
  }

  private ProcessorClock.Time measure(Case one) throws IOException {
    if (!level.equals(one.audit())) {
      level = one.audit();
      calls.patch(COLLECTION, "{\"audit\":\"%s\"}".formatted(level));
      // The server stores and applies a new definition after its answer, which no search causes.
      LockSupport.parkNanos(SETTLE.toNanos());
    }
    try (var connection = new RestConnection(server.port(), 0, one.requests())) {
      search(connection, Rounds.FIRST_SEARCHES);
      ProcessorClock.Time before = ProcessorClock.read(server);
      search(connection, Rounds.SEARCHES);
      // Every case waits, or only the audited ones would pay for what an idle server does.
      LockSupport.parkNanos(SETTLE.toNanos());
      return ProcessorClock.read(server).since(before);
    }
  }

  private void search(RestConnection connection, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      connection.ask(i % QUERIES);
    }
    searches += count;
    auditedSearches += level.equals(UNAUDITED) ? 0 : count;
  }

  private boolean areAllRecorded() {
    if (metric("vecraft_gateway_audit_lost_events_total") > 0) {
      throw new IllegalStateException("the server has lost audit events");
    }
    boolean written = metric("vecraft_gateway_audit_buffered_bytes") == 0;
    if (written && metric("vecraft_gateway_audit_events_total") < auditedSearches) {
      throw new IllegalStateException("the server has fewer audit events than audited searches");
    }
    return written;
  }

  private long metric(String name) {
    try (var connection = new RestConnection(server.port(), 0, new byte[0][])) {
      connection.send("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(ISO_8859_1));
      return connection
          .lastBody()
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new IllegalStateException("the server's metrics cannot be read", e);
    }
  }
}
