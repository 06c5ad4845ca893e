package io.vecraft.edge;

import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.vecraft.common.Threads;
import io.vecraft.edge.grpc.GrpcApi;
import io.vecraft.edge.rest.DirectPath;
import io.vecraft.edge.rest.RestErrors;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a port to gRPC or to REST, by their path. If the gRPC service is not built
 * at the start, the first path with the form of a method builds it. Safe for concurrent use.
 */
final class PortService implements HttpService {
  /** Two threads that initialise the same classes of a library can deadlock. */
  private static final Object BUILDING = new Object();

  private final Face.Separate api;
  private final RestErrors errors;
  private final DirectPath direct;
  private final GrpcStart start;
  private final AtomicBoolean wanted = new AtomicBoolean();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile @Nullable Grpc grpc;

  private record Grpc(Set<String> paths, HttpService service) {}

  PortService(Face.Separate api, RestErrors errors, DirectPath direct, GrpcStart start) {
    this.api = api;
    this.errors = errors;
    this.direct = direct;
    this.start = start;
  }

  @Override
  public void serviceAdded(ServiceConfig config) {
    if (start == GrpcStart.BEFORE_LISTENING) {
      build(config);
      ready.join();
    }
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
    if (isBuilt() || !mayBeMethod(context.path())) {
      return serviceOf(context.path()).serve(context, request);
    }
    if (!wanted.getAndSet(true)) {
      Threads.startOnPlatform("grpc-start", () -> build(context.config()));
    }
    // The service sets the timeout when it gets the request.
    context.clearRequestTimeout();
    return HttpResponse.of(
        ready.thenApplyAsync(
            _ -> {
              try {
                return serviceOf(context.path()).serve(context, request);
              } catch (Exception e) {
                return HttpResponse.ofFailure(e);
              }
            },
            context.eventLoop()));
  }

  @Override
  public ExchangeType exchangeType(RoutingContext routing) {
    return isBuilt() || !mayBeMethod(routing.path())
        ? serviceOf(routing.path()).exchangeType(routing)
        : ExchangeType.BIDI_STREAMING;
  }

  private boolean isBuilt() {
    return ready.state() == CompletableFuture.State.SUCCESS;
  }

  /** Whether it has the form {@code /package.Service/Method}, which no path of REST has. */
  private static boolean mayBeMethod(String path) {
    int dot = path.indexOf('.');
    return dot > 1 && dot < path.indexOf('/', 1);
  }

  private HttpService serviceOf(String path) {
    Grpc built = grpc;
    return built != null && built.paths.contains(path) ? built.service : api.rest();
  }

  private void build(ServiceConfig config) {
    try {
      synchronized (BUILDING) {
        GrpcApi methods = api.grpc().get();
        Set<String> paths =
            methods.service().routes().stream()
                .map(Route::patternString)
                .collect(Collectors.toSet());
        grpc = new Grpc(paths, errors.grpcOnly(methods.with(direct)));
        methods.service().serviceAdded(config);
      }
      ready.complete(null);
    } catch (Throwable e) {
      Threads.failed("building the gRPC service", e);
      ready.completeExceptionally(e);
    }
  }
}
