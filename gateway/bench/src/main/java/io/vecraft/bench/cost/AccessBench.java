package io.vecraft.bench.cost;

import io.vecraft.bench.Harness;
import io.vecraft.bench.Programs;
import io.vecraft.bench.Waits;
import io.vecraft.bench.data.Mixture;
import io.vecraft.bench.driver.Api;
import io.vecraft.bench.driver.Connection;
import io.vecraft.bench.driver.MeasuredServer;
import io.vecraft.bench.driver.Requests;
import io.vecraft.bench.driver.RestConnection;
import io.vecraft.bench.driver.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * What credentials and the audit log add to the processor time of a search.
 *
 * <p>The time is that of the whole process, with the threads that write the audit log.
 */
public final class AccessBench {
  private static final String GRANT = "read:" + Requests.NAME;
  private static final String UNAUDITED = "access";
  private static final String ANONYMOUS = "no credential";
  private static final int EF = 64;

  /**
   * Longer than a gateway collects events, so that a case pays for all of its own. Every case
   * waits, or only the audited ones would pay for what an idle server does.
   */
  private static final Duration SETTLE = Duration.ofMillis(120);

  private final MeasuredServer server;
  private final Api api;
  private final Rounds rounds;
  private final List<byte[]> requests;
  private String level = UNAUDITED;
  private long searches;
  private long auditedSearches;

  private AccessBench(Harness harness, Rounds.Plan plan, MeasuredServer server) {
    this.server = server;
    this.api = server.api();
    this.rounds = new Rounds(harness, plan, server, SETTLE);
    Mixture set = plan.generate();
    this.requests = Requests.searches(set.queries(), EF);
    harness.progress("loading %,d vectors", plan.vectors());
    api.define("{\"dimension\":%d}", plan.dimension());
    api.write(row -> set.base()[row], 0, plan.vectors());
    api.awaitCount(plan.vectors()).awaitGraph();
  }

  /** The main method of {@code serverClass} takes a data directory and a file of issuers. */
  public static void run(Harness harness, Rounds.Plan plan, Class<?> serverClass)
      throws IOException {
    BenchIssuer issuer = BenchIssuer.create(harness.scratch(""), GRANT);
    List<String> java = Programs.words(Programs.java(), "-Xmx" + MeasuredServer.HEAP);
    var command =
        Programs.words(java, serverClass.getName(), harness.scratch("data"), issuer.settings());
    try (var server = new MeasuredServer(harness, true, command)) {
      new AccessBench(harness, plan, server).run(harness, issuer.token());
    }
  }

  private void run(Harness harness, String signedToken) throws IOException {
    String body = "{\"name\":\"bench\",\"grants\":[\"%s\"]}".formatted(GRANT);
    String key = api.call("POST", "/v1/keys", body).required("key").asText();
    add(ANONYMOUS, ANONYMOUS, "", UNAUDITED);
    add("no credential, again", ANONYMOUS, "", UNAUDITED);
    add("key", ANONYMOUS, key, UNAUDITED);
    add("session token", ANONYMOUS, login(), UNAUDITED);
    add("signed token", ANONYMOUS, signedToken, UNAUDITED);
    add("key, audit reads", "key", key, "reads");
    add("key, audit results", "key", key, "results");
    rounds.run();
    // The figures count only if every audited search has its event.
    Waits.until(this::areAllRecorded, "the audit events");
    rounds.show("access");
    double direct = 100.0 * api.metric("vecraft_gateway_direct_searches_total") / searches;
    harness.put("audited_searches", auditedSearches).put("direct_percent", direct);
    harness.line(
        "All %,d audited searches are in the log. %.1f%% of all searches took the direct path.",
        auditedSearches, direct);
  }

  private String login() {
    String password = UUID.randomUUID().toString();
    String user = "{\"kind\":\"user\",\"password\":\"%s\",\"grants\":[\"%s\"]}";
    api.call("PUT", "/v1/identities/bench", user.formatted(password, GRANT));
    String session = "{\"name\":\"bench\",\"password\":\"%s\"}".formatted(password);
    return api.call("POST", "/v1/sessions", session).required("token").asText();
  }

  private void add(String name, String base, String credential, String audit) {
    String header = "Authorization: Bearer " + credential;
    List<byte[]> sent =
        credential.isEmpty()
            ? requests
            : requests.stream().map(request -> Requests.withHeader(request, header)).toList();
    rounds.add(name, base, () -> connect(audit, sent));
  }

  private Connection connect(String audit, List<byte[]> sent) {
    if (!level.equals(audit)) {
      level = audit;
      api.call("PATCH", Requests.COLLECTION, "{\"audit\":\"%s\"}".formatted(level));
      // The server stores and applies a new definition after its answer, which no search causes.
      Waits.sleep(SETTLE);
    }
    searches += Rounds.SEARCHES;
    auditedSearches += level.equals(UNAUDITED) ? 0 : Rounds.SEARCHES;
    return new RestConnection(server.port(), 0, sent);
  }

  private boolean areAllRecorded() {
    if (api.metric("vecraft_gateway_audit_lost_events_total") > 0) {
      throw new IllegalStateException("the server has lost audit events");
    }
    boolean written = api.metric("vecraft_gateway_audit_buffered_bytes") == 0;
    if (written && api.metric("vecraft_gateway_audit_events_total") < auditedSearches) {
      throw new IllegalStateException("the server has fewer audit events than audited searches");
    }
    return written;
  }
}
