package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.rpc.Tracing;
import io.vecraft.edge.admin.Health;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.Roles;
import io.vecraft.edge.auth.Scope;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.RequestSpans;
import io.vecraft.edge.call.Traffic;
import io.vecraft.edge.limits.InFlight;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.metrics.Metrics;
import io.vecraft.edge.service.AdminServices;
import io.vecraft.edge.service.CallServices;
import io.vecraft.edge.service.LineageServices;
import io.vecraft.edge.service.RecordServices;
import io.vecraft.edge.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Derives from a row of {@link Endpoint} which keys a call must refuse and which it must serve, and
 * tries them, for REST and gRPC alike.
 *
 * <p>A request names the collection {@code first}, or {@code first} and {@code second}. Each has an
 * alias and the record {@code a}, and the request {@code both} has written to both. It is also
 * tried on {@code shop}, which has tenancy, and on {@code absent}.
 */
final class AccessMatrix {
  /** Of its server: it sends many keys that are not valid. */
  static final Map<Limit, Long> LIMITS = Map.of(Limit.WRONG_KEYS_PER_MINUTE, 10_000L);

  private static final int OK = 200;
  private static final int UNAUTHENTICATED = 401;
  private static final int DENIED = 403;
  private static final Pattern BY_FILTER = Pattern.compile("filters|all: true|[tT]enant");
  private static final List<String> ROLES = List.of("read", "write", "admin");
  private static final List<String> COLLECTIONS = List.of("first", "second");

  private final RawHttp http;
  private final String admin;
  private final Map<String, String> keys = new HashMap<>();
  private final Set<String> roles = new HashSet<>();

  /** None, a wrong key, an expired one, a revoked one, and one whose owner is disabled. */
  private final List<Optional<String>> invalid =
      new ArrayList<>(List.of(Optional.empty(), Optional.of("no")));

  /**
   * What came of a call.
   *
   * @param status as in HTTP
   * @param text the answer, or the message of the error
   */
  record Outcome(int status, String text) {}

  /** Sends one request with a key, or without. */
  interface Caller {
    Outcome send(Optional<String> key, Target target);

    default Outcome apply(Optional<String> key) {
      return send(key, new Target("first", Optional.empty()));
    }
  }

  /** The collection that a request names in place of {@code first}, and its tenant. */
  record Target(String collection, Optional<String> tenant) {
    String in(String request) {
      return request.replace("first", collection);
    }
  }

  AccessMatrix(int port, String adminKey) {
    this.http = new RawHttp(port);
    this.admin = "X-Api-Key: " + adminKey;
    createCollections();
    write("X-Request-Id: both");
    addInvalidKeys();
    asAdmin("PUT", "/v1/collections/shop", "{'dimension':2,'tenancy':true}");
    asAdmin(
        "PUT",
        "/v1/roles/filtered",
        "{'permissions':['records.read','collection.read'],'read_filter':{'a':1}}");
    for (String name : COLLECTIONS) {
      String set = "{\"actions\":[{\"set\":\"of-%s\",\"collection\":\"%1$s\"}]}".formatted(name);
      assertThat(http.send("POST", "/v1/aliases", set, admin).status()).isEqualTo(OK);
    }
  }

  private void addInvalidKeys() {
    String key = "{'name':'k','grants':['admin']%s}";
    String user = "{'kind':'user','grants':['admin'],'disabled':%s}";
    asAdmin("PUT", "/v1/identities/former", user.formatted(false));
    String owned =
        asAdmin("POST", "/v1/keys", key.formatted(",'owner':'former'")).path("key").asText();
    asAdmin("PUT", "/v1/identities/former", user.formatted(true));
    JsonNode revoked = asAdmin("POST", "/v1/keys", key.formatted(""));
    asAdmin("DELETE", "/v1/keys/" + revoked.path("id").asText(), "");
    // An end in the past is refused, and a busy machine may take long to read the request.
    RawHttp.Response expiring;
    long lifeMs = 200;
    do {
      String end = ",'expires':'" + Instant.now().plusMillis(lifeMs) + "'";
      expiring = http.send("POST", "/v1/keys", key.formatted(end).replace('\'', '"'), admin);
      lifeMs *= 4;
    } while (expiring.status() == 400 && lifeMs < 100_000);
    assertThat(expiring.status()).as(expiring.text()).isEqualTo(201);
    String expired = json(expiring).path("key").asText();
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            http.send("GET", "/v1/whoami", "", "X-Api-Key: " + expired).status()
                == UNAUTHENTICATED);
    Stream.of(expired, revoked.path("key").asText(), owned).map(Optional::of).forEach(invalid::add);
  }

  private JsonNode asAdmin(String method, String path, String body) {
    var answer = http.send(method, path, body.replace('\'', '"'), admin);
    assertThat(answer.status()).as(answer.text()).isBetween(OK, 201);
    return json(answer);
  }

  /** The name of a role with just these permissions. */
  private String roleOf(Set<Permission> permissions) {
    String name = "r" + permissions.stream().mapToInt(p -> 1 << p.ordinal()).sum();
    if (roles.add(name)) {
      List<String> texts = permissions.stream().map(p -> "'" + p.text() + "'").toList();
      asAdmin("PUT", "/v1/roles/" + name, "{'permissions':" + texts + "}");
    }
    return name;
  }

  /** Enough for an interface to list its routes or methods; nothing can be called. */
  static Services withoutEngine() {
    var metrics = new Metrics();
    var limits = Limits.defaults();
    return new Services(
        new CallServices(
            null,
            new Traffic(
                metrics,
                new InFlight(limits, Idleness.inCluster(), Admission.ofProcess()),
                new RequestSpans(Tracing.none())),
            new Checks(limits),
            null),
        new RecordServices(null, null, null, null),
        new AdminServices(null, null, null, null, null, null),
        new LineageServices(null, null),
        null,
        new Health(List.of()),
        metrics,
        null);
  }

  /**
   * Holds one request to its declaration.
   *
   * @param request its name and text, which must be valid: a malformed one is refused before the
   *     grants are checked
   */
  void verify(Endpoint endpoint, String request, Caller caller) {
    if (endpoint == Endpoint.LOGIN) {
      String reason =
          request.contains("/codes/")
              ? "the code is not valid: it works once, within 5 minutes; ask for a new one"
              : "the name or the password is wrong";
      assertThat(caller.apply(Optional.empty())).isEqualTo(new Outcome(UNAUTHENTICATED, reason));
      return;
    }
    if (endpoint.isPublic()) {
      assertThat(caller.apply(Optional.empty()).status()).as(request).isEqualTo(OK);
      return;
    }
    for (Optional<String> key : invalid) {
      assertThat(caller.apply(key).status()).as(request).isEqualTo(UNAUTHENTICATED);
    }
    var trial = new Trial(endpoint, request, caller);
    switch (endpoint.scope()) {
      case CLUSTER -> trial.onCluster();
      case COLLECTION, WHOLE_COLLECTION, DEFINITION -> trial.on(List.of("first"));
      case COLLECTIONS -> trial.on(COLLECTIONS);
      case COLLECTION_OR_CLUSTER -> {
        if (request.contains("first")) {
          trial.on(List.of("first"));
        } else {
          trial.onCluster();
        }
      }
      case CALLER -> trial.served(List.of("read:third"));
      case VISIBLE -> trial.filtered();
      case PUBLIC -> throw new AssertionError(endpoint);
    }
  }

  private final class Trial {
    private final Endpoint endpoint;
    private final Permission permission;
    private final String role;
    private final String request;
    private final Caller caller;

    Trial(Endpoint endpoint, String request, Caller caller) {
      if (endpoint == Endpoint.TRANSACTION && request.contains("delete")) {
        this.permission = Permission.RECORDS_DELETE;
      } else if (endpoint == Endpoint.TAIL && !request.contains("first")) {
        this.permission = endpoint.permissionOnCluster();
      } else {
        this.permission = endpoint.permission();
      }
      this.role = ROLES.stream().filter(this::hasPermission).findFirst().orElseThrow();
      this.endpoint = endpoint;
      this.request = request;
      this.caller = caller;
    }

    void onCluster() {
      weaker().ifPresent(grant -> refused(List.of(grant), " on the cluster"));
      refused(grants("admin", COLLECTIONS.stream()), " on the cluster");
      refused(List.of(allOthers(), "admin:*"), " on the cluster");
      refused(List.of("filtered"), " on the cluster");
      served(List.of(role));
      // Handing out a grant needs what it gives, too.
      if (permission != Permission.ACCESS_MANAGE) {
        served(List.of(least()));
      }
    }

    void on(List<String> named) {
      weaker().ifPresent(grant -> refused(List.of(grant), " on collection first"));
      for (String missing : named) {
        Stream<String> others = COLLECTIONS.stream().filter(name -> !name.equals(missing));
        refused(grants("admin", others), " on collection " + missing);
      }
      refused(List.of(allOthers(), "admin:firstly*"), " on collection first");
      assertThat(call(List.of("admin:first/other", "admin:second/other")).status())
          .as(request)
          .isEqualTo(DENIED);
      onAbsent();
      onAPart();
      served(grants(role, named.stream()));
      served(grants(least(), named.stream().map(name -> name.substring(0, 3) + "*")));
    }

    /** A refusal does not reveal whether the collection exists. */
    private void onAbsent() {
      Optional<String> key = Optional.of(key(List.of("admin:second")));
      assertThat(caller.send(key, new Target("absent", Optional.empty())))
          .as(request)
          .isEqualTo(new Outcome(DENIED, caller.apply(key).text().replace("first", "absent")));
    }

    /** A filter or a tenant allows what stays within it, and the description. */
    private void onAPart() {
      boolean describes = endpoint.scope() == Scope.DEFINITION;
      boolean ofRecords =
          endpoint.scope() != Scope.WHOLE_COLLECTION && permission.text().startsWith("records.");
      expect(
          call(List.of("filtered:first", "admin:second")),
          describes || (ofRecords && permission == Permission.RECORDS_READ));
      var tenantA = new Target("shop", Optional.of("a"));
      expect(
          caller.send(Optional.of(key(List.of("admin:shop/a", "admin:second"))), tenantA),
          describes || ofRecords);
      expect(
          caller.send(Optional.of(key(List.of("admin:shop/b", "admin:second"))), tenantA),
          describes);
    }

    private void expect(Outcome outcome, boolean allowed) {
      assertThat(outcome.status()).as("%s: %s", request, outcome).isNotEqualTo(UNAUTHENTICATED);
      assertThat(outcome.status() != DENIED).as("%s: %s", request, outcome).isEqualTo(allowed);
    }

    private String allOthers() {
      return roleOf(EnumSet.complementOf(EnumSet.of(permission)));
    }

    /** The count of a write by filter reveals what matches. */
    private String least() {
      return roleOf(
          permission.writes() && BY_FILTER.matcher(request).find()
              ? EnumSet.of(permission, Permission.RECORDS_READ)
              : EnumSet.of(permission));
    }

    void filtered() {
      if (endpoint == Endpoint.LIST_ERASURES) {
        COLLECTIONS.forEach(name ->
            asAdmin(
                "POST", "/v1/erasures", "{'collection':'%s','ids':['erased']}".formatted(name)));
      }
      assertThat(call(List.of(role)).text()).as(request).contains("first", "second");
      assertThat(call(grants(role, Stream.of("first"))).text())
          .as(request)
          .contains("first")
          .doesNotContain("second");
      Stream.concat(weaker().stream(), Stream.of("admin:third", allOthers(), "admin:*/other"))
          .forEach(grant ->
              assertThat(call(List.of(grant)).text())
                  .as(request)
                  .doesNotContain("first", "second"));
    }

    /** The strongest grant without the permission; every key may read something. */
    private Optional<String> weaker() {
      return ROLES.reversed().stream().filter(name -> !hasPermission(name)).findFirst();
    }

    private boolean hasPermission(String name) {
      return Roles.PREDEFINED.find(name).orElseThrow().permissions().contains(permission);
    }

    private void refused(List<String> grants, String where) {
      String id = key(grants).substring(3, 19);
      assertThat(call(grants))
          .as("%s with %s (a new call may need a valid request in its test)", request, grants)
          .isEqualTo(
              new Outcome(
                  DENIED,
                  "the caller " + id + " lacks the permission " + permission.text() + where));
    }

    /** The call may still fail: this server has no archive and no other node. */
    private void served(List<String> grants) {
      Outcome outcome = call(grants);
      assertThat(outcome.status())
          .as("%s with %s: %s", request, grants, outcome.text())
          .isNotIn(UNAUTHENTICATED, DENIED);
      if (permission.writes() && request.contains("first")) {
        createCollections();
        write();
      }
    }

    private Outcome call(List<String> grants) {
      return caller.apply(Optional.of(key(grants)));
    }
  }

  private static List<String> grants(String role, Stream<String> collections) {
    return collections.map(name -> role + ":" + name).toList();
  }

  private String key(List<String> grants) {
    return keys.computeIfAbsent(
        grants.stream().collect(Collectors.joining("\",\"", "[\"", "\"]")),
        list -> {
          var made =
              http.send("POST", "/v1/keys", "{\"name\":\"k\",\"grants\":" + list + "}", admin);
          assertThat(made.status()).as(made.text()).isEqualTo(201);
          return json(made).path("key").asText();
        });
  }

  private void createCollections() {
    for (String name : COLLECTIONS) {
      http.send("PUT", "/v1/collections/" + name, "{\"dimension\":2}", admin);
    }
  }

  private void write(String... headers) {
    String body =
        COLLECTIONS.stream()
            .map("{\"collection\":\"%s\",\"upsert\":{\"id\":\"a\",\"vector\":[1,2]}}"::formatted)
            .collect(Collectors.joining(",", "{\"ack\":\"applied\",\"operations\":[", "]}"));
    String[] all = Stream.concat(Stream.of(admin), Stream.of(headers)).toArray(String[]::new);
    var written = http.send("POST", "/v1/transactions", body, all);
    assertThat(written.status()).as(written.text()).isEqualTo(OK);
  }
}
