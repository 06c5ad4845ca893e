package io.vecraft.operator.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.operator.apply.Labels;
import io.vecraft.operator.cluster.ClusterReconciler;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.cluster.FakeKubernetes.Answer;
import io.vecraft.operator.cluster.FakeKubernetes.Request;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.report.GatewayPolls;
import io.vecraft.operator.control.ControllerSupervisors;
import io.vecraft.operator.etcd.EtcdMembers;
import io.vecraft.operator.status.GuardedPasses;
import io.vecraft.operator.status.Shutdown;
import io.vecraft.operator.status.StalledResources;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The real reconciler of clusters, whose calls of Kubernetes, etcd and the gateways reach a {@link
 * World}. It replaces the HTTP client of the whole process until it is closed.
 *
 * <p>Two private fields are set by reflection, so that the unchanged classes of a released operator
 * can be simulated too.
 */
final class Operator implements AutoCloseable {
  private final KubernetesClient client = FakeKubernetes.clientOf(this::callKubernetes);
  private final ControllerSupervisors supervisors = ControllerSupervisors.in("simulation");
  private final Logger log = (Logger) LoggerFactory.getLogger("io.vecraft.operator");
  private final @Nullable Level formerLevel = log.getLevel();
  private final AtomicReference<HttpClient> http = http();
  private final HttpClient formerHttp = http.getAndSet(new DirectCalls(this::callPod));
  private final Rights rights = new Rights();
  private final Consumer<String> trace;
  private World world = new World();
  private Reconciler<VecraftCluster> reconciler = started();

  /** What its informers have seen. */
  private Api cache = world.api;

  private Mishap mishap = Mishap.NONE;
  private int calls;
  private int writes;

  /**
   * What goes wrong in one pass.
   *
   * @param count of the calls or writes that succeed before
   */
  record Mishap(Kind kind, int count) {
    static final Mishap NONE = new Mishap(Kind.NONE, 0);

    enum Kind {
      NONE,
      /** The cache is as it was when the previous pass began. */
      STALE_CACHE,
      FAILED_CALL,
      FAILED_WRITE,
      /** The write takes effect, and the operator sees an error. */
      LOST_ANSWER,
      /** The process ends before a write, and a new one starts. */
      RESTART
    }
  }

  /**
   * @param trace receives each write
   */
  Operator(Consumer<String> trace) {
    this.trace = trace;
    log.setLevel(Level.OFF);
  }

  /** Starts a new process in a world. */
  void startIn(World next) {
    world = next;
    cache = new Api(world.api);
    reconciler = started();
  }

  private Reconciler<VecraftCluster> started() {
    InstantSource time = () -> world.api.now();
    Clock clock = time.withZone(ZoneOffset.UTC);
    var shutdown = new Shutdown();
    var passes =
        new ClusterReconciler(
            "cluster.local",
            clock,
            shutdown,
            supervisors,
            Optional.empty(),
            (_, _) -> new Members());
    try {
      // A poll in the background would make a seed unrepeatable.
      field(GatewayPolls.class, "executor")
          .set(field(ClusterReconciler.class, "reports").get(passes), (Executor) Runnable::run);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the polls of the gateways cannot be replaced", e);
    }
    return GuardedPasses.of(passes, clock, shutdown, new StalledResources());
  }

  @SuppressWarnings("unchecked")
  private static AtomicReference<HttpClient> http() {
    try {
      return (AtomicReference<HttpClient>)
          field(Class.forName("io.vecraft.operator.engine.Connections"), "PLAIN").get(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the HTTP client cannot be replaced", e);
    }
  }

  private static java.lang.reflect.Field field(Class<?> type, String name)
      throws NoSuchFieldException {
    var field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Runs one pass, and writes its status as the operator's framework does. */
  void pass(Mishap planned) {

    mishap = planned;
    calls = 0;
    writes = 0;
    if (mishap.kind != Mishap.Kind.STALE_CACHE) {
      cache = new Api(world.api);
    }
    world.beginPass();
    VecraftCluster cluster = world.api.stored(Api.CLUSTERS).getFirst().as(VecraftCluster.class);
    Context<VecraftCluster> context =
        FakeKubernetes.contextOf(client, List.of(cluster), this::cached);
    Optional<VecraftCluster> reported;
    try {
      reported = reconciler.reconcile(cluster, context).getResource();
    } catch (Exception e) {
      trace.accept("the pass fails: " + e);
      reported = reconciler.updateErrorStatus(cluster, context, e).getResource();
    }
    reported.ifPresent(one ->
        write(
            "status",
            () -> {
              world.api.setStatus(
                  Api.CLUSTERS,
                  "main",
                  FakeKubernetes.SERIALIZATION.convertValue(one.getStatus(), JsonNode.class));
              return true;
            }));
    if (mishap.kind == Mishap.Kind.RESTART) {
      startIn(world);
    }
  }

  /** The informers list only objects with the operator's label, and no clusters. */
  private Stream<?> cached(Class<?> type) {
    return cache.stored(HasMetadata.getPlural(type)).stream()
        .filter(one -> one.json.path("metadata").path("labels").has(Labels.MANAGED_BY))
        .map(one -> one.as(type));
  }

  private boolean fails() {
    int call = calls++;
    return (mishap.kind == Mishap.Kind.FAILED_CALL && call == mishap.count)
        || (mishap.kind == Mishap.Kind.RESTART && writes > mishap.count);
  }

  private <T> Optional<T> read(Supplier<T> call) {
    return fails() ? Optional.empty() : Optional.of(call.get());
  }

  /** Returns nothing if the operator gets no answer. */
  private <T> Optional<T> write(String what, Supplier<T> call) {
    boolean isHit = writes++ == mishap.count;
    if (fails() || (isHit && mishap.kind == Mishap.Kind.FAILED_WRITE)) {
      trace.accept(what + " fails");
      return Optional.empty();
    }
    trace.accept(what);
    var answer = new ArrayList<T>();
    world.guarded(what, () -> answer.add(call.get()));
    return answer.stream()
        .findFirst()
        .filter(_ -> !isHit || mishap.kind != Mishap.Kind.LOST_ANSWER);
  }

  private Answer callKubernetes(Request request) {
    rights
        .missing(request)
        .ifPresent(right -> world.violate(Violation.Rule.HAS_THE_RIGHT, "it may not " + right));
    Supplier<Answer> call = () -> world.api.answer(request);
    return (request.method().equals("GET") || request.path().endsWith("/events")
            ? read(call)
            : write(
                request.method()
                    + " "
                    + request
                        .path()
                        .substring(request.path().indexOf("/data/") + "/data/".length()),
                call))
        .orElseGet(() -> Answer.failure(500, "the call has failed"));
  }

  /** A Pod has its name as its address. */
  private Optional<Answer> callPod(HttpRequest request) {
    // After some answers the operator replaces the present client, which must not be the used one.
    http.set(new DirectCalls(this::callPod));
    String host = request.uri().getHost();
    String path = request.uri().getPath();
    if (!host.startsWith("main-gateway.")) {
      return readiness(host, request.uri()).flatMap(answer -> read(() -> answer));
    }
    // The body of a drain is an empty object unless it has the field force.
    boolean isForced =
        request.bodyPublisher().filter(body -> body.contentLength() > "{}".length()).isPresent();
    Supplier<Answer> call = () -> new GatewayApi(world).answer(request.method(), path, isForced);
    if (!world.hasGateway()) {
      return Optional.empty();
    }
    return request.method().equals("GET") ? read(call) : write(request.method() + " " + path, call);
  }

  /** What a member of etcd says of itself, or a process of its role journal. */
  private Optional<Answer> readiness(String pod, URI asked) {
    if (asked.getPort() == Ports.ETCD_OPS) {
      return world.etcd.served(pod).map(_ -> new Answer(200, "ok"));
    }
    return Optional.of(
            world.journal.isReady(pod)
                ? new Answer(200, "{\"ready\":true}")
                : new Answer(503, "{\"problems\":{\"journal\":\"no leader\"}}"))
        .filter(_ -> "role=journal".equals(asked.getQuery()));
  }

  /** The membership of the etcd that its Service reaches. */
  private final class Members implements EtcdMembers {
    private String cluster() {
      return world.etcdOfService().orElseThrow(this::silence);
    }

    private IllegalStateException silence() {
      return new IllegalStateException("etcd has not answered");
    }

    private void change(String what, Consumer<String> change) {
      var _ =
          write(
                  what,
                  () -> {
                    change.accept(cluster());
                    return true;
                  })
              .orElseThrow(this::silence);
    }

    @Override
    public List<Member> list() {
      return read(() -> world.etcd.list(cluster())).orElseThrow(this::silence);
    }

    @Override
    public void remove(long id) {
      change("the removal of a member", cluster -> world.etcd.remove(cluster, id));
    }

    @Override
    public void add(URI peer) {
      change("the addition of a member", cluster -> world.etcd.add(cluster, peer, false));
    }

    @Override
    public void addLearner(URI peer) {
      change("the addition of a learner", cluster -> world.etcd.add(cluster, peer, true));
    }

    @Override
    public boolean promote(long id) {
      return write("the promotion of a learner", () -> world.etcd.promote(cluster(), id))
          .orElseThrow(this::silence);
    }

    @Override
    public void close() {}
  }

  @Override
  public void close() {
    http.set(formerHttp);
    log.setLevel(formerLevel);
    client.close();
  }
}
